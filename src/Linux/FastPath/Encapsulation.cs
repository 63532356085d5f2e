using MeshNet.Linux.Bpf;
using static MeshNet.Linux.Bpf.BpfOperation;
using static MeshNet.Linux.Bpf.BpfRegister;
using static MeshNet.Linux.Bpf.BpfSize;
using static MeshNet.Linux.Bpf.BpfTest;
using static MeshNet.Linux.FastPath.FlowCacheCode;
using static MeshNet.Linux.FastPath.FrameCode;
using static MeshNet.Linux.Interop.BpfConstants;

namespace MeshNet.Linux.FastPath;

/// <summary>The parts of <see cref="FastPathProgram"/> for an overlay with a <see cref="FlowCache"/>. Each preserves R6 and R7, and may jump to "drop".</summary>
/// <param name="cache">The descriptor of the flow cache map.</param>
internal sealed class Encapsulation(BpfAssembler code, FlowCacheLink link, int cache)
{
    /// <summary>A flow gets one of 2^14 source ports, the entropy that RFC 8086 asks of a UDP tunnel.</summary>
    public const int FlowBits = 14;

    /// <summary>The number of hashes per source port: 2^32 divided by the size of the port range, rounded up.</summary>
    public const int HashesPerPort = (int)((1L << 32) / (SourcePortMax - SourcePortMin)) + 1;

    private const short NewEntry = Peer - FlowCacheEntry.Bytes;
    private const short TcpLength = NewEntry - 1;

    /// <summary>net.ipv4.ip_local_port_range of a new namespace, from which the VXLAN device takes its source ports.</summary>
    private const int SourcePortMin = 32768;
    private const int SourcePortMax = 60999;

    private int Vni => FlowCacheKey.VniOf(link.Vni);

    /// <summary>Accepts from the flow cache's veth only packets marked by <see cref="DecapsulationProgram"/>: a normal send clears the mark.</summary>
    public void AcceptDecapsulated()
    {
        Expect(code, Bits32, R1, LinkIndex, link.Port, "admitted");
        code.Load(Bits32, R0, R1, PacketMark);
        code.JumpIf32(R0, IsOther, Vni, "drop");
        code.Set(R0, 0);
        code.Store(Bits32, R1, PacketMark, R0);
        code.Mark("admitted");
    }

    /// <summary>The veth is not a bridge port, so packets that need the bridge are redirected to the VXLAN device's ingress.</summary>
    public void HandToBridge(int vxlan)
    {
        Expect(code, Bits32, R6, LinkIndex, link.Port, "at the bridge");
        code.Set(R0, HandedOver);
        code.Store(Bits32, R6, TrafficControlIndex, R0);
        code.Set(R1, vxlan);
        Redirect(code, BpfFunction.Redirect, BPF_F_INGRESS);
        code.Mark("at the bridge");
    }

    /// <summary>
    /// A packet from the VXLAN device has passed the host's firewall. The first creates the cache entry, so a stranger cannot fill the map. One with a tag of
    /// <see cref="DecapsulationProgram"/> renews the entry for its sender.
    /// </summary>
    public void NoteArrival(int vxlan)
    {
        Expect(code, Bits32, R6, LinkIndex, vxlan, "noted");
        code.Store(Bits32, R10, Vxlan + 4, Vni);
        FindCacheEntry(code, cache, SourceMac, "first arrival");
        code.Load(Bits32, R9, R6, PacketPriority);
        code.JumpIf(R9, IsEqual, 0, "noted");
        code.Set(R0, 0);
        code.Store(Bits32, R6, PacketPriority, R0);
        CheckCacheEntry(code, "try", FlowCacheEntry.LinkReceivesUntil);
        code.Jump("tried");
        code.Mark("try");
        TryLink(FlowCacheEntry.LinkReceivesUntil, "noted");
        code.Mark("tried");
        code.Store(Bits32, R8, FlowCacheEntry.HostEnd, link.HostEnd);
        code.Store(Bits32, R8, FlowCacheEntry.PassedTag, R9);
        RenewCacheEntry(code, FlowCacheEntry.ReceivesUntil);
        code.Jump("noted");
        code.Mark("first arrival");
        AddCacheEntry();
        code.Mark("noted");
    }

