namespace MeshNet.Messages;

/// <summary>The desired kernel state for this host's WireGuard clients.</summary>
/// <param name="Denied">The addresses in their networks that are no container's: gateways, hosts and clients. Sorted.</param>
public sealed record ClientsPlan(ValueArray<PlannedClient> Clients, ValueArray<IPAddress> Denied)
{
    /// <summary>IPv6's minimum. With WireGuard's overhead it fits mobile networks, PPPoE and most other tunnels.</summary>
    public const int Mtu = 1280;
}

/// <param name="Links">Its endpoints whose veth exists.</param>
/// <param name="Resolver">Numbers its DNS server, which the clients with the same networks share.</param>
public sealed record PlannedClient(ClientRecord Record, ValueArray<ClientLink> Links, byte Resolver)
{
    /// <summary>The client's addresses in removed networks, unless something else has them now.</summary>
    public ValueArray<FormerAddress> Former { get; init; } = [];

    /// <summary>What the record's <see cref="ClientRecord.Destinations"/> mean now.</summary>
    public ValueArray<ClientDestination> Destinations { get; init; } = [];

    /// <summary>The addresses that the device may send from.</summary>
    public IEnumerable<IPAddress> Addresses =>
        Links.SelectMany(link => link.Addresses).Concat(Former.Select(former => former.Address));
}

/// <param name="Ports">Null for all traffic.</param>
public sealed record ClientDestination(IPAddress Address, PortRange? Ports);

/// <summary>A client's endpoint on one network.</summary>
/// <param name="Index">Of the veth's end in the clients' namespace, so that configuring a veth that was made anew counts as a change and not as drift.</param>
public sealed record ClientLink(NetworkRecord Network, EndpointId Endpoint, uint Address, int Index)
{
    public string Name => OverlayLinks.NameOf(Endpoint, OverlayLinks.ClientPrefix);

    public IEnumerable<IPAddress> Addresses => Network.AddressesOf(Address);
}
