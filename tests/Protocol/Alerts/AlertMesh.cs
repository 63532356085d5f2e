namespace MeshNet.Protocol.Tests.Alerts;

/// <summary>Live hosts without networks. The first one is the sender.</summary>
internal static class AlertMesh
{
    public static MeshView View(string[] hosts) => new(
        1,
        IdOf(hosts[0]),
        hosts.ToImmutableSortedDictionary(IdOf, host => new NodeRecord(host, IPAddress.Loopback, 1500, "1")),
        ImmutableSortedDictionary<NetworkId, NetworkView>.Empty,
        ImmutableSortedDictionary<string, NetworkId>.Empty,
        []);

    public static MembershipView Members(string[] hosts) => new(
        IdOf(hosts[0]),
        hosts.ToImmutableSortedDictionary(
            IdOf, host => new Member(IdOf(host), host, new(IPAddress.Loopback, 1), default, 1, MemberStatus.Alive)));

    private static NodeId IdOf(string host) => new(host[0]);
}