    /// <summary>
    /// Gives a frame for another host a flow hash from which every kernel derives the same source port. Old kernels scale the hash by
    /// max - min and new ones by max - min + 1 (udp_flow_src_port in net/udp.h). They agree on the lowest hashes of each port, so the hash is
    /// rounded to one of those. A flow then keeps its ECMP path and its receive queue, whether the VXLAN device or this program encapsulates it.
    /// </summary>
    public void RoundHash(int vxlan)
    {
        code.JumpIf(R7, IsOther, vxlan, "rounded");
        code.Copy(R1, R6);
        code.Call(BpfFunction.Hash);
        code.Keep32(R0);
        code.Compute(R0, ShiftRight, 32 - FlowBits);
        code.Compute(R0, Multiply, HashesPerPort);
        // To the kernel, a hash of 0 means none.
        code.Compute(R0, Add, 1);
        MixHash();
        code.Copy(R1, R6);
        code.Copy(R2, R0);
        code.Call(BpfFunction.SetHash);
        code.Mark("rounded");
    }

    /// <summary>Encapsulates and sends a frame if a valid cache entry allows it, and otherwise falls through. R9: its IP protocol.</summary>
    public void Send()
    {
        LoadBytes(code, 0, Inner, InnerBytes, "device");
        code.Store(Bits32, R10, Vxlan, VxlanFlags);
        code.Store(Bits32, R10, Vxlan + 4, Vni);
        Measure();
        FindCacheEntry(code, cache, Inner, "unknown");
        CheckCacheEntry(code, "probe", FlowCacheEntry.SendsUntil);
        code.Load(Bits32, R0, R8, FlowCacheEntry.FrameBytesMax);
        code.JumpIf(R9, IsAbove, R0, "probe");
        Wrap();
        code.Mark("unknown");
        AddCacheEntry();
        FindCacheEntry(code, cache, Inner, "device");
        code.Mark("probe");
        CheckCacheEntry(code, "try", FlowCacheEntry.LinkSendsUntil);
        code.Jump("tried");
        code.Mark("try");
        code.Store(Bits64, R8, FlowCacheEntry.ProbePacket, 0);
        TryLink(FlowCacheEntry.LinkSendsUntil, "device");
        code.Mark("tried");
        ProbePacket();
        code.Mark("device");
    }

    /// <summary>Leaves in R9 the frame's size, or the size of one segment for a GSO packet.</summary>
    private void Measure()
    {
        code.Copy(R0, R9);
        code.Load(Bits32, R9, R6, Length);
        code.JumpIf(R9, IsAbove, ushort.MaxValue - OuterBytes, "device");
        code.Load(Bits32, R8, R6, SegmentBytes);
        code.JumpIf(R8, IsEqual, 0, "measured");
        code.JumpIf(R0, IsOther, Tcp, "device");
        code.Set(R9, EthernetBytes + IPv6Bytes);
        Expect(code, Bits16, R10, InnerIP - 2, IPv4, "TCP");
        Expect(code, Bits8, R10, InnerIP, 0x45, "device");
        code.Set(R9, EthernetBytes + IPv4Bytes);
        code.Mark("TCP");
        code.Copy(R2, R9);
        code.Compute(R2, Add, 12);
        LoadBytes(code, null, TcpLength, 1, "device");
        code.Load(Bits8, R0, R10, TcpLength);
        code.Compute(R0, ShiftRight, 4);
        code.Compute(R0, ShiftLeft, 2);
        code.Compute(R9, Add, R0);
        code.Compute(R9, Add, R8);
        code.Mark("measured");
    }

