using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using MeshNet.Contracts;
using MeshNet.Hocon;
using MeshNet.Hosting.Configuration;
using Microsoft.AspNetCore.Server.Kestrel.Https;

namespace MeshNet.Daemon.Api;

/// <summary>Loads the management API's TLS certificate.</summary>
internal static class ServerCertificate
{
    /// <limit of="Hosts" beyond="refused">Characters in the HTTP API's certificate file or key file</limit>
    private const int CharactersMax = 1 << 20;

    /// <exception cref="ControlException">A file cannot be read, or the key does not match the certificate.</exception>
    public static HttpsConnectionAdapterOptions Read(CertificateFiles files)
    {
        try
        {
            X509Certificate2Collection chain = [];
            string certificate = TextFile.Read(files.Certificate, CharactersMax, isAscii: true);
            chain.ImportFromPem(certificate);
            return new()
            {
                ServerCertificate = X509Certificate2.CreateFromPem(certificate, TextFile.Read(files.Key, CharactersMax, isAscii: true)),
                ServerCertificateChain = chain,
            };
        }
        catch (Exception error) when (error is CryptographicException or FormatException or IOException or UnauthorizedAccessException)
        {
            throw ControlException.Unavailable(
                $"the management API cannot be served with certificate {files.Certificate} and key {files.Key}: {error.Message.TrimEnd('.')}. "
                + "Both must be PEM files: the first with the certificate and its chain, the second with its unencrypted private key",
                error);
        }
    }
}
