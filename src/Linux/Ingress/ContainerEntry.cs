using MeshNet.Linux.Links;
using MeshNet.Protocol.Ingress;

namespace MeshNet.Linux.Ingress;

/// <summary>Where the ingress connections of one address family enter a container.</summary>
/// <param name="Interface">The container's interface.</param>
/// <param name="Own">The container's address there.</param>
/// <param name="Gateway">The next hop of the container's replies.</param>
/// <param name="Veth">Null if the host reaches the address by its ordinary routes, as on a routed network.</param>
public sealed record ContainerEntry(Link Interface, SubnetAddress Own, IPAddress Gateway, IngressVeth? Veth)
{
    /// <summary>The address to which the host translates the connections.</summary>
    public IPAddress Target { get; init; } = Own.Address;

    /// <summary>How many routers lie between the host and the container: a single-interface network has one.</summary>
    public int Routers { get; init; }

    public TransitAddresses Family => TransitAddresses.For(Own.Address);
}
