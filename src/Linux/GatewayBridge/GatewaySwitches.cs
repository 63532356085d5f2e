using MeshNet.Linux.Host;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Plans;

namespace MeshNet.Linux.GatewayBridge;

/// <summary>The sysctls that our gateway bridge depends on.</summary>
public static class GatewaySwitches
{
    private const string Ipv6Forwarding = "ipv6/conf/all/forwarding";
    private const string Ipv6Off = "ipv6/conf/all/disable_ipv6";

    /// <summary>Lets replies reach a client that connected to a published port on 127.0.0.1. Our nftables table blocks other traffic to the loopback.</summary>
    private const string RouteLocalnet = $"ipv4/conf/{GatewayLinks.Bridge}/route_localnet";

    /// <summary>Sets those of the bridge, and checks that forwarding is on.</summary>
    public static void Ensure(RoutingNetlink netlink, bool carriesIpv6, KernelResult result)
    {
        PlanDiffer.Apply(netlink, result, new() { Sysctls = [(RouteLocalnet, "1")] });
        NetworkNamespace host = netlink.Namespace;
        if (!IsForwarding(host, "all") && !IsForwarding(host, GatewayLinks.Bridge))
        {
            result.Failed(KernelObject.Setting, GatewayProblems.ForwardingOff.Raise("net.ipv4.ip_forward"));
        }

        if (carriesIpv6 && !IsForwardingIpv6(host))
        {
            Problem problem = GatewayProblems.Ipv6ForwardingOff.Raise(GatewayLinks.FullName, "egress of containers");
            result.Failed(KernelObject.Setting, problem);
        }
    }

    /// <summary>
    /// Whether IP forwarding is enabled. Enabling it is left to Docker, which sets the FORWARD policy to DROP only if it enables forwarding itself; doing it
    /// first would cost the host that protection. Our containers run under dockerd, so it is on unless the operator configured Docker otherwise.
    /// </summary>
    /// <param name="link">An interface, or "all" for net.ipv4.ip_forward. One that does not exist counts as forwarding.</param>
    public static bool IsForwarding(NetworkNamespace host, string link) =>
        Sysctl.Read(host, $"ipv4/conf/{link}/forwarding") != "0";

    /// <summary>False if the kernel was booted without IPv6, or the operator has switched it off.</summary>
    public static bool HasIpv6(NetworkNamespace host) => Sysctl.Read(host, Ipv6Off) == "0";

    public static bool HasIpv6Uplink(RoutingNetlink host) =>
        RouteView.InterfaceTo(host, HostNetwork.Anywhere(AddressFamily.InterNetworkV6)).Length > 0;

    /// <summary>Whether IPv6 forwarding is enabled. A forwarding host ignores router advertisements unless accept_ra is 2.</summary>
    public static bool IsForwardingIpv6(NetworkNamespace host) =>
        Sysctl.Read(host, Ipv6Forwarding) is not (null or "0");

    public static bool CanEnableIpv6Forwarding(RoutingNetlink host) =>
        !IsForwardingIpv6(host.Namespace) && HasIpv6Uplink(host) && !WouldLoseAdvertisedRoutes(host);

    /// <summary>A network manager that reads router advertisements itself sets accept_ra to 0.</summary>
    private static bool WouldLoseAdvertisedRoutes(RoutingNetlink host)
    {
        IEnumerable<string> links =
            from route in host.Routes.List()
            where route.IsAdvertised
            join link in host.Links.List() on route.LinkIndex equals link.Index
            select link.Name;
        return links.Any(link => Sysctl.Read(host.Namespace, $"ipv6/conf/{link}/accept_ra") == "1");
    }
}
