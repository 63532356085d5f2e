using MeshNet.Node.Tests.GatewayBridge;
using static MeshNet.Node.Tests.GatewayBridge.GatewayWorld;

namespace MeshNet.Node.Tests.Firewall;

/// <summary>The operator's rules come before ours, and ours before Docker's. Real packets, in namespaces of the test.</summary>
public sealed class ForwardRulesTests : IDisposable
{
    private const string Drop = "-m conntrack --ctorigdstport 8080 -j DROP";

    private readonly GatewayWorld _world = new();
    private readonly GatewayPlan _plan;

    public ForwardRulesTests() => _plan = Plan(_world.Lease(0, new PublishedPort("tcp", null, 8080, 80), new PublishedPort("tcp", null, 8081, 81)));

    [PrivilegedTheory]
    [InlineData($"iptables -I DOCKER-USER {Drop}", "")]
    [InlineData("", $"iptables -I DOCKER-USER {Drop}")]
    [InlineData("iptables -F DOCKER-USER", $"iptables -A DOCKER-USER {Drop}")]
    [InlineData("", "iptables -F DOCKER-USER; iptables -A DOCKER-USER -m conntrack --ctorigdstport 8081 -j RETURN; iptables -A DOCKER-USER -j DROP")]
    [InlineData($"iptables -I FORWARD {Drop}", "")]
    [InlineData("iptables -F", $"iptables -A DOCKER-USER {Drop}")]
    [InlineData($"iptables -F; iptables -X; iptables -A FORWARD {Drop}; iptables -A FORWARD -j REJECT", "")]
    public void A_drop_of_the_operator_holds_at_once_and_after_a_resync(string before, string after)
    {
        Shell(before);
        Assert.Empty(_world.Kernel.Apply(_plan).Faults);
        Shell(after);
        Assert.True(IsClosed());
        Assert.Empty(_world.Kernel.Reconcile(_plan).Faults);
        Assert.True(IsClosed());
        AssertOpen(8081);
    }

    [PrivilegedFact]
    public void A_drop_after_the_return_of_docker_20_is_as_dead_as_for_dockers_bridges()
    {
        _world.Kernel.Apply(_plan);
        Shell($"iptables -A DOCKER-USER {Drop}");
        AssertOpen(8080);
    }

    [PrivilegedFact]
    public void Without_dockers_jumps_ours_follows_rules_that_the_operator_appends()
    {
        Shell("iptables -F; iptables -X");
        _world.Kernel.Apply(_plan);
        Shell($"iptables -A FORWARD {Drop}");
        Assert.True(_world.Kernel.Reconcile(_plan).IsUnchanged);
        Assert.True(IsClosed());
    }

    [PrivilegedFact]
    public void Our_jump_moves_before_the_chain_that_docker_28_puts_first_when_it_starts()
    {
        _world.Kernel.Apply(_plan);
        Shell("iptables -N DOCKER-FORWARD; iptables -A DOCKER-FORWARD -j DROP; iptables -I FORWARD 2 -j DOCKER-FORWARD");
        Assert.True(_world.Kernel.Reconcile(_plan).IsUnchanged);
        AssertOpen(8080);
    }

    [PrivilegedFact]
    public void A_docker_that_uses_the_other_backend_is_followed()
    {
        Shell("iptables-legacy -P FORWARD DROP; iptables-legacy -N DOCKER-USER; iptables-legacy -A FORWARD -j DOCKER-USER");
        Shell($"iptables-legacy -A DOCKER-USER {Drop}");
        Assert.Empty(_world.Kernel.Apply(_plan).Faults);
        AssertOpen(8081);
        Assert.True(IsClosed());
        Assert.True(_world.Kernel.Reconcile(_plan).IsUnchanged);

        Assert.Empty(_world.Kernel.Remove().Faults);
        Assert.DoesNotContain("meshnet", _world.Host.Execute("iptables-legacy", "-S"), StringComparison.Ordinal);
    }

    [PrivilegedFact]
    public void The_legacy_backend_is_not_loaded_by_looking_for_it()
    {
        _world.Kernel.Apply(_plan);
        Assert.Empty(_world.Host.Execute("cat", "/proc/net/ip_tables_names").Trim());
    }

    [PrivilegedFact]
    public void An_uplink_that_is_named_like_dockers_bridges_carries_egress()
    {
        Shell($"ip link set dev up down; ip link set dev up name br-ex; ip link set br-ex up; ip route add default via {OutsideAddress}");
        _world.Kernel.Apply(_plan);
        Assert.Equal(HostAddress, Meet(_world.Outside, Any(7000), _world.Containers[0].Inside, new(OutsideAddress, 7000)));
    }

    public void Dispose() => _world.Dispose();

    private void Shell(string script) => _world.Host.Execute("sh", "-ec", script);

    private bool IsClosed() => AreApart(_world.Containers[0].Inside, Any(80), _world.Outside, new(HostAddress, 8080));

    private void AssertOpen(int port) => Assert.Equal(OutsideAddress, Meet(_world.Containers[0].Inside, Any(port - 8000), _world.Outside, new(HostAddress, port)));
}
