using System.Net.Sockets;
using MeshNet.Linux.Host;
using MeshNet.Linux.Names;
using MeshNet.Linux.Plans;
using MeshNet.Linux.Routes;

namespace MeshNet.Linux.Tests.Plans;

public sealed class PlanDifferTests
{
    private static readonly Route s_route = new(IPNetwork.Parse("198.51.100.0/24")) { IsOurs = true };

    [PrivilegedFact]
    public void A_plan_is_applied_once_and_again_after_drift()
    {
        using TestNamespace host = new("plan");
        NamespacePlan plan = new()
        {
            Tables = [("ip meshnet_test", "chain empty {\n}\n")],
            Links = [Bridge(host) with { Routes = [s_route, new(IPNetwork.Parse("2001:db8::/64")) { IsOurs = true }] }],
            Sysctls = [("ipv4/conf/mn0/rp_filter", "2")],
            PrunesRoute = route => route.IsOurs,
            Rules = [new(AddressFamily.InterNetwork, 7, 70) { Mark = 7 }],
        };

        Apply(host, plan);
        Assert.Contains("198.51.100.0/24 dev mn0", host.Execute("ip", "route"));
        Assert.Contains("fwmark 0x7 lookup 70", host.Execute("ip", "rule"));
        Assert.Contains("meshnet_test", host.Execute("nft", "list", "tables"));
        Assert.Empty(Apply(host, plan));

        host.Execute("ip", "link", "delete", "mn0");
        Assert.Contains("created mn0", Apply(host, plan));
        Assert.Contains("2001:db8::/64 dev mn0", host.Execute("ip", "-6", "route"));
        Assert.Equal("2", Sysctl.Read(host.Namespace, "ipv4/conf/mn0/rp_filter"));
    }

    [PrivilegedFact]
    public void The_deleted_route_to_the_subnet_of_an_address_is_restored()
    {
        using TestNamespace host = new("plan");
        PlannedLink bridge = Bridge(host);
        bridge = bridge with { Addresses = [.. bridge.Addresses, new(IPAddress.Parse("2001:db8::1"), 64)] };
        NamespacePlan plan = new() { Links = [bridge.WithSubnetRoutes()] };
        Assert.DoesNotContain(Apply(host, plan), edit => edit.Contains("route", StringComparison.Ordinal));

        host.Execute("ip", "route", "delete", "192.0.2.0/24");
        host.Execute("ip", "route", "delete", "2001:db8::/64");

        Assert.Equal(2, Apply(host, plan).Count);
        Assert.Contains("192.0.2.0/24 dev mn0", host.Execute("ip", "route"));
        Assert.Contains("2001:db8::/64 dev mn0", host.Execute("ip", "-6", "route"));
        Assert.Empty(Apply(host, plan));
    }

    [PrivilegedFact]
    public void A_new_address_survives_the_removal_of_the_former_one_in_its_subnet()
    {
        using TestNamespace host = new("plan");
        Apply(host, new() { Links = [Bridge(host)] });

        SubnetAddress next = new(IPAddress.Parse("192.0.2.2"), 24);
        Apply(host, new() { Links = [Bridge(host) with { Addresses = [next], PrunesAddress = _ => true }] });

        string addresses = host.Execute("ip", "address", "show", "mn0");
        Assert.Contains("192.0.2.2/24", addresses);
        Assert.DoesNotContain("192.0.2.1/24", addresses);
    }

    [PrivilegedFact]
    public void Another_programs_route_is_reported_and_kept_and_the_rest_of_the_plan_applies()
    {
        using TestNamespace host = new("plan");
        host.Execute("ip", "route", "add", "198.51.100.0/24", "dev", "lo");
        Route free = s_route with { Destination = IPNetwork.Parse("203.0.113.0/24") };
        NamespacePlan none = new() { PrunesRoute = route => route.IsOurs };
        NamespacePlan both = none with { Links = [Bridge(host) with { Routes = [s_route, free] }] };

        Assert.Throws<NetlinkException>(() => Apply(host, both));
        Assert.Contains("203.0.113.0/24 dev mn0", host.Execute("ip", "route"));

        Assert.StartsWith("removed the route 203.0.113.0/24", Assert.Single(Apply(host, none)));
        Assert.Contains("198.51.100.0/24 dev lo", host.Execute("ip", "route"));
    }

    [PrivilegedFact]
    public void Another_programs_link_of_the_same_name_is_not_taken_over()
    {
        using TestNamespace host = new("plan");
        host.Execute("ip", "link", "add", "mn0", "type", "bridge");

        Assert.Throws<NetlinkException>(() => Apply(host, new() { Links = [Bridge(host)] }));
        Assert.False(host.Netlink.Links.Get("mn0").IsUp);
    }

    private static PlannedLink Bridge(TestNamespace host) => new("mn0")
    {
        Create = () => host.Netlink.Links.CreateBridge(new() { Name = "mn0", Group = OverlayNames.LinkGroup }),
        Addresses = [new(IPAddress.Parse("192.0.2.1"), 24)],
    };

    private static List<string> Apply(TestNamespace host, NamespacePlan plan)
    {
        KernelResult result = new();
        PlanDiffer.Apply(host.Netlink, result, plan);
        return result.Edits;
    }
}
