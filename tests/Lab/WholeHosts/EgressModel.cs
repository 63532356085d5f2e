namespace MeshNet.Lab.Tests.WholeHosts;

/// <summary>The egress lists that are drawn, and what docs/guides/egress.md says of each.</summary>
internal static class EgressModel
{
    public const string InternetName = "outside.example";

    /// <summary>No list has a name in this domain, so only a leak brings one to the internet's DNS server.</summary>
    public const string ForbiddenDomain = "forbidden.example";

    public const string ThroughEdge = "internet@cloud";

    private const string Lan = "192.168.1.0/24";
    private const string TcpOnly = "internet tcp/7000-8001";
    private const string ByName = $"{InternetName} tcp/7000";

    public static readonly string[] Lists = ["none", "internet", TcpOnly, Lan, ByName, ThroughEdge];

    public static bool RestrictsLookups(Container client) => client.Egress is "none" or Lan or ByName;

    public static bool Allows(Container? client, string target, Port port)
    {
        if (client?.Egress is null)
        {
            return true;
        }

        bool isLan = target.StartsWith("192.168.1.", StringComparison.Ordinal);
        bool isInternet = !isLan && target != Topology.Ipv4Of(client.Host);
        return client.Egress switch
        {
            "internet" => isInternet,
            TcpOnly => isInternet && port is { IsUdp: false, Number: >= 7000 and <= 8001 },
            Lan => isLan,
            ByName => target == InternetName && !port.IsUdp,
            ThroughEdge => isInternet && target != Topology.Ipv4Of(Topology.Edge),
            _ => false,
        };
    }
}
