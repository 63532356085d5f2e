using MeshNet.Contracts;
using MeshNet.Daemon.Control;
using MeshNet.Diagnostics.Doctor;
using MeshNet.Diagnostics.Firewall;
using MeshNet.Node.Tests.Daemon;

namespace MeshNet.Node.Tests.Doctor;

/// <summary>The doctor in a mesh with hosts behind NAT.</summary>
public sealed class NatCheckTests
{
    private static readonly Ports Ports = new(7947, 7948, 7949);
    private static readonly NodeRow[] Nodes = Rows.Nodes(Sites.Members, Sites.View, new(1, [], []), _ => null, new(Sites.Paths, Sites.Gossip));

    [Theory]
    [InlineData("translated", "cone", "a cone NAT, seen as 203.0.113.7", "forward UDP port 7949 on this site's router to 192.0.2.10:7949")]
    [InlineData("translated", "symmetric", "hole punching fails", "forward UDP port 7949")]
    [InlineData("filtered", "none", "behind a firewall", "allow inbound UDP 7949 to 192.0.2.10")]
    public void Doctor_names_the_kind_of_nat_and_the_port_that_would_spare_the_relay(string inbound, string nat, string seen, string repair)
    {
        Diagnosis diagnosis = Assert.Single(NatCheck.Evaluate([.. Nodes.Select(node => node.Self ? node with { Inbound = inbound, Nat = nat } : node)], Ports));

        Finding note = Assert.Single(diagnosis.Findings);
        Assert.True(diagnosis.IsHealthy);
        Assert.Matches($"{seen}.*traffic to office needs a relay", note.What);
        Assert.Contains(repair, note.Repair, StringComparison.Ordinal);
    }

    [Fact]
    public void Doctor_blames_no_firewall_for_a_relay_between_ipv4_and_ipv6()
    {
        Diagnosis diagnosis = Assert.Single(NatCheck.Evaluate(
            [.. Nodes.Select(node => node.Self ? node with { Inbound = "open" } : node.Name == "office" ? node with { Address = "[2001:db8::7]:7947" } : node)], Ports));

        Assert.Contains("one end uses IPv4 and the other IPv6", Assert.Single(diagnosis.Findings).Repair, StringComparison.Ordinal);
    }

    [Fact]
    public void Without_a_relayed_pair_it_advises_nothing_and_among_open_hosts_it_is_silent()
    {
        Assert.Empty(Assert.Single(NatCheck.Evaluate([.. Nodes.Where(node => node.Name != "office")], Ports)).Findings);
        Assert.Empty(NatCheck.Evaluate([.. Nodes.Select(node => node with { Inbound = "open" })], Ports));
    }

    [Fact]
    public void Doctor_advises_nothing_for_the_path_to_a_removed_host() =>
        Assert.Empty(Assert.Single(NatCheck.Evaluate([.. Nodes.Select(node => node.Name == "office" ? node with { Status = "removed" } : node)], Ports)).Findings);

    [Fact]
    public async Task A_tunnelled_pair_is_reported_and_not_probed()
    {
        MeshFacts mesh = new(IsWhole: true, "ready", "self", "192.0.2.10:7946", [], [.. Nodes], [], [], []);

        // Any probe would need the host.
        PeerProbe office = await PeerTest.RunAsync(host: null!, mesh, Nodes.Single(node => node.Name == "office"), Ports.Vxlan, default);

        Diagnosis paths = HostChecks.Paths([office], Ports);
        Assert.Equal("this host reaches office (relayed by cloud, inside WireGuard, round trip 25.0 ms)", paths.Seen);
        Assert.Empty(paths.Findings);
        Assert.DoesNotContain("TCP", Assert.Single(PathCheck.Evaluate(office with { Status = "dead" }, Ports, InputFilter.Open)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_encryption_check_names_a_host_without_a_path() => Assert.Equal(
        "nothing is sent to office, because there is no path",
        HostChecks.Encryption(null, isNeeded: true, [Nodes.Single(node => node.Name == "office") with { Path = PathSummary.None, Encryption = "" }], []).Seen);

    [Fact]
    public void A_pair_without_a_path_is_an_error_with_its_reason() => Assert.Equal(
        new Finding("containers' packets have no path to office", "install it") { Code = "no-path" },
        Finding.Of(Assert.Single(PathCheck.Evaluate(Peer("none", "install it"), Ports, InputFilter.Open))));

    [Theory]
    [InlineData("relayed", true, null)]
    [InlineData("direct", false, null)]
    [InlineData("none", false, "iptables -I INPUT -p udp --dport 7949 -j ACCEPT")]
    public void Only_an_open_host_needs_an_inbound_port(string path, bool isOutboundOnly, string? repair) =>
        Assert.Equal(
            repair, FirewallCheck.Evaluate(new([]), InputFilter.Open with { Drops = true }, [Peer(path)], Ports, isOutboundOnly).Findings.SingleOrDefault()?.Command);

    private static PeerProbe Peer(string kind, string error = "") =>
        new("office", Sites.Office.Address, "alive", null, 1500, 0, null) { Indirect = new(kind, Tunnelled: true, "", null, error), UsesTcp = false };
}
