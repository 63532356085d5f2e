using MeshNet.Linux.Bpf;
using static MeshNet.Linux.Bpf.BpfOperation;
using static MeshNet.Linux.Bpf.BpfRegister;
using static MeshNet.Linux.Bpf.BpfSize;
using static MeshNet.Linux.Bpf.BpfTest;
using static MeshNet.Linux.FastPath.FrameCode;

namespace MeshNet.Linux.FastPath;

/// <summary>Code shared by the programs of the <see cref="FlowCache"/>. They keep the <see cref="FlowCacheEntry"/> in R8.</summary>
internal static class FlowCacheCode
{
    /// <summary>Stack offsets of a VXLAN packet's headers (RFC 7348) and of the start of the inner frame.</summary>
    public const short Outer = -174;
    public const short OuterIP = Outer + EthernetBytes;
    public const short OuterUdp = OuterIP + IPv4Bytes;
    public const short Vxlan = OuterUdp + 8;
    public const short Inner = Vxlan + 8;
    public const short InnerIP = Inner + EthernetBytes;

    public const int OuterBytes = Inner - Outer;

    /// <summary>Up to and including IPv4's protocol field.</summary>
    public const int InnerBytes = EthernetBytes + 10;

    /// <summary>Stack offset of the <see cref="FlowCacheKey"/>.</summary>
    public const short Peer = -192;

    /// <summary>The first half of the VXLAN header: only the I flag (valid VNI) is set.</summary>
    public const int VxlanFlags = 0x08;

    /// <summary>The two ECN bits (RFC 3168). Both set means congestion experienced.</summary>
    public const int EcnBits = 3;

    /// <summary>Copies the headers of an unfragmented IPv4 packet to the VXLAN port that has no options or UDP checksum, as our hosts send them.</summary>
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

    /// <summary>Looks up the cache entry for the VNI at <see cref="Vxlan"/>.</summary>
    /// <param name="mac">Stack offset of the remote container's MAC.</param>
    public static void FindCacheEntry(BpfAssembler code, int cache, short mac, string otherwise)
    {
        CopyBytes(code, Bits32, (R10, Peer), (R10, Vxlan + 4), 4);
        CopyBytes(code, Bits16, (R10, Peer + 4), (R10, mac), 6);
        LookUp(code, cache, Peer, otherwise);
        code.Copy(R8, R0);
    }

    /// <summary>Falls through unless this deadline of the cache entry has passed.</summary>
    public static void CheckCacheEntry(BpfAssembler code, string otherwise, short until)
    {
        code.Call(BpfFunction.CoarseTime);
        code.Load(Bits64, R1, R8, until);
        code.JumpIf(R0, IsAbove, R1, otherwise);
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

    /// <summary>Leaves the outer IP header's checksum (RFC 1071) in R0. The result is 0 for a valid header.</summary>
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

    /// <summary>Leaves in R0 the frame's length from a header on, in network byte order.</summary>
    public static void LoadLengthFrom(BpfAssembler code, short header)
    {
        code.Load(Bits32, R0, R6, Length);
        code.Compute(R0, Add, Outer - header);
        code.ToBigEndian16(R0);
    }

    /// <summary>Adds or removes room after the Ethernet header. R4: the flags. Afterwards R0 is 0, or the frame is unchanged.</summary>
    public static void AdjustRoom(BpfAssembler code, int bytes)
    {
        code.Copy(R1, R6);
        code.Set(R2, bytes);
        code.Set(R3, BpfConstants.BPF_ADJ_ROOM_MAC);
        code.Call(BpfFunction.AdjustRoom);
    }
}
