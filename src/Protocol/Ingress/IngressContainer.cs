namespace MeshNet.Protocol.Ingress;

/// <summary>A container of this host that has an ingress link.</summary>
/// <param name="OnLink">The container's IPv4 address on that link.</param>
/// <param name="Addresses">The container's addresses on its networks.</param>
public sealed record IngressContainer(string Id, IPAddress OnLink, ValueArray<IPAddress> Addresses)
{
    /// <summary>A container with NET_ADMIN can add any number of addresses, and each goes into a rule.</summary>
    public const int AddressesMax = 64;
}
