namespace MeshNet.Linux.FastPath;

/// <summary>A source MAC and IP address that a port may use: the key of <see cref="FastPathProgram"/>'s anti-spoofing map.</summary>
/// <param name="LinkIndex">The port.</param>
/// <param name="MacAndType">The eight bytes after a frame's destination: source MAC and EtherType.</param>
/// <param name="High">The first half of the IP address; all of it for IPv4.</param>
/// <param name="Low">The other half.</param>
[StructLayout(LayoutKind.Sequential, Pack = sizeof(uint))]
internal readonly record struct AllowedSource(int LinkIndex, ulong MacAndType, ulong High, ulong Low)
{
    private const int AddressBytes = 16;

    public FrameMac Mac => MemoryMarshal.Read<FrameMac>(BitConverter.GetBytes(MacAndType));

    public static IEnumerable<AllowedSource> Of(OverlayPlan plan, OverlayLink endpoint, int linkIndex) => plan.AddressesOf(endpoint.Address).Select(own =>
    {
        byte[] address = own.Address.GetAddressBytes();
        ReadOnlySpan<byte> whole = [.. address, .. new byte[AddressBytes - address.Length]];
        ReadOnlySpan<byte> head = [.. endpoint.Mac.ToArray(), .. own.IsIpv6 ? [0x86, 0xdd] : new byte[] { 0x08, 0x00 }];
        return new AllowedSource(linkIndex, MemoryMarshal.Read<ulong>(head), MemoryMarshal.Read<ulong>(whole), MemoryMarshal.Read<ulong>(whole[sizeof(ulong)..]));
    });
}

/// <summary>A MAC in wire order, the key of the target map.</summary>
internal readonly record struct FrameMac(ushort First, ushort Second, ushort Third)
{
    public static FrameMac Of(MacAddress mac) => MemoryMarshal.Read<FrameMac>(mac.ToArray());
}
