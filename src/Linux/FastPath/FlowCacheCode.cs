using MeshNet.Linux.Bpf;
using static MeshNet.Linux.Bpf.BpfOperation;
using static MeshNet.Linux.Bpf.BpfRegister;
using static MeshNet.Linux.Bpf.BpfSize;
using static MeshNet.Linux.Bpf.BpfTest;
using static MeshNet.Linux.FastPath.FrameCode;

namespace MeshNet.Linux.FastPath;

/// <summary>What the programs of the <see cref="FlowCache"/> share. They keep the <see cref="FlowCacheEntry"/> in R8.</summary>
internal static class FlowCacheCode
{
    /// <summary>Where on the stack the headers of a VXLAN packet (RFC 7348) are, with the beginning of the frame in it.</summary>
    public const short Outer = -174;
    public const short OuterIP = Outer + EthernetBytes;
    public const short OuterUdp = OuterIP + IPv4Bytes;
    public const short Vxlan = OuterUdp + 8;
    public const short Inner = Vxlan + 8;
    public const short InnerIP = Inner + EthernetBytes;

    public const int OuterBytes = Inner - Outer;

    /// <summary>As far as IPv4's protocol.</summary>
    public const int InnerBytes = EthernetBytes + 10;

    /// <summary>Where a <see cref="FlowCacheKey"/> is put together.</summary>
    public const short Peer = -192;

    /// <summary>The first half of VXLAN's header: there is a VNI, and nothing else.</summary>
    public const int VxlanFlags = 0x08;

    /// <summary>On what has been packed, as far as the host's namespace. A veth takes the mark off all that is sent into it in the usual way.</summary>
    public const int PackedMark = 1;

    /// <summary>The two bits of ECN (RFC 3168). With both set, a router has met congestion.</summary>
    public const int EcnBits = 3;

    /// <summary>Copies the headers of a whole IPv4 packet for the VXLAN port, without options and without UDP's checksum, as our hosts send them.</summary>
    public static void LoadVxlan(BpfAssembler code, ushort port, string otherwise)
    {
        code.Copy(R6, R1);
        Expect(code, Bits32, R6, VlanPresent, 0, otherwise);
        code.Store(Bits16, R10, Outer - 2, 0);
        LoadBytes(code, 0, Outer, OuterBytes + InnerBytes, otherwise);
        Expect(code, Bits16, R10, OuterUdp + 2, (ushort)IPAddress.HostToNetworkOrder((short)port), otherwise);
        Expect(code, Bits16, R10, OuterIP - 2, IPv4, otherwise);
        Expect(code, Bits8, R10, OuterIP, 0x45, otherwise);
        Expect(code, Bits8, R10, OuterIP + 9, Udp, otherwise);
        Expect(code, Bits16, R10, OuterUdp + 6, 0, otherwise);
        Expect(code, Bits32, R10, Vxlan, VxlanFlags, otherwise);
        code.Load(Bits16, R0, R10, OuterIP + 6);
        code.Compute(R0, And, 0xff3f);
        code.JumpIf(R0, IsOther, 0, otherwise);
    }

    /// <summary>Finds the lease for the VNI at <see cref="Vxlan"/>.</summary>
    /// <param name="mac">Where on the stack the other container's is.</param>
    public static void FindCacheEntry(BpfAssembler code, int leases, short mac, string otherwise)
    {
        CopyBytes(code, Bits32, (R10, Peer), (R10, Vxlan + 4), 4);
        CopyBytes(code, Bits16, (R10, Peer + 4), (R10, mac), 6);
        LookUp(code, leases, Peer, otherwise);
        code.Copy(R8, R0);
    }

    /// <summary>Goes on while none of these times of the lease has come.</summary>
    public static void CheckCacheEntry(BpfAssembler code, string otherwise, params ReadOnlySpan<short> times)
    {
        code.Call(BpfFunction.CoarseTime);
        foreach (short until in times)
        {
            code.Load(Bits64, R1, R8, until);
            code.JumpIf(R0, IsAbove, R1, otherwise);
        }
    }

    public static void RenewCacheEntry(BpfAssembler code, short until)
    {
        code.Call(BpfFunction.CoarseTime);
        code.Compute(R0, Add, FlowCacheEntry.Nanoseconds);
        code.Store(Bits64, R8, until, R0);
    }

    /// <summary>Leaves the inner packet's ECN in R0.</summary>
    public static void LoadInnerEcn(BpfAssembler code)
    {
        code.Load(Bits8, R0, R10, InnerIP + 1);
        code.Load(Bits16, R1, R10, InnerIP - 2);
        code.JumpIf(R1, IsEqual, IPv4, "ECN");
        code.Compute(R0, ShiftRight, 4);
        code.Mark("ECN");
        code.Compute(R0, And, EcnBits);
    }

    /// <summary>Leaves the outer IP header's checksum (RFC 1071) in R0. It is 0 for a header that has the right one.</summary>
    public static void SumOuterIP(BpfAssembler code)
    {
        code.Set(R0, 0);
        for (short word = OuterIP; word < OuterUdp; word += 2)
        {
            code.Load(Bits16, R1, R10, word);
            code.Compute(R0, Add, R1);
        }

        for (int carry = 0; carry < 2; carry++)
        {
            code.Copy(R1, R0);
            code.Compute(R1, ShiftRight, 16);
            code.Compute(R0, And, 0xffff);
            code.Compute(R0, Add, R1);
        }

        code.Compute(R0, Xor, 0xffff);
    }

    /// <summary>Leaves in R0 how long the frame is from a header on, in the byte order of packets.</summary>
    public static void LoadLengthFrom(BpfAssembler code, short header)
    {
        code.Load(Bits32, R0, R6, Length);
        code.Compute(R0, Add, Outer - header);
        code.ToBigEndian16(R0);
    }

    /// <summary>Makes room behind the Ethernet header, or takes it away. R4: the flags. R0 is 0 afterwards, or the frame is as it was.</summary>
    public static void AdjustRoom(BpfAssembler code, int bytes)
    {
        code.Copy(R1, R6);
        code.Set(R2, bytes);
        code.Set(R3, BpfConstants.BPF_ADJ_ROOM_MAC);
        code.Call(BpfFunction.AdjustRoom);
    }
}
