namespace MeshNet.Linux.Tests.Overlay;

/// <summary>A network's gateway, for which every host answers to its own containers.</summary>
public sealed class GatewayTests
{
    private static readonly MacAddress s_mac = MacAddress.Parse("02:42:0a:00:00:fe");

    [PrivilegedFact]
    public void The_own_host_answers_in_both_families_and_routes_nothing()
    {
        using TwoHosts lab = new();
        lab.Attach();
        Assert.False(lab.CanPing("10.0.0.254"));
        // Namespaces begin with the host's settings, and Docker's hosts forward.
        lab.ExecuteHidden(0, "sysctl", "-qw", "net.ipv4.ip_forward=1");
        Assert.Empty(Apply(lab).Faults);
        // A container that has asked in vain repeats its question after a second.
        Assert.True(Eventually.Holds(() => lab.CanPing("10.0.0.254")));
        Assert.True(lab.CanPing("fd00::fe"));
        Assert.Contains("02:42:0a:00:00:fe", lab.Containers[0].Execute("ip", "neigh", "show", "10.0.0.254"));

        // A second host's answer would be another one's than the own one's.
        lab.Networks[1].Apply(lab.Plan(1) with { Gateways = [TwoHosts.Address(254)], GatewayMac = s_mac });
        lab.ExecuteHidden(0, "ip", "address", "flush", "dev", "mnbr0");
        lab.Containers[0].Execute("ip", "neigh", "flush", "dev", "eth0");
        Assert.False(lab.CanPing("10.0.0.254"));
        Assert.Contains("gave mnbr0 the address 10.0.0.254/24", Apply(lab).Edits);
        Assert.True(Eventually.Holds(() => lab.CanPing("10.0.0.254")));
        Assert.True(Apply(lab).IsUnchanged);

        lab.Containers[0].Execute("ip", "route", "add", "10.0.0.2/32", "via", "10.0.0.254");
        Assert.False(lab.CanPing("10.0.0.2"));
    }

    [PrivilegedFact]
    public void On_a_routed_network_it_is_the_host_which_reaches_its_own_containers_and_no_others()
    {
        using TwoHosts lab = new();
        lab.Attach();
        for (int side = 0; side < 2; side++)
        {
            OverlayPlan plan = lab.Plan(side) with { Gateways = [TwoHosts.Address(254)], GatewayMac = s_mac, IsRouted = true };
            Assert.Empty(lab.Networks[side].Apply(plan).Faults);
            Assert.True(lab.Networks[side].Apply(plan).IsUnchanged);
        }

        Assert.True(Eventually.Holds(() => lab.CanPing("10.0.0.254")));
        Assert.True(lab.CanPing("fd00::fe"));
        Assert.True(lab.CanPing("10.0.0.2"));
        lab.Hosts[0].Execute("ping", "-c", "1", "-W", "1", "10.0.0.1");
        lab.Hosts[0].Execute("ping", "-6", "-c", "1", "-W", "1", "fd00::1");
        Assert.False(lab.Hosts[0].TryExecute("ping", "-c", "1", "-W", "1", "10.0.0.2").IsSuccess);
        lab.Networks[0].Delete();
        Assert.DoesNotContain("10.0.0.0/24", lab.Hosts[0].Execute("ip", "route"), StringComparison.Ordinal);
    }

    private static KernelResult Apply(TwoHosts lab) => lab.Networks[0].Apply(lab.Plan(0) with { Gateways = [TwoHosts.Address(254)], GatewayMac = s_mac });
}
