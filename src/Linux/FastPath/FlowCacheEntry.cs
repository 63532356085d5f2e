namespace MeshNet.Linux.FastPath;

/// <summary>A remote container: the key of the map that the programs of the <see cref="FlowCache"/> share.</summary>
/// <param name="Vni">The second half of the VXLAN header, in wire order.</param>
[StructLayout(LayoutKind.Sequential, Pack = sizeof(ushort))]
internal readonly record struct FlowCacheKey(int Vni, FrameMac Mac)
{
    public static int VniOf(uint vni) => IPAddress.HostToNetworkOrder((int)(vni << 8));
}

/// <summary>How the kernel last handled packets to and from a <see cref="FlowCacheKey"/>. Only the eBPF programs write it, at these offsets.</summary>
[StructLayout(LayoutKind.Sequential, Size = Bytes)]
internal readonly struct FlowCacheEntry
{
    /// <summary>
    /// An entry's lifetime, and so the longest that a new route, FDB entry or firewall rule can be ignored. Two ticks of the slowest kernel clock (HZ=100).
    /// </summary>
    public const int Nanoseconds = 20_000_000;

    /// <summary>Deadlines in CLOCK_MONOTONIC_COARSE, 64 bits each.</summary>
    public const short SendsUntil = 0;
    public const short ReceivesUntil = 8;

    /// <summary>The last packet left to the VXLAN device: its size in the upper 32 bits, its hash plus its length in the lower.</summary>
    public const short ProbePacket = 16;

    /// <summary>32 bits: the size of the largest frame that the kernel has sent unfragmented.</summary>
    public const short FrameBytesMax = 24;

    /// <summary>32 bits: the index of the overlay's veth in the host's namespace.</summary>
    public const short HostEnd = 28;

    /// <summary>The outer Ethernet and IP headers and the UDP ports, as the kernel wrote them. Two bytes of padding align the IP header.</summary>
    public const short Ethernet = 34;
    public const short IP = Ethernet + FrameCode.EthernetBytes;
    public const int HeadersBytes = 40;

    /// <summary>Two more deadlines: until then the veth to the host's namespace is assumed to work. Each direction tests it itself.</summary>
    public const short LinkSendsUntil = 72;
    public const short LinkReceivesUntil = 80;

    /// <summary>
    /// Four words with the outer source MAC and IP addresses of an arriving packet in their lower halves, and a random tag in each upper half. A word is
    /// written atomically, so a mix of two senders, written by two CPUs at once, has different tags and matches no packet.
    /// </summary>
    public const short Sender = 88;

    /// <summary>32 bits: the tag of the last packet that came out of the VXLAN device. <see cref="ReceivesUntil"/> holds for that sender only.</summary>
    public const short PassedTag = 120;

    /// <summary>32 bits: the number of the last period in which a veth that has failed its test is avoided.</summary>
    public const short LinkFailedUntil = 124;

    /// <summary>A period has 2^26 ns, or 67 ms, so that its number fits the entry's last 32 bits.</summary>
    public const int PeriodBits = 26;

    public const int Bytes = 128;

    /// <summary>Probe packets were sent when the veth was last tested, and none has left the host as plain VXLAN since.</summary>
    public bool IsRefused => TimeAt(SendsUntil) < TimeAt(LinkSendsUntil);

    private long TimeAt(short offset) => MemoryMarshal.Read<long>(MemoryMarshal.AsBytes(new ReadOnlySpan<FlowCacheEntry>(in this))[offset..]);
}
