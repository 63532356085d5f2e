using System.Buffers;

namespace MeshNet.Linux.GatewayBridge;

/// <summary>Tells the bridges of Docker's networks, br- plus twelve digits of the network's id, from uplinks such as br-ex and br-lan.</summary>
public static class DockerBridges
{
    public const string Prefix = "br-";

    private const int Digits = 12;

    private static readonly SearchValues<char> s_digits = SearchValues.Create("0123456789abcdef");

    public static bool IsOne(string link) =>
        link.Length == Prefix.Length + Digits && link.StartsWith(Prefix, StringComparison.Ordinal) && !link.AsSpan(Prefix.Length).ContainsAnyExcept(s_digits);

    /// <summary>The links that the wildcard br-* matches although they are not Docker's. Names that a firewall rule cannot quote are left out.</summary>
    public static IEnumerable<string> LookAlikes(IEnumerable<string> links) =>
        links.Where(link => link.StartsWith(Prefix, StringComparison.Ordinal) && !IsOne(link) && !link.AsSpan().ContainsAny('"', '\\', '*'));
}
