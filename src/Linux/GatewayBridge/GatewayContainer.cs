using MeshNet.Linux.Containers;
using MeshNet.Linux.Links;
using MeshNet.Linux.Overlay;
using MeshNet.Linux.Plans;
using MeshNet.Linux.Routes;

namespace MeshNet.Linux.GatewayBridge;

/// <summary>Connects one container to the gateway bridge: adds its veth, address and default route if they are missing.</summary>
public static class GatewayContainer
{
    /// <summary>Docker adds a bridge's default route with metric 0, and fails the container's start if such a route exists.</summary>
    internal const uint DefaultRouteMetric = 100;

    /// <param name="port">Our end of its veth, if there is one.</param>
    public static void Ensure(
        GatewayDevices devices, ContainerSide container, GatewayPlan plan, GatewayLease lease, int bridge, Link? port, KernelResult result)
    {
        MacAddress mac = GatewayDevices.MacOf(lease.Address);
        (Link inside, bool isNew) = devices.EnsureVeth(
            lease, bridge, port, container.Netlink, () => container.InterfaceFor(mac, lease.FirstInterface), result);
        EnsureAddress(container, plan, lease, inside, result);
        if (plan.HasIpv6(lease))
        {
            EnsureIpv6(devices, plan, lease, inside.Name, isNew, result);
        }
    }

    /// <param name="isNew">The container may still be starting, so Docker may yet disable IPv6 in it.</param>
    private static void EnsureIpv6(GatewayDevices devices, GatewayPlan plan, GatewayLease lease, string interfaceName, bool isNew, KernelResult result)
    {
        if (isNew)
        {
            _ = Ipv6Enabler.Run(
                lease.ProcessId,
                () => ContainerIpv6.Ensure(lease.ProcessId, plan, lease, interfaceName),
                reason => devices.Warn(DriverProblems.Ipv6Lost.Raise(ShortId(lease), (container: $"container {ShortId(lease)}", what: "IPv6 egress", reason))));
        }
        else if (ContainerIpv6.Ensure(lease.ProcessId, plan, lease, interfaceName))
        {
            result.Edited($"configured IPv6 egress on {interfaceName}");
        }
    }

    private static string ShortId(GatewayLease lease) => lease.ContainerId[..Math.Min(12, lease.ContainerId.Length)];

    private static void EnsureAddress(ContainerSide container, GatewayPlan plan, GatewayLease lease, Link inside, KernelResult result)
    {
        Route outside = new(new(IPAddress.Any, 0))
        {
            Gateway = Ipv4.ToAddress(plan.Gateway),
            Metric = DefaultRouteMetric,
        };
        bool hasDefault = container.Netlink.Routes.List().Any(route => route.Destination == outside.Destination);
        PlannedLink link = new(inside.Name)
        {
            Addresses = [new(Ipv4.ToAddress(lease.Address), plan.Subnet.PrefixLength)],
            Routes = hasDefault ? [] : [outside],
        };
        PlanDiffer.Apply(container.Netlink, result, new() { Links = [link] });
    }
}

/// <summary>Adds the IPv6 address and default route of a container's egress interface, if they are missing.</summary>
internal static class ContainerIpv6
{
    /// <param name="name">The name of the container's interface on the gateway bridge.</param>
    /// <exception cref="IOException">The container has exited, or a system call failed.</exception>
    public static bool Ensure(int processId, GatewayPlan plan, GatewayLease lease, string name)
    {
        using ContainerSide container = ContainerSide.Open(processId);
        Route outside = new(new(IPAddress.IPv6Any, 0)) { Gateway = plan.Ipv6Gateway };
        bool hasDefault = container.Netlink.Routes.List()
            .Any(route => route.Destination == outside.Destination && route.Metric != OverlayGateway.LastMetric);
        PlannedLink link = new(name)
        {
            Addresses = [new(plan.Ipv6Of(lease), plan.Ipv6!.Value.PrefixLength)],
            Routes = hasDefault ? [] : [outside],
        };
        KernelResult result = new();
        NamespacePlan wanted = new() { Links = [link], Sysctls = InterfaceIpv6.OnWithLoopback(name) };
        PlanDiffer.Apply(container.Netlink, result, wanted);
        return !result.IsUnchanged;
    }
}