    private void Wrap()
    {
        CopyBytes(code, Bits64, (R10, Outer - 2), (R8, FlowCacheEntry.Ethernet - 2), FlowCacheEntry.HeadersBytes);
        LoadInnerEcn(code);
        code.JumpIf(R0, IsEqual, EcnBits, "device");
        code.Load(Bits8, R1, R10, OuterIP + 1);
        code.Compute(R1, And, ~EcnBits);
        code.Compute(R1, Or, R0);
        code.Store(Bits8, R10, OuterIP + 1, R1);
        ChooseSourcePort();

        code.Set(R4, EthernetBytes);
        code.Compute(R4, ShiftLeft, BPF_ADJ_ROOM_ENCAP_L2_SHIFT);
        code.Compute(R4, Or, BPF_F_ADJ_ROOM_FIXED_GSO | BPF_F_ADJ_ROOM_NO_CSUM_RESET
            | BPF_F_ADJ_ROOM_ENCAP_L3_IPV4 | BPF_F_ADJ_ROOM_ENCAP_L4_UDP | BPF_F_ADJ_ROOM_ENCAP_L2_ETH);
        AdjustRoom(code, OuterBytes);
        code.JumpIf(R0, IsOther, 0, "device");

        LoadLengthFrom(code, OuterIP);
        code.Store(Bits16, R10, OuterIP + 2, R0);
        LoadLengthFrom(code, OuterUdp);
        code.Store(Bits16, R10, OuterUdp + 4, R0);
        code.Store(Bits16, R10, OuterUdp + 6, 0);
        // A random IP ID, since a router may fragment the packet.
        code.Call(BpfFunction.Random);
        code.Store(Bits16, R10, OuterIP + 4, R0);
        code.Store(Bits16, R10, OuterIP + 10, 0);
        SumOuterIP(code);
        code.Store(Bits16, R10, OuterIP + 10, R0);
        StoreBytes(code, Outer, OuterBytes + EthernetBytes, "drop");
        code.Set(R0, FirewallMark.Encapsulated);
        code.Store(Bits32, R6, PacketMark, R0);
        code.Set(R1, link.Port);
        Redirect(code, BpfFunction.RedirectPeer);
    }

    /// <summary>Mixes the hash in R0 as the kernel does before scaling it to a port. The operation is its own inverse.</summary>
    private void MixHash()
    {
        code.Copy(R1, R0);
        code.Compute(R1, ShiftLeft, 16);
        code.Compute(R0, Xor, R1);
        code.Keep32(R0);
    }

    /// <summary>The port that the VXLAN device derives from the hash of <see cref="RoundHash"/>.</summary>
    private void ChooseSourcePort()
    {
        code.Load(Bits32, R0, R6, PacketHash);
        MixHash();
        code.Compute(R0, Multiply, SourcePortMax - SourcePortMin);
        code.Compute(R0, ShiftRight, 32);
        code.Compute(R0, Add, SourcePortMin);
        code.ToBigEndian16(R0);
        code.Store(Bits16, R10, OuterUdp, R0);
    }

    private void AddCacheEntry()
    {
        for (short word = NewEntry; word < Peer; word += sizeof(ulong))
        {
            code.Store(Bits64, R10, word, 0);
        }

        code.SetMap(R1, cache);
        code.PointAtStack(R2, Peer);
        code.PointAtStack(R3, NewEntry);
        code.Set(R4, BPF_NOEXIST);
        code.Call(BpfFunction.Update);
    }

    /// <summary>Tests the veth with a clone: a redirect to a down or deleted link fails silently, a clone does not. On failure no entry is renewed.</summary>
    private void TryLink(short worksUntil, string otherwise)
    {
        code.Copy(R1, R6);
        code.Set(R2, link.Port);
        code.Set(R3, 0);
        code.Call(BpfFunction.SendCopy);
        code.JumpIf32(R0, IsEqual, 0, "sent");
        LoadPeriod();
        code.Compute(R0, Add, 1);
        code.Store(Bits32, R8, FlowCacheEntry.LinkFailedUntil, R0);
        code.Jump(otherwise);

        // Newer kernels report a clone to a link that is down as sent while another CPU sends to such a link (the
        // qdisc's defer_list in __dev_xmit_skb). So a success counts only after a whole period without a failure.
        code.Mark("sent");
        LoadPeriod();
        code.Load(Bits32, R1, R8, FlowCacheEntry.LinkFailedUntil);
        code.JumpIf(R0, IsAbove, R1, "link works");
        code.Jump(otherwise);
        code.Mark("link works");
        RenewCacheEntry(code, worksUntil);

        void LoadPeriod()
        {
            code.Call(BpfFunction.CoarseTime);
            code.Compute(R0, ShiftRight, FlowCacheEntry.PeriodBits);
        }
    }

    /// <summary>Records which packet <see cref="LearningProgram"/> is to match. The VXLAN device keeps the hash that <see cref="RoundHash"/> set.</summary>
    private void ProbePacket()
    {
        code.Load(Bits32, R0, R6, PacketHash);
        code.Load(Bits32, R1, R6, Length);
        code.Compute(R1, Add, R0);
        code.Keep32(R1);
        code.Compute(R9, ShiftLeft, 32);
        code.Compute(R9, Or, R1);
        code.Store(Bits64, R8, FlowCacheEntry.ProbePacket, R9);
    }
}
