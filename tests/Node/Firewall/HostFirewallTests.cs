using MeshNet.Features.GatewayBridge;
using MeshNet.Linux.FirewallProbes;
using MeshNet.Node.Tests.GatewayBridge;
using static MeshNet.Node.Tests.GatewayBridge.GatewayWorld;

namespace MeshNet.Node.Tests.Firewall;

/// <summary>The firewall check in a real kernel: what it says agrees with what a container's connection does.</summary>
public sealed class HostFirewallTests : IDisposable
{
    private const string ForwardChain = "forward { type filter hook forward priority 0; policy drop; }";

    private readonly GatewayWorld _world = new();
    private readonly HostFirewall _firewall;

    public HostFirewallTests()
    {
        _world.Host.Execute("ip", "route", "add", "default", "via", $"{OutsideAddress}");
        Assert.Empty(_world.Kernel.Apply(Plan(_world.Lease(0), _world.Lease(1))).Faults);

        // Without a refresh the engine is never asked.
        _firewall = new(_world.GatewayHost, engine: null!);
    }

    [PrivilegedTheory]
    [InlineData("", "")]
    [InlineData("iptables -I DOCKER-USER -s 198.51.100.1 -j DROP", "")]
    [InlineData("iptables -F; iptables -P FORWARD ACCEPT", "")]
    [InlineData("sysctl -qw net.ipv4.ip_forward=0 net.ipv4.conf.up.forwarding=1 net.ipv4.conf.mn_gwbridge.forwarding=1", "")]
    [InlineData("iptables -F", "egress-blocked")]
    [InlineData($"iptables -I DOCKER-USER -s 198.51.100.1 -j DROP; nft 'add table inet filter; add chain inet filter {ForwardChain}'", "egress-blocked")]
    [InlineData($"nft 'add table inet firewalld; add chain inet firewalld {ForwardChain}'", "egress-blocked", "firewall-cmd")]
    [InlineData("iptables -I DOCKER-USER -o up -j REJECT", "egress-restricted")]
    [InlineData("nft delete table ip meshnet_gwbridge", "egress-without-nat")]
    [InlineData("sysctl -qw net.ipv4.conf.mn_gwbridge.forwarding=0", "sysctl-wrong", "mn_gwbridge.forwarding=1")]
    [InlineData("sysctl -qw net.ipv4.conf.up.forwarding=0", "sysctl-wrong", "up.forwarding=1")]
    [InlineData("sysctl -qw net.ipv4.ip_forward=0", "sysctl-wrong", "ip_forward=1")]
    public void A_problem_is_raised_exactly_when_a_connection_fails(string change, string code, string remedy = "")
    {
        _world.Host.Execute("sh", "-ec", change);

        Problem[] problems = [.. _firewall.Check()];
        Assert.Equal(code, string.Join(' ', problems.Select(problem => problem.Type.Code)));
        Assert.All(problems, problem => Assert.Contains(remedy, problem.Remedy, StringComparison.Ordinal));
        if (code.Length == 0)
        {
            Assert.Equal(EgressOutcome.Passed, Assert.Single(_firewall.Read().Probes).Outcome);
            Meet(_world.Outside, Any(7000), _world.Containers[0].Inside, new(OutsideAddress, 7000));
        }
        else
        {
            Assert.True(AreApart(_world.Outside, Any(7000), _world.Containers[0].Inside, new(OutsideAddress, 7000)));
        }
    }

    [PrivilegedFact]
    public void No_probe_packet_leaves_the_host()
    {
        _world.Outside.Execute("nft", "add table ip t; add chain ip t c { type filter hook prerouting priority 0; }; add rule ip t c udp dport 9 counter");
        Assert.Equal(EgressOutcome.Passed, Assert.Single(_firewall.Read().Probes).Outcome);
        Assert.Contains("counter packets 0 ", _world.Outside.Execute("nft", "list", "ruleset"), StringComparison.Ordinal);
    }

    [PrivilegedFact]
    public void A_containers_own_firewall_is_not_blamed_on_the_host()
    {
        _world.Containers[0].Inside.Execute("iptables", "-P", "OUTPUT", "DROP");
        Assert.Equal(EgressOutcome.Passed, Assert.Single(_firewall.Read().Probes).Outcome);
        _world.Containers[1].Inside.Execute("ip", "route", "del", "default");
        Assert.Equal(EgressOutcome.Untested, Assert.Single(_firewall.Read().Probes).Outcome);
        Assert.False(_firewall.LacksEgress(GatewayLinks.Bridge));
    }

    [PrivilegedTheory]
    [InlineData("iptables -F")]
    [InlineData("nft flush ruleset")]
    [InlineData("nft delete table bridge meshnet_gwbridge")]
    public void A_flush_changes_the_layout(string flush)
    {
        string before = _firewall.ReadLayout();
        Assert.Equal(before, _firewall.ReadLayout());
        _world.Host.Execute("sh", "-ec", flush);
        Assert.NotEqual(before, _firewall.ReadLayout());
    }

    public void Dispose() => _world.Dispose();
}
