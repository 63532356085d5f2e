using MeshNet.Actors.GatewayBridge;
using MeshNet.Linux.Containers;
using MeshNet.Linux.Egress;
using MeshNet.Linux.Firewall;
using MeshNet.Linux.GatewayBridge;
using MeshNet.Linux.RtNetlink;

namespace MeshNet.Features.GatewayBridge;

internal sealed class ContainerRouter(GatewayHost host) : IContainerRouter
{
    public void Route(int processId, ImmutableArray<NetworkRecord> networks, ImmutableArray<IPAddress> gateways)
    {
        using ContainerSide container = ContainerSide.Open(processId);
        using RoutingNetlink outside = RoutingNetlink.Open(host.Namespace);
        ForeignGateway gateway = EgressLinks.Read(outside, container.Namespace) switch
        {
            { HasUnfilterableGateway: true } => ForeignGateway.Lan,
            { HasForeignGateway: true } => ForeignGateway.Bridge,
            _ => ForeignGateway.None,
        };
        ContainerMulticast.Ensure(container.Netlink, networks, gateway);
        SourceRoutes.Ensure(container.Netlink, gateways);
    }
}
