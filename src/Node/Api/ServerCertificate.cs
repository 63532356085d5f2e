using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using MeshNet.Node.Configuration;
using Microsoft.AspNetCore.Server.Kestrel.Https;

namespace MeshNet.Node.Api;

/// <summary>Loads the management API's TLS certificate.</summary>
internal static class ServerCertificate
{
    /// <exception cref="ControlException">A file cannot be read, or the key does not match the certificate.</exception>
    public static HttpsConnectionAdapterOptions Read(CertificateFiles files)
    {
        try
        {
            X509Certificate2Collection chain = [];
            chain.ImportFromPemFile(files.Certificate);
            return new()
            {
                ServerCertificate = X509Certificate2.CreateFromPemFile(files.Certificate, files.Key),
                ServerCertificateChain = chain,
            };
        }
        catch (Exception error) when (error is CryptographicException or IOException or UnauthorizedAccessException)
        {
            throw ControlException.Unavailable(
                $"the management API cannot be served with certificate {files.Certificate} and key {files.Key}: {error.Message.TrimEnd('.')}. "
                + "Both must be PEM files: the first with the certificate and its chain, the second with its unencrypted private key",
                error);
        }
    }
}
