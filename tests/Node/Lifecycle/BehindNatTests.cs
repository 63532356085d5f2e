using MeshNet.Contracts;
using MeshNet.Daemon.AkkaManagement;
using MeshNet.Daemon.Bootstrap;
using MeshNet.Daemon.Control;
using MeshNet.Daemon.Lifecycle;
using MeshNet.Diagnostics.Probes;
using MeshNet.Node.Tests.Daemon;
using MeshNet.Protocol.Paths;

namespace MeshNet.Node.Tests.Lifecycle;

/// <summary>What the daemon of a host behind NAT tells its operator.</summary>
public sealed class BehindNatTests : DaemonTest
{
    public BehindNatTests() => Sites.AnswerIn(_world.Node);

    [Fact]
    public async Task The_list_of_hosts_has_each_path_with_its_own_round_trip()
    {
        await using NodeDaemon daemon = await JoinedAsync();

        Dictionary<string, NodeRow> rows = List(await daemon.KnownPathsAsync(default));

        Assert.Equal(new PathSummary("relayed", true, "cloud", 25, ""), rows["office"].ToPath());
        Assert.Equal(new PathSummary("lan", false, "", 0.5, ""), rows["neighbour"].ToPath());
        Assert.Equal(("", "192.0.2.11"), (rows["office"].PathAddress, rows["neighbour"].PathAddress));
        Assert.Equal(("", "translated", "cone", "203.0.113.7"), (rows["self"].Path, rows["self"].Inbound, rows["self"].Nat, rows["self"].PublicAddress));
    }

    [Fact]
    public async Task Without_the_actors_answers_the_replica_says_which_pairs_are_tunnelled_and_status_misses_nothing()
    {
        _world.Times = new() { Paths = TimeSpan.FromMilliseconds(1) };
        _world.Node.Answers[typeof(GetPaths)] = _world.Node.Answers[typeof(GetRoundTrips)] = () => null;
        await using NodeDaemon daemon = await JoinedAsync();

        Dictionary<string, NodeRow> rows = List(await daemon.KnownPathsAsync(default));

        Assert.Equal(new PathSummary("", true, "", null, ""), rows["office"].ToPath());
        Assert.Equal(new PathSummary("", false, "", null, ""), rows["neighbour"].ToPath());
        _world.Node.Asked.Clear();
        await daemon.StatusAsync(default);
        Assert.DoesNotContain(_world.Node.Asked, asked => asked is GetPaths or GetRoundTrips);
    }

    [Fact]
    public void A_claim_keeps_probes_from_an_address_before_the_record_has_arrived() =>
        Assert.Null(PathAnswers.PlainAddress(Sites.View with { Paths = Sites.View.Paths.Clear() }, Sites.Members, Sites.Office));

    [Fact]
    public async Task A_probe_of_the_paths_takes_a_tunnels_state_for_that_of_vxlan()
    {
        _world.Node.Answers[typeof(GetPaths)] = () => Sites.Paths with { Peers = Sites.Paths.Peers.SetItem(Sites.Office.Id, new(PathKind.None, IsTunnelled: true)) };
        _world.Node.Answers[typeof(TestPorts)] = () => new PortReports(
            [.. _world.Node.Asked.OfType<TestPorts>().Single().Peers.Keys.Select(peer => new PortReport(peer, false, false, null, false, null, null))]);
        await using NodeDaemon daemon = await JoinedAsync();

        Dictionary<NodeId, PortReport> reports = (await daemon.PathsAsync(default)).Reports.ToDictionary(report => report.Peer);

        Assert.Equal((true, false, null), (reports[Sites.Cloud.Id].VxlanOut, reports[Sites.Office.Id].VxlanOut, reports[Sites.Neighbour.Id].VxlanOut));
    }

    [Fact]
    public async Task Only_a_host_with_a_plain_path_is_pinged()
    {
        _world.Node.Answers[typeof(PingPath)] = () => new Pinged(1400);
        await using NodeDaemon daemon = await JoinedAsync();

        PingRow row = Assert.Single(await daemon.PingsAsync(default));

        Assert.Equal(($"{Sites.Neighbour.Id}", 1400), (row.Id, row.PacketBytesMax));
        Assert.All(_world.Node.Asked.OfType<PingPath>(), ping => Assert.Equal(Sites.Neighbour.Id, ping.Target.Peer));
    }

