using MeshNet.Linux.Bpf;
using static MeshNet.Linux.Bpf.BpfOperation;
using static MeshNet.Linux.Bpf.BpfRegister;
using static MeshNet.Linux.Bpf.BpfSize;
using static MeshNet.Linux.Bpf.BpfTest;
using static MeshNet.Linux.FastPath.FlowCacheCode;
using static MeshNet.Linux.FastPath.FrameCode;
using static MeshNet.Linux.Interop.BpfConstants;

namespace MeshNet.Linux.FastPath;

/// <summary>
/// On the underlay interface, decapsulates VXLAN packets that match a <see cref="FlowCacheEntry"/> and redirects them to their overlay. On the overlays' veths,
/// redirects the output of <see cref="Encapsulation"/> to that interface and drops the rest.
/// </summary>
/// <remarks>
/// A packet without a valid entry goes to the kernel with its sender's tag as its priority, which survives the VXLAN device where a mark does not. If it
/// reaches the overlay, <see cref="Encapsulation.NoteArrival"/> renews the entry for that tag.
/// </remarks>
internal static class DecapsulationProgram
{
    private const int Flags = BPF_F_ADJ_ROOM_FIXED_GSO | BPF_F_ADJ_ROOM_NO_CSUM_RESET;

    /// <summary>The size of struct bpf_xfrm_state, and its stack offset.</summary>
    private const int IPsecStateBytes = 28;
    private const short IPsecState = Peer - IPsecStateBytes;

    /// <summary>Stack offsets of what identifies a sender, four bytes each: the outer source MAC with the EtherType, and both IP addresses.</summary>
    private static readonly ImmutableArray<short> s_sender = [Outer + 6, Outer + 10, OuterIP + 12, OuterIP + 16];

    /// <param name="port">The VXLAN UDP port.</param>
    /// <param name="underlay">The index of the host's interface.</param>
    /// <param name="cache">The descriptor of the flow cache map.</param>
    public static ulong[] Write(ushort port, int underlay, int cache)
    {
        BpfAssembler code = new();
        Expect(code, Bits32, R1, LinkIndex, underlay, "leave");
        LoadVxlan(code, port, "kernel");
        Expect(code, Bits32, R6, PacketType, 0, "kernel");
        FindCacheEntry(code, cache, Inner + 6, "kernel");
        RefuseDecrypted(code);
        CheckSender(code);
        CheckCacheEntry(code, "probe", FlowCacheEntry.ReceivesUntil);
        code.Load(Bits32, R0, R8, FlowCacheEntry.PassedTag);
        code.JumpIf(R0, IsOther, R9, "probe");
        CheckHeaders(code);
        Unwrap(code);
        code.Mark("leave");
        Expect(code, Bits32, R1, PacketMark, FirewallMark.Encapsulated, "drop");
        code.Set(R0, 0);
        code.Store(Bits32, R1, PacketMark, R0);
        code.Set(R1, underlay);
        Redirect(code, BpfFunction.Redirect);
        code.Mark("other sender");
        ReplaceSender(code);
        // Expire the entry, so that later packets do not overtake this one.
        code.Mark("device");
        code.Store(Bits64, R8, FlowCacheEntry.ReceivesUntil, 0);
        code.Mark("probe");
        // A priority that is already set may matter to the firewall.
        Expect(code, Bits32, R6, PacketPriority, 0, "kernel");
        code.Store(Bits32, R6, PacketPriority, R9);
        End(code, "kernel", Continue);
        End(code, "drop", Drop);
        return code.Finish();
    }

    /// <summary>IPsec hands a decrypted packet to the interface again. That it passes says nothing about one in clear with the same headers.</summary>
    private static void RefuseDecrypted(BpfAssembler code)
    {
        code.Copy(R1, R6);
        code.Set(R2, 0);
        code.PointAtStack(R3, IPsecState);
        code.Set(R4, IPsecStateBytes);
        code.Set(R5, 0);
        code.Call(BpfFunction.IPsecState);
        code.JumpIf(R0, IsEqual, 0, "kernel");
    }

