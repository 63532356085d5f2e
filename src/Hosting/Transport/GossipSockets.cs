namespace MeshNet.Hosting.Transport;

/// <summary>Unless an address is set, gossip listens for both IPv4 and IPv6, so that a host of the other family can join through this one.</summary>
internal static class GossipSockets
{
    /// <returns>A socket that is not bound yet, and the address to bind it to.</returns>
    public static (Socket Socket, IPEndPoint Local) Create(PacketNetworkOptions options, SocketType type, ProtocolType protocol) =>
        Socket.OSSupportsIPv6 && options.IsDualStack
            ? (new Socket(AddressFamily.InterNetworkV6, type, protocol) { DualMode = true }, new(IPAddress.IPv6Any, options.Listen.Port))
            : (new Socket(options.Listen.AddressFamily, type, protocol), options.Listen);

    /// <summary>Such a socket reports an IPv4 sender in IPv6 form, which would equal no member's address.</summary>
    public static IPEndPoint Sender(EndPoint reported) =>
        (IPEndPoint)reported is { Address.IsIPv4MappedToIPv6: true } mapped ? new(mapped.Address.MapToIPv4(), mapped.Port) : (IPEndPoint)reported;
}
