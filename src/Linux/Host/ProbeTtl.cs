namespace MeshNet.Linux.Host;

/// <summary>
/// The TTL by which all hosts tell MeshNet's own pings and test connections from a container's, so as not to record
/// them. Policies and egress lists treat both alike.
/// </summary>
public static class ProbeTtl
{
    public const short Value = 200;

    /// <summary>Our gateways and the hosts of a direct path each count as a hop.</summary>
    private const int HopsMax = 3;

    internal static string Rules(string verdict) => $"""
        ip ttl {Value - HopsMax}-{Value} {verdict}
        ip6 hoplimit {Value - HopsMax}-{Value} {verdict}
        """;
}
