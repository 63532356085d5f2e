using MeshNet.Contracts;
using MeshNet.Diagnostics.Doctor;
using MeshNet.Diagnostics.Firewall;
using MeshNet.Linux.FirewallProbes;

namespace MeshNet.Node.Tests.Doctor;

public sealed class FirewallCheckTests
{
    private static readonly Ports Ports = new(7947, 7948, 7949);
    private static readonly PathRow Open = new("1", Stream: true, DatagramIn: true, true, VxlanIn: true, true, null, null);
    private static readonly FirewallState Good = Docker(EgressOutcome.Passed);

    [Fact]
    public void The_firewall_check_says_only_what_packets_have_shown()
    {
        Diagnosis tested = Evaluate(Good, InputFilter.Open, Open);
        Assert.Empty(tested.Findings);
        Assert.StartsWith("packets from docker_gwbridge pass forwarding and NAT", tested.Seen, StringComparison.Ordinal);
        Assert.Matches("^egress is not tested.*ports are not tested", Evaluate(Docker(EgressOutcome.Untested), InputFilter.Open).Seen);
    }

    [Fact]
    public void A_host_or_an_interface_that_does_not_forward_is_one_finding()
    {
        FirewallState lost = Docker(EgressOutcome.Dropped);
        Assert.Equal("sysctl -w net.ipv4.ip_forward=1", Repair(lost with { IsForwarding = false, NotForwarding = ["docker_gwbridge", "eth0"] }));
        Assert.Equal("sysctl -w net.ipv4.conf.eth0/100.forwarding=1", Repair(lost with { NotForwarding = ["eth0.100"] }));
    }

    [Theory]
    [InlineData(true, EgressOutcome.Dropped, "systemctl restart docker")]
    [InlineData(true, EgressOutcome.Untested, "systemctl restart docker")]
    [InlineData(null, EgressOutcome.NotMasqueraded, "systemctl restart docker")]
    [InlineData(null, EgressOutcome.Passed, null)]
    [InlineData(false, EgressOutcome.Passed, null)]
    [InlineData(false, EgressOutcome.NotMasqueraded, "iptables -t nat -I POSTROUTING -s 172.18.0.0/16 ! -o docker_gwbridge -j MASQUERADE")]
    public void Missing_rules_are_dockers_to_restore_if_it_writes_any(bool? isManaged, EgressOutcome outcome, string? repair) =>
        Assert.Equal(repair, Repair(Docker(outcome) with { HasDockerRules = false, IsManagedByDocker = isManaged }));

    [Fact]
    public void The_operators_rule_in_docker_user_is_named_but_is_no_fault() =>
        Assert.True(Assert.Single(Evaluate(Docker(EgressOutcome.Restricted), InputFilter.Open, Open).Findings).IsHarmless);

    [Theory]
    [InlineData("", "iptables -I INPUT -p udp --dport 7948 -j ACCEPT")]
    [InlineData("ufw", "ufw allow 7948/udp")]
    [InlineData("firewalld", "firewall-cmd --add-port=7948/udp && firewall-cmd --permanent --add-port=7948/udp")]
    public void A_port_is_closed_only_if_no_hosts_packet_arrives(string program, string repair)
    {
        InputFilter input = Managed(program);
        PathRow lost = Open with { VxlanIn = false };
        Assert.Empty(Evaluate(Good, input, Open).Findings);
        Assert.Empty(Evaluate(Good, input, Open, lost).Findings);
        Assert.Equal(repair, Assert.Single(Evaluate(Good, input, lost).Findings).Command);
    }

    [Fact]
    public void A_host_without_peers_gets_a_hint_for_every_port()
    {
        Finding hint = Assert.Single(Evaluate(Good, Managed("ufw")).Findings);
        Assert.True(hint.IsHarmless);
        Assert.Equal("ufw allow 7947/tcp && ufw allow 7947/udp && ufw allow 7948/udp && ufw allow 7949/udp", hint.Command);
    }

    [Theory]
    [InlineData("10.1.2.3", "work")]
    [InlineData("192.0.2.7", "work")]
    [InlineData("192.0.2.8", "internal")]
    public void The_zone_of_the_source_comes_before_that_of_the_interface(string source, string zone)
    {
        const string Zones = "docker\n  interfaces: docker0\ninternal (default)\n  interfaces: eth1 eth0\nwork\n  sources: ipset:a 10.1.0.0/16 192.0.2.7\n";
        Assert.Equal(zone, (Managed("firewalld") with { Zones = Zones, Uplink = "eth0" }).For(IPAddress.Parse(source)).Zone);
    }

    [Fact]
    public void A_rule_that_no_program_stores_goes_into_every_input_chain_and_says_that_it_does_not_last()
    {
        FirewallState closed = Good with { BlockedIngress = [new("tcp", 80) { Link = "mn_gwbridge" }] };
        Finding finding = Assert.Single(Evaluate(closed, new(new("inet filter input", "")), Open).Findings);
        Assert.Equal(
            "iptables -I INPUT -i mn_gwbridge -p tcp --dport 80 -j ACCEPT; nft insert rule inet filter input iifname mn_gwbridge tcp dport 80 accept", finding.Command);
        Assert.StartsWith($"{finding.Command} # lasts until a reboot", finding.Repair, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null, true, true, null)]
    [InlineData("", false, false, null)]
    [InlineData("[Network]\n#ManageForeignRoutes=no\n", true, false, false)]
    [InlineData("[Network]\nManageForeignRoutes = No\n", true, false, true)]
    [InlineData("[Network]\nManageForeignRoutes=no\n", true, true, false)]
    [InlineData("[Network]\nManageForeignRoutes=no\n[Network]\nManageForeignRoutes=yes\n", true, false, false)]
    [InlineData("[DHCPv4]\nManageForeignRoutes=no\n", true, false, false)]
    public void Networkd_is_checked_only_where_it_would_delete_something(string? configuration, bool hasRoutes, bool hasRules, bool? isHealthy) =>
        Assert.Equal(isHealthy, NetworkdCheck.Evaluate(configuration, hasRoutes, hasRules).SingleOrDefault()?.IsHealthy);

    [Fact]
    public void A_missing_wireguard_is_mentioned_only_to_a_mesh_that_needs_it()
    {
        Assert.Empty(HostChecks.Encryption("no module", isNeeded: false, [], []).Findings);
        Assert.Equal("no module", Assert.Single(HostChecks.Encryption("no module", isNeeded: true, [], []).Findings).Repair);
    }

    [Fact]
    public void A_firewalld_that_does_not_know_our_own_bridge_is_told_with_the_command() => Assert.Equal(
        "firewall-cmd --permanent --zone=trusted --add-interface=mn_gwbridge && firewall-cmd --reload",
        Repair(new([new("mn_gwbridge", default, EgressOutcome.Dropped)]) { HasFirewalld = true }));

    private static InputFilter Managed(string program) => new(new TraceRules("", "") { Program = program }) { Drops = true };

    private static FirewallState Docker(EgressOutcome outcome) => new([new("docker_gwbridge", Block.Of(IPNetwork.Parse("172.18.0.0/16")), outcome)]);

    private static string? Repair(FirewallState state) => Evaluate(state, InputFilter.Open, Open).Findings.SingleOrDefault()?.Command;

    private static Diagnosis Evaluate(FirewallState state, InputFilter input, params PathRow[] paths) =>
        FirewallCheck.Evaluate(state, input, [.. paths.Select(path => new PeerProbe("peer", new(IPAddress.Loopback, 7947), "alive", null, 1500, 1500, path))], Ports);
}
