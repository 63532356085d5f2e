using MeshNet.Linux.Links;

namespace MeshNet.Linux.FastPath;

/// <summary>How <see cref="NatCode"/> translates the frames that arrive on one link. All is in wire order.</summary>
/// <param name="TargetLink">The link to the host; 0 for the container that has the new destination MAC.</param>
/// <param name="FrameBytesMax">What the next link takes.</param>
/// <param name="Own">The container's address as a frame arrives with it.</param>
/// <param name="Translated">The same as the frame leaves with it.</param>
/// <param name="Host">The host's address on the gateway bridge. Its flows need a second translation.</param>
/// <param name="Subnet">The network's, into which the gateway routes nothing.</param>
/// <param name="Arriving">The MACs that a frame must have. The host may send from any, as ingress does.</param>
/// <param name="Leaving">The MACs that it gets.</param>
[StructLayout(LayoutKind.Sequential)]
internal readonly record struct NatEntry(
    int TargetLink,
    int FrameBytesMax,
    uint Own,
    uint Translated,
    uint Host,
    uint Subnet,
    uint Mask,
    FrameMacs Arriving,
    FrameMacs Leaving)
{
    public const short TargetLinkOffset = 0;
    public const short FrameBytesMaxOffset = 4;
    public const short OwnOffset = 8;
    public const short TranslatedOffset = 12;
    public const short HostOffset = 16;
    public const short SubnetOffset = 20;
    public const short MaskOffset = 24;
    public const short ArrivingOffset = 28;
    public const short LeavingOffset = 40;

    /// <summary>The entries for both directions, by the link on which frames arrive.</summary>
    /// <param name="inside">The container and its gateway, on the container's port of the overlay's bridge.</param>
    /// <param name="outside">The lease and the host, on the link to the gateway bridge.</param>
    public static KeyValuePair<int, NatEntry>[] Between(NatSide inside, NatSide outside, IPNetwork subnet)
    {
        uint mask = InWireOrder(Ipv4.ToAddress(~(uint.MaxValue >> subnet.PrefixLength)));
        NatEntry outbound = new(
            outside.Link.Index,
            outside.Link.Mtu + FrameCode.EthernetBytes,
            InWireOrder(inside.Own),
            InWireOrder(outside.Own),
            InWireOrder(outside.Gateway),
            InWireOrder(subnet.BaseAddress),
            mask,
            inside.ToGateway,
            outside.ToGateway);
        NatEntry inbound = outbound with
        {
            TargetLink = 0,
            FrameBytesMax = inside.Link.Mtu + FrameCode.EthernetBytes,
            Own = outbound.Translated,
            Translated = outbound.Own,
            Arriving = outside.ToGateway.Reversed,
            Leaving = inside.ToGateway.Reversed,
        };
        return [new(inside.Link.Index, outbound), new(outside.Link.Index, inbound)];
    }

    private static uint InWireOrder(IPAddress address) => MemoryMarshal.Read<uint>(address.GetAddressBytes());
}

/// <summary>A container and its gateway, as they appear on one link of an overlay's namespace.</summary>
internal sealed record NatSide(Link Link, IPAddress Own, MacAddress OwnMac, IPAddress Gateway, MacAddress GatewayMac)
{
    public FrameMacs ToGateway => new(FrameMac.Of(GatewayMac), FrameMac.Of(OwnMac));
}

/// <summary>The beginning of an Ethernet header.</summary>
internal readonly record struct FrameMacs(FrameMac Destination, FrameMac Source)
{
    public const int Bytes = 2 * MacAddress.Length;

    public FrameMacs Reversed => new(Source, Destination);
}