    /// <summary>Falls through, with the tag in R9, if the packet is from the entry's sender.</summary>
    private static void CheckSender(BpfAssembler code)
    {
        code.Load(Bits32, R9, R8, FlowCacheEntry.Sender + sizeof(uint));
        ForEachSenderWord(code, word =>
        {
            code.Load(Bits64, R1, R8, word);
            code.JumpIf(R0, IsOther, R1, "other sender");
        });
    }

    /// <summary>Gives an expired entry this packet's sender and a new tag. A valid entry is kept, so that two senders do not displace each other constantly.</summary>
    private static void ReplaceSender(BpfAssembler code)
    {
        CheckCacheEntry(code, "expired", FlowCacheEntry.ReceivesUntil);
        code.Jump("kernel");
        code.Mark("expired");
        code.Call(BpfFunction.Random);
        code.Copy(R9, R0);
        code.Compute(R9, And, unchecked((int)~FieldRange.FlowCacheTag.Mask));
        code.Compute(R9, Or, unchecked((int)FieldRange.FlowCacheTag.Value));
        code.Keep32(R9);
        ForEachSenderWord(code, word => code.Store(Bits64, R8, word, R0));
        code.Jump("probe");
    }

    /// <summary>Leaves in register 0, in turn, each word of <see cref="FlowCacheEntry.Sender"/> for this packet and the tag in register 9.</summary>
    /// <param name="use">Gets the word's offset in the entry.</param>
    private static void ForEachSenderWord(BpfAssembler code, Action<short> use)
    {
        code.Copy(R2, R9);
        code.Compute(R2, ShiftLeft, 32);
        foreach ((int index, short field) in s_sender.Index())
        {
            code.Load(Bits32, R0, R10, field);
            code.Compute(R0, Or, R2);
            use((short)(FlowCacheEntry.Sender + (index * sizeof(ulong))));
        }
    }

    /// <summary>Leaves malformed packets to the kernel, and those whose outer ECN bits must be propagated to the inner header (RFC 6040).</summary>
    private static void CheckHeaders(BpfAssembler code)
    {
        SumOuterIP(code);
        code.JumpIf(R0, IsOther, 0, "device");
        foreach ((short header, int field) in new[] { (OuterIP, 2), (OuterUdp, 4) })
        {
            LoadLengthFrom(code, header);
            code.Load(Bits16, R1, R10, (short)(header + field));
            code.JumpIf(R0, IsOther, R1, "device");
        }

        LoadInnerEcn(code);
        code.Load(Bits8, R1, R10, OuterIP + 1);
        code.Compute(R1, And, EcnBits);
        code.JumpIf(R0, IsOther, R1, "device");
    }

    private static void Unwrap(BpfAssembler code)
    {
        code.Set(R7, Flags);
        code.Load(Bits8, R1, R10, InnerIP + 9);
        code.Load(Bits16, R0, R10, InnerIP - 2);
        code.JumpIf(R0, IsEqual, IPv4, "IP");
        code.JumpIf(R0, IsOther, IPv6, "device");
        code.Set(R7, Flags | BPF_F_ADJ_ROOM_DECAP_L3_IPV6);
        code.Load(Bits8, R1, R10, InnerIP + 6);
        code.Mark("IP");
        code.Load(Bits32, R0, R6, SegmentBytes);
        code.JumpIf(R0, IsEqual, 0, "shrink");
        code.JumpIf(R1, IsOther, Tcp, "device");
        // A GSO packet would keep its tunnel flag and mislead the NIC that a container forwards it to.
        // A kernel without this flag rejects the call, which leaves the packet to the VXLAN device.
        code.Compute(R7, Or, BPF_F_ADJ_ROOM_DECAP_L4_UDP);
        code.Mark("shrink");
        code.Copy(R4, R7);
        AdjustRoom(code, -OuterBytes);
        code.JumpIf(R0, IsOther, 0, "device");
        StoreBytes(code, Inner, EthernetBytes, "drop");

        // One of the checksums that the NIC verified was the outer packet's.
        code.Copy(R1, R6);
        code.Set(R2, BPF_CSUM_LEVEL_DEC);
        code.Call(BpfFunction.ChecksumLevel);
        CopyBytes(code, Bits32, (R6, PacketMark), (R10, Vxlan + 4), 4);
        code.Load(Bits32, R1, R8, FlowCacheEntry.HostEnd);
        Redirect(code, BpfFunction.RedirectPeer);
    }
}
