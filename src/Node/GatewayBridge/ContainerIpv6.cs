using MeshNet.Actors.GatewayBridge;
using MeshNet.Linux.Addresses;
using MeshNet.Linux.Overlay;
using MeshNet.Linux.Routes;
using MeshNet.Node.Driver;

namespace MeshNet.Node.GatewayBridge;

/// <summary>Adds the IPv6 address and default route of a container's egress interface, if they are missing.</summary>
internal static class ContainerIpv6
{
    /// <param name="name">The name of the container's interface on the gateway bridge.</param>
    /// <exception cref="IOException">The container has exited, or a system call failed.</exception>
    public static bool Ensure(int processId, GatewayPlan plan, GatewayLease lease, string name)
    {
        using ContainerSide container = ContainerSide.Open(processId);
        int index = container.Netlink.Links.Get(name).Index;
        InterfaceAddress address = new(index, plan.Ipv6Of(lease), plan.Ipv6!.Value.PrefixLength);
        bool isAddressed = container.Netlink.Addresses.List().Contains(address);
        if (!isAddressed)
        {
            InterfaceIpv6.Enable(container.Namespace, name);
            container.Netlink.Addresses.Add(address);
        }

        bool isRouted = container.Netlink.Routes.List().Any(route =>
            route.IsDefault && route.Metric != OverlayGateway.LastMetric && route.Destination.BaseAddress.AddressFamily == AddressFamily.InterNetworkV6);
        if (!isRouted)
        {
            container.Netlink.Routes.Add(new Route(new IPNetwork(IPAddress.IPv6Any, 0)) { Gateway = plan.Ipv6Gateway, LinkIndex = index });
        }

        return !isAddressed || !isRouted;
    }
}
