using MeshNet.Actors.GatewayBridge;
using MeshNet.Linux.Containers;
using MeshNet.Linux.Firewall;
using MeshNet.Linux.GatewayBridge;
using MeshNet.Linux.Ingress;

namespace MeshNet.Features.GatewayBridge;

internal sealed class InterfaceReader(GatewayHost host) : IInterfaceReader
{
    public ImmutableArray<IPEndPoint> Listeners(int processId, string protocol) =>
        ListeningSockets.Of(processId, protocol);

    public bool LacksIpv6Forwarding() =>
        !GatewaySwitches.IsForwardingIpv6(host.Namespace) && GatewaySwitches.HasIpv6Uplink(host.Netlink);

    public bool LacksIpv6Route(int processId)
    {
        using ContainerSide container = ContainerSide.Open(processId);
        return GatewaySwitches.HasIpv6Uplink(host.Netlink) && !GatewaySwitches.HasIpv6Uplink(container.Netlink);
    }
}
