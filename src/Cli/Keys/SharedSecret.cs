using System.Security.Cryptography;

namespace MeshNet.Cli.Keys;

internal static class SharedSecret
{
    /// <summary>Makes the content of a file for <c>meshnet.bootstrap.secret-file</c>.</summary>
    public static string Generate() => RandomNumberGenerator.GetHexString(2 * ClusterSecret.Length, lowercase: true);
}
