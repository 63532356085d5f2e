using static MeshNet.Node.Tests.GatewayBridge.GatewayWorld;

namespace MeshNet.Node.Tests.GatewayBridge;

/// <summary>The way out by IPv6 through our gateway bridge, for those who give it a subnet. Real packets, in namespaces of the test.</summary>
public sealed class GatewayIpv6Tests
{
    private static readonly IPAddress s_host = IPAddress.Parse("2001:db8::1");
    private static readonly IPAddress s_outside = IPAddress.Parse("2001:db8::2");

    [PrivilegedFact]
    public void A_container_reaches_the_outside_and_is_reached_at_its_published_port()
    {
        using GatewayWorld world = new();
        Stand(world);

        Assert.Equal(s_host, Meet(world.Outside, new(IPAddress.IPv6Any, 7000), world.Containers[0].Inside, new(s_outside, 7000)));
        Assert.Equal(s_outside, Meet(world.Containers[0].Inside, new(IPAddress.IPv6Any, 80), world.Outside, new(s_host, 8080)));
        Meet(world.Containers[0].Inside, new(IPAddress.IPv6Any, 80), world.Host, new(s_host, 8080));
        Assert.True(AreApart(world.Containers[0].Inside, new(IPAddress.IPv6Any, 80), world.Host, new(IPAddress.IPv6Loopback, 8080)));
        Assert.Equal(OutsideAddress, Meet(world.Containers[0].Inside, Any(80), world.Outside, new(HostAddress, 8080)));
    }

    [PrivilegedTheory]
    [InlineData(0)]
    [InlineData(1)]
    public void Containers_reach_a_published_port_at_the_hosts_address(int brNetfilter)
    {
        using GatewayWorld world = new();
        Stand(world);
        world.Host.Execute("sysctl", "-qw", $"net.bridge.bridge-nf-call-ip6tables={brNetfilter}");

        Assert.All(world.Containers, client => Meet(world.Containers[0].Inside, new(IPAddress.IPv6Any, 80), client.Inside, new(s_host, 8080)));
    }

    [PrivilegedFact]
    public void The_operators_drop_comes_first()
    {
        using GatewayWorld world = new();
        world.Host.Execute("sh", "-ec", "ip6tables -N DOCKER-USER; ip6tables -A FORWARD -j DOCKER-USER; ip6tables -A DOCKER-USER -p tcp --dport 80 -j DROP");
        Stand(world);

        Assert.Equal(s_host, Meet(world.Outside, new(IPAddress.IPv6Any, 7000), world.Containers[0].Inside, new(s_outside, 7000)));
        Assert.True(AreApart(world.Containers[0].Inside, new(IPAddress.IPv6Any, 80), world.Outside, new(s_host, 8080)));
    }

    [PrivilegedFact]
    public void What_is_not_published_is_not_reached()
    {
        using GatewayWorld world = new();
        Stand(world);
        IPEndPoint first = new(IPAddress.Parse("fd00:9::2"), 81);
        world.Outside.Execute("ip", "-6", "route", "add", "fd00:9::/64", "via", $"{s_host}");

        Assert.True(AreApart(world.Containers[0].Inside, new(IPAddress.IPv6Any, 81), world.Outside, first));
        Assert.True(AreApart(world.Containers[0].Inside, new(IPAddress.IPv6Any, 81), world.Containers[1].Inside, first));
    }

    [PrivilegedFact]
    public void What_somebody_took_away_comes_back_and_nothing_stays_at_the_end()
    {
        using GatewayWorld world = new();
        GatewayPlan plan = Stand(world);
        world.Host.Execute("nft", "delete", "table", "ip6", "meshnet_gwbridge");

        Assert.NotEmpty(world.Kernel.Reconcile(plan).Edits);
        Assert.Empty(world.Kernel.Reconcile(plan).Edits);
        Meet(world.Outside, new(IPAddress.IPv6Any, 7000), world.Containers[0].Inside, new(s_outside, 7000));

        Assert.Empty(world.Kernel.Remove().Faults);
        Assert.DoesNotContain("meshnet", world.Host.Execute("nft", "list", "tables"), StringComparison.Ordinal);
        Assert.DoesNotContain("meshnet", world.Host.Execute("ip6tables", "-S"), StringComparison.Ordinal);
    }

    [PrivilegedTheory]
    [InlineData("ip route del default; ip -6 route del default")]
    [InlineData("sysctl -qw net.ipv6.conf.all.disable_ipv6=1")]
    [InlineData("ip link set eth1 down")]
    public void What_a_container_has_changed_stays(string change)
    {
        const string Routes = "ip route; ip -6 route";
        using GatewayWorld world = new();
        GatewayPlan plan = Stand(world);
        string changed = world.Containers[0].Inside.Execute("sh", "-ec", $"{change}; {Routes}");

        Assert.Empty(world.Kernel.Reconcile(plan).Faults);

        Assert.Equal(changed, world.Containers[0].Inside.Execute("sh", "-ec", Routes));
    }

    [PrivilegedFact]
    public void A_host_that_does_not_forward_is_told_of()
    {
        using GatewayWorld world = new();
        Open(world);
        world.Host.Execute("sysctl", "-qw", "net.ipv6.conf.all.forwarding=0");
        Assert.Contains("sysctl -w net.ipv6.conf.all.forwarding=1", Assert.Single(world.Kernel.Apply(PlanOf(world)).Faults).Message, StringComparison.Ordinal);
    }

    private static GatewayPlan Stand(GatewayWorld world)
    {
        Open(world);
        GatewayPlan plan = PlanOf(world);
        Assert.Empty(world.Kernel.Apply(plan).Faults);
        return plan;
    }

    private static GatewayPlan PlanOf(GatewayWorld world) =>
        Plan(world.Lease(0, new PublishedPort("tcp", null, 8080, 80)), world.Lease(1)) with
        {
            Ipv6 = Ipv6Subnet.TryParse("fd00:9::/64", out Ipv6Subnet subnet) ? subnet : null,
        };

    /// <summary>Gives the host and the outside IPv6, and Docker's policy for it.</summary>
    private static void Open(GatewayWorld world)
    {
        world.Host.Execute("sysctl", "-qw", "net.ipv6.conf.all.forwarding=1");
        world.Host.Execute("ip6tables", "-P", "FORWARD", "DROP");
        foreach ((TestNamespace side, IPAddress address) in new[] { (world.Host, s_host), (world.Outside, s_outside) })
        {
            side.Execute("ip", "-6", "address", "add", $"{address}/64", "dev", "up", "nodad");
        }
    }
}
