namespace MeshNet.Protocol.Ingress;

/// <summary>A container of this host that serves an ingress port.</summary>
/// <param name="Veths">At most one for each address family.</param>
/// <param name="Addresses">The container's addresses on its networks.</param>
public sealed record IngressContainer(string Id, ValueArray<IngressVeth> Veths, ValueArray<IPAddress> Addresses)
{
    /// <summary>A container with NET_ADMIN can add any number of addresses, and each goes into a rule.</summary>
    public const int AddressesMax = 64;

    /// <summary>The container's IPv4 address on its ingress link; null if it has no such link.</summary>
    public IPAddress? OnLink { get; init; }
}

/// <summary>The host's end of the veth by which ingress connections reach a container.</summary>
/// <param name="Address">The address to which the host translates those connections.</param>
/// <param name="Mac">The MAC of the veth's other end.</param>
/// <param name="Gateway">The host's own address in the subnet of <paramref name="Address"/>.</param>
public sealed record IngressVeth(int Index, string Name, IPAddress Address, MacAddress Mac, IPAddress Gateway)
{
    /// <summary>Stands for the container in the host's routes and forward chains.</summary>
    public IPAddress Alias => TransitAddresses.For(Address).ContainerOn(Index);
}
