using MeshNet.Actors.GatewayBridge;
using MeshNet.Linux.Containers;
using MeshNet.Linux.Egress;
using MeshNet.Linux.Firewall;
using MeshNet.Linux.GatewayBridge;
using MeshNet.Linux.RtNetlink;
using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Egress;

namespace MeshNet.Features.GatewayBridge;

internal sealed class ContainerRouter(GatewayHost host) : IContainerRouter
{
    public ImmutableArray<IPAddress> Route(
        LocalContainer local, ImmutableArray<IPAddress> gateways, ImmutableArray<IPAddress> former)
    {
        using ContainerSide container = ContainerSide.Open(local.ProcessId!.Value);
        using RoutingNetlink outside = RoutingNetlink.Open(host.Namespace);
        SandboxLinks links = EgressLinks.Read(outside, container.Namespace);
        ForeignGateway gateway = links switch
        {
            { HasUnfilterableGateway: true } => ForeignGateway.Lan,
            { HasForeignGateway: true } => ForeignGateway.Bridge,
            _ => ForeignGateway.None,
        };
        ContainerMulticast.Ensure(container.Netlink, local.Networks, gateway);
        SourceRoutes.Ensure(container.Netlink, gateways.IsEmpty ? [] : WithOwnGateway(container, gateways));
        if (links.GatewayAddresses.IsEmpty && !former.IsEmpty)
        {
            FormerAddresses.Keep(host, container, local.Endpoints, former);
        }

        return [.. former.Union(links.GatewayAddresses.Where(IsIpv4))];

        static bool IsIpv4(IPAddress address) => address.AddressFamily == AddressFamily.InterNetwork;
    }

    /// <summary>Docker does not know the route to MeshNet's gateway bridge.</summary>
    /// <returns>None if each address family has only one gateway.</returns>
    private static IPAddress[] WithOwnGateway(ContainerSide container, ImmutableArray<IPAddress> gateways)
    {
        IEnumerable<IPAddress?> routed =
            from route in container.Netlink.Routes.List()
            where route is { IsDefault: true, Metric: ContainerSide.RouteMetric }
            select route.Gateway;
        IPAddress[] all = [.. gateways.Union(routed.OfType<IPAddress>())];
        return all.DistinctBy(gateway => gateway.AddressFamily).Count() == all.Length ? [] : all;
    }
}
