using MeshNet.Linux.Containers;
using MeshNet.Linux.Links;
using MeshNet.Linux.Overlay;
using MeshNet.Linux.Plans;
using MeshNet.Linux.Routes;

namespace MeshNet.Linux.GatewayBridge;

/// <summary>Connects one container to the gateway bridge: gives it a veth, addresses and default routes.</summary>
public static class GatewayContainer
{
    /// <param name="port">Our end of its veth, if there is one.</param>
    public static void Ensure(
        GatewayDevices devices, GatewayPlan plan, GatewayLease lease, InterfaceLease kind, int bridge, Link? port,
        KernelResult result)
    {
        using ContainerSide container = ContainerSide.Open(kind.ProcessId);
        MacAddress mac = GatewayDevices.MacOf(lease.Address);
        Link inside = devices.EnsureVeth(
            lease, bridge, port, container.Netlink, () => container.InterfaceFor(mac, kind.FirstInterface), result);
        GivenGateways given = devices.GivenTo(lease.Endpoint, kind);
        given.Once(Ipv4.ToAddress(plan.Gateway), () => EnsureAddress(container, plan, lease, inside, result));
        if (plan.HasIpv6(lease))
        {
            given.Once(plan.Ipv6Gateway!, () => EnsureIpv6(devices, plan, lease, kind.ProcessId, inside.Name));
        }
    }

    /// <returns>False while another network has the default route.</returns>
    private static bool EnsureIpv6(
        GatewayDevices devices, GatewayPlan plan, GatewayLease lease, int processId, string link)
    {
        using ContainerSide container = ContainerSide.Open(processId);
        if (container.Netlink.Addresses.List().Any(own => own.Address.Equals(plan.Ipv6Of(lease))))
        {
            return ContainerIpv6.Ensure(processId, plan, lease, link);
        }

        bool isDone = false;
        string id = ShortId(lease);
        Ipv6Enabler.Configure(
            processId,
            link,
            hasIpv6 => isDone = !hasIpv6 || ContainerIpv6.Ensure(processId, plan, lease, link),
            reason => devices.Warn(DriverProblems.Ipv6Lost.Raise(id, ($"container {id}", "IPv6 egress", reason))));
        return isDone;
    }

    private static string ShortId(GatewayLease lease) => lease.ContainerId[..Math.Min(12, lease.ContainerId.Length)];

    /// <returns>False while another network has the default route.</returns>
    private static bool EnsureAddress(ContainerSide container, GatewayPlan plan, GatewayLease lease, Link inside, KernelResult result)
    {
        Route outside = new(new(IPAddress.Any, 0))
        {
            Gateway = Ipv4.ToAddress(plan.Gateway),
            Metric = ContainerSide.RouteMetric,
        };
        Route[] defaults = [.. container.Netlink.Routes.List().Where(one => one.Destination == outside.Destination)];
        PlannedLink link = new(inside.Name)
        {
            Addresses = [new(Ipv4.ToAddress(lease.Address), plan.Subnet.PrefixLength)],
            Routes = defaults.Length > 0 ? [] : [outside],
        };
        PlanDiffer.Apply(container.Netlink, result, new() { Links = [link] });
        return IsSettled(container, defaults, outside);
    }

    /// <summary>Docker removes its default route at a disconnect. One over a tunnel is the container's.</summary>
    internal static bool IsSettled(ContainerSide container, Route[] defaults, Route ours) =>
        defaults.Any(route => ours.Gateway!.Equals(route.Gateway))
        || defaults.All(one => one.LinkIndex is not { } link || container.Netlink.Links.Find(link)?.PeerIndex is null);
}

/// <summary>Adds the IPv6 address and default route of a container's egress interface, if they are missing.</summary>
internal static class ContainerIpv6
{
    /// <param name="name">The name of the container's interface on the gateway bridge.</param>
    /// <exception cref="IOException">The container has exited, or a system call failed.</exception>
    /// <returns>False while another network has the default route.</returns>
    public static bool Ensure(int processId, GatewayPlan plan, GatewayLease lease, string name)
    {
        using ContainerSide container = ContainerSide.Open(processId);
        Route outside = new(new(IPAddress.IPv6Any, 0)) { Gateway = plan.Ipv6Gateway };
        Route[] defaults =
        [
            .. container.Netlink.Routes.List()
                .Where(route => route.Destination == outside.Destination && route.Metric != OverlayGateway.LastMetric),
        ];
        PlannedLink link = new(name)
        {
            Addresses = [new(plan.Ipv6Of(lease), plan.Ipv6!.Value.PrefixLength)],
            Routes = defaults.Length > 0 ? [] : [outside],
        };
        NamespacePlan wanted = new() { Links = [link], Sysctls = InterfaceIpv6.OnWithLoopback(name) };
        PlanDiffer.Apply(container.Netlink, new(), wanted);
        return GatewayContainer.IsSettled(container, defaults, outside);
    }
}
