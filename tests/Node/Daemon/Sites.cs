namespace MeshNet.Node.Tests.Daemon;

/// <summary>This host at home behind NAT, with a neighbour, an open host in a cloud, and a host in an office that has this host's address.</summary>
internal static class Sites
{
    public static readonly Member Cloud = Host(2, "cloud", "198.51.100.2:7947");
    public static readonly Member Home = Host(1, "self", FakeEdges.Own.ToString()) with { Reach = new(Inbound.Translated, [Cloud.Id]) };
    public static readonly Member Office = Home with { Id = new(UInt128.MaxValue / 3), Name = "office" };
    public static readonly Member Neighbour = Host(4, "neighbour", "192.0.2.11:7947") with { Reach = Home.Reach };

    public static readonly MembershipView Members = new(Home.Id, new[] { Home, Cloud, Office, Neighbour }.ToImmutableSortedDictionary(host => host.Id, host => host));

    public static readonly MeshView View = new(
        1,
        Home.Id,
        Members.Members.ToImmutableSortedDictionary(host => host.Key, host => RecordOf(host.Value)),
        ImmutableSortedDictionary<NetworkId, NetworkView>.Empty,
        ImmutableSortedDictionary<string, NetworkId>.Empty,
        [])
    {
        Paths = ImmutableSortedDictionary<NodeId, PathsRecord>.Empty.Add(Office.Id, new(Inbound.Translated)).Add(Neighbour.Id, new(Inbound.Translated))
            .Add(Home.Id, new(Inbound.Translated) { Links = PathsRecord.Default.Links.Add(Neighbour.Id, new(Home.Address.Address, Neighbour.Address, IsPlain: true)) }),
        Tunnels = Members.Members.ToImmutableSortedDictionary(host => host.Key, _ => new TunnelRecord(null, 7949, "")),
    };

    public static readonly PathsStatus Paths = new(
        Inbound.Translated,
        NatKind.Cone,
        IPAddress.Parse("203.0.113.7"),
        ImmutableSortedDictionary<NodeId, PeerStatus>.Empty
            .Add(Cloud.Id, new(PathKind.Direct, IsTunnelled: true) { RoundTrip = TimeSpan.FromMilliseconds(10) })
            .Add(Office.Id, new(PathKind.Relayed, IsTunnelled: true) { Relay = Cloud.Id, RoundTrip = TimeSpan.FromMilliseconds(25) })
            .Add(Neighbour.Id, new(PathKind.Lan, IsTunnelled: false)));

    public static readonly RoundTrips Gossip = new(Paths.Peers.ToImmutableSortedDictionary(peer => peer.Key, _ => TimeSpan.FromMilliseconds(0.5)));

    public static void AnswerIn(NodeScript script)
    {
        script.Answers[typeof(GetMembershipView)] = () => Members;
        script.Answers[typeof(GetMeshView)] = () => View;
        script.Answers[typeof(GetPaths)] = () => Paths;
        script.Answers[typeof(GetRoundTrips)] = () => Gossip;
    }

    public static Member Host(uint id, string name, string address) => new(new(id), name, IPEndPoint.Parse(address), new(1, 0), id, MemberStatus.Alive);

    private static NodeRecord RecordOf(Member host) =>
        new(host.Name, host.Address.Address, 1500, "0.1") { JoinedOver = [IPNetwork.Parse("192.0.2.0/24")] };
}
