using MeshNet.Linux.Links;
using MeshNet.Linux.Names;

namespace MeshNet.Linux.Ingress;

/// <summary>What the ingress rules need to know about the host's bridges.</summary>
/// <param name="Uplinks">The names of those that lead to other machines, such as br0.</param>
/// <param name="StandIn">
/// An IPv4 address in the containers' subnet that no container has. The operator's rules see it as the destination of
/// a connection whose container has no address on this host.
/// </param>
public sealed record HostBridges(ValueArray<string> Uplinks, IPAddress StandIn)
{
    /// <summary>With docker0's usual subnet.</summary>
    public static readonly HostBridges None = new([], IPAddress.Parse("172.17.0.0"));

    private static readonly string[] s_gateways = [EngineGateway.NetworkName, GatewayLinks.Bridge, "docker0"];

    /// <exception cref="IOException">The kernel refused.</exception>
    public static HostBridges Read(RoutingNetlink host)
    {
        Link[] bridges = [.. host.Links.ListOfKind("bridge")];
        IEnumerable<string> uplinks =
            from bridge in bridges
            where bridge.Group != OverlayNames.LinkGroup && !host.Links.ListPorts(bridge.Index).All(IsOfContainer)
            select bridge.Name;
        IEnumerable<IPAddress> subnets =
            from name in s_gateways
            join bridge in bridges on name equals bridge.Name
            from own in host.Addresses.ListOf(bridge.Index)
            where own.Address.AddressFamily == AddressFamily.InterNetwork
            select new SubnetAddress(own.Address, own.PrefixLength).Subnet.BaseAddress;
        return new([.. uplinks], subnets.FirstOrDefault(None.StandIn));
    }

    /// <summary>On a host that is itself a container, the uplink is a veth too, but has a name such as eth0.</summary>
    private static bool IsOfContainer(Link port) =>
        port.Group == OverlayNames.LinkGroup || port.Name.StartsWith("veth", StringComparison.Ordinal);
}
