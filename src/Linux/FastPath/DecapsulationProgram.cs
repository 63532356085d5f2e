using MeshNet.Linux.Bpf;
using static MeshNet.Linux.Bpf.BpfOperation;
using static MeshNet.Linux.Bpf.BpfRegister;
using static MeshNet.Linux.Bpf.BpfSize;
using static MeshNet.Linux.Bpf.BpfTest;
using static MeshNet.Linux.Interop.BpfConstants;
using static MeshNet.Linux.FastPath.FrameCode;
using static MeshNet.Linux.FastPath.FlowCacheCode;

namespace MeshNet.Linux.FastPath;

/// <summary>
/// On the underlay interface, decapsulates VXLAN packets that match a <see cref="FlowCacheEntry"/> and redirects them to their overlay. On the overlays' veths,
/// redirects the output of <see cref="Encapsulation"/> to that interface and drops the rest.
/// </summary>
internal static class DecapsulationProgram
{
    private const int Flags = BPF_F_ADJ_ROOM_FIXED_GSO | BPF_F_ADJ_ROOM_NO_CSUM_RESET;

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
        CheckCacheEntry(code, "kernel", FlowCacheEntry.SendsUntil, FlowCacheEntry.ReceivesUntil);
        CheckSender(code);
        CheckHeaders(code);
        Unwrap(code);
        code.Mark("leave");
        Expect(code, Bits32, R1, PacketMark, PackedMark, "drop");
        code.Set(R0, 0);
        code.Store(Bits32, R1, PacketMark, R0);
        code.Set(R1, underlay);
        Redirect(code, BpfFunction.Redirect);
        // Expire the entry, so that later packets do not overtake this one.
        code.Mark("device");
        code.Store(Bits64, R8, FlowCacheEntry.ReceivesUntil, 0);
        End(code, "kernel", Continue);
        End(code, "drop", Drop);
        return code.Finish();
    }

    /// <summary>Checks that the outer source MAC and IP addresses mirror those that the kernel sends that container's packets with.</summary>
    private static void CheckSender(BpfAssembler code)
    {
        ReadOnlySpan<(BpfSize, short, short)> fields =
        [
            (Bits16, Outer + 6, FlowCacheEntry.Ethernet),
            (Bits16, Outer + 8, FlowCacheEntry.Ethernet + 2),
            (Bits16, Outer + 10, FlowCacheEntry.Ethernet + 4),
            (Bits32, OuterIP + 12, FlowCacheEntry.IP + 16),
            (Bits32, OuterIP + 16, FlowCacheEntry.IP + 12),
        ];
        foreach ((BpfSize size, short arrived, short sent) in fields)
        {
            code.Load(size, R0, R10, arrived);
            code.Load(size, R1, R8, sent);
            code.JumpIf(R0, IsOther, R1, "kernel");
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