    [Theory]
    [InlineData("", null)]
    [InlineData("self", "WireGuard is missing here, so this host's containers cannot reach those at other sites: install it")]
    [InlineData("cloud", "WireGuard is missing on every open host, so this host's containers cannot reach those at other sites. On cloud: install it")]
    [InlineData("office", null)]
    public async Task The_join_says_that_the_host_is_behind_nat_and_where_wireguard_is_missing(string lacking, string? note)
    {
        _world.Node.Answers[typeof(GetMeshView)] = () => Sites.View with
        {
            Tunnels = Sites.View.Nodes.ToImmutableSortedDictionary(host => host.Key, host => new TunnelRecord(null, 7949, host.Value.Name == lacking ? "install it" : "")),
        };
        await using NodeDaemon daemon = _world.Start();

        string[] lines = (await daemon.JoinAsync(Join, default)).Split('\n');

        Assert.Equal(["joined: 4 hosts are in the mesh", "this host is behind NAT, seen as 203.0.113.7: its traffic to other sites goes through WireGuard"], lines[..2]);
        Assert.Equal(note, lines[2..].TakeWhile(line => !line.StartsWith("paths: ", StringComparison.Ordinal)).SingleOrDefault());
        Assert.Contains("paths: WireGuard to cloud, office; unencrypted to neighbour", lines);
    }

    [Fact]
    public async Task The_join_does_not_name_a_tunnel_that_has_not_answered()
    {
        PeerStatus silent = new(PathKind.None, IsTunnelled: true);
        _world.Node.Answers[typeof(GetPaths)] =
            () => Sites.Paths with { Peers = Sites.Paths.Peers.SetItem(Sites.Office.Id, silent) };
        await using NodeDaemon daemon = _world.Start();

        string joined = await daemon.JoinAsync(Join, default);

        Assert.Contains("WireGuard to cloud; unencrypted to neighbour; none yet to office", joined);
    }

    [Fact]
    public async Task A_token_leads_to_the_relays_first_and_an_invitation_names_an_open_host()
    {
        await using NodeDaemon daemon = await JoinedAsync();

        string contacts = JoinLine.Parse(await daemon.JoinLineAsync(default))!.Address;
        string[] invitation = (await daemon.Invitations.CreateAsync(new(), default)).Split('\n');

        Assert.Equal("198.51.100.2,192.0.2.10:7946", contacts);
        Assert.Equal(2, JoinContacts.Parse(contacts).Length);
        Assert.Equal("192.0.2.10:7946", JoinLine.Parse(invitation[0])!.Address);
        Assert.Matches("^# .*only inside its site.*'meshnet token create' on cloud$", invitation[1]);
    }

    [Fact]
    public async Task Membership_alone_says_whether_a_host_is_off()
    {
        await using NodeDaemon daemon = await JoinedAsync();

        await Fails(daemon.RemoveNodesAsync(new(["cloud"], AssertOff: false), default), "is reachable");
        await Fails(daemon.RemoveNodesAsync(new([Sites.Office.Id.ToString()], AssertOff: true), default), "is reachable, so it is not off");

        _world.Node.Answers[typeof(GetMembershipView)] = () => NodeScript.Members(Sites.Neighbour with { Status = MemberStatus.Dead });
        _world.Adapters.Answering.Add(Sites.Neighbour.Address);
        Assert.Equal("removed neighbour", await daemon.RemoveNodesAsync(new(["neighbour"], AssertOff: false), default));
    }

    [Fact]
    public void Akkas_routes_tell_hosts_with_one_address_apart_and_offer_only_open_seeds()
    {
        Assert.All(Sites.Members.Members.Values, member => Assert.Equal(member, ClusterView.Find(Sites.Members, ClusterView.Address(member))));
        Assert.Equal("akka://meshnet@198.51.100.2:7947", Assert.Single(ClusterView.Seeds(Sites.Members).Members).Node);
    }

    private static Dictionary<string, NodeRow> List(PathAnswers paths) => Rows.Nodes(Sites.Members, Sites.View, new(1, [], []), _ => null, paths).ToDictionary(row => row.Name);

    private async Task<NodeDaemon> JoinedAsync()
    {
        NodeDaemon daemon = _world.Start();
        await daemon.JoinAsync(Join, default);
        return daemon;
    }
}
