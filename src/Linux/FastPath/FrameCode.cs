using System.Security.Cryptography;
using MeshNet.Linux.Bpf;
using static MeshNet.Linux.Bpf.BpfRegister;
using static MeshNet.Linux.Bpf.BpfTest;

namespace MeshNet.Linux.FastPath;

/// <summary>Code shared by all programs that inspect frames. They keep the frame, a struct __sk_buff, in R6.</summary>
internal static class FrameCode
{
    public const int EthernetBytes = 14;
    public const int IPv4Bytes = 20;
    public const int IPv6Bytes = 40;

    /// <summary>Stack offsets of the frame's headers, chosen so that IPv6 addresses are 8-byte aligned.</summary>
    public const short Frame = -62;
    public const short SourceMac = Frame + 6;
    public const short EtherType = Frame + 12;
    public const short Header = Frame + EthernetBytes;

    /// <summary>EtherTypes, as a little-endian load reads them from a frame.</summary>
    public const int IPv4 = 0x0008;
    public const int IPv6 = 0xdd86;

    public const int Tcp = 6;
    public const int Udp = 17;

    /// <summary>Field offsets in struct __sk_buff.</summary>
    public const short Length = 0;
    public const short PacketType = 4;
    public const short PacketMark = 8;
    public const short VlanPresent = 20;
    public const short PacketPriority = 32;
    public const short ArrivalLinkIndex = 36;
    public const short LinkIndex = 40;
    public const short TrafficControlIndex = 44;
    public const short PacketHash = 68;
    public const short SegmentBytes = 176;

    /// <summary>The <see cref="TrafficControlIndex"/> of a frame that arrives in its overlay again.</summary>
    public const int HandedOver = 0x6d6e;

    /// <summary>TC_ACT_UNSPEC of linux/pkt_cls.h: continue with the next program, and after the last one with the network stack.</summary>
    public const int Continue = -1;
    public const int Drop = 2;

    /// <summary>A name derived from a hash of the instructions, within the kernel's limit of 15 characters.</summary>
    public static string NameOf(ulong[] program) => $"mn_{Convert.ToHexStringLower(SHA256.HashData(MemoryMarshal.AsBytes(program.AsSpan())))[..12]}";

    /// <summary>Saves the frame in R6 and copies its headers, up to IPv4's length. Jumps if it has a VLAN tag or is too short for IP.</summary>
    public static void LoadHeaders(BpfAssembler code, string otherwise)
    {
        code.Copy(R6, R1);
        Expect(code, BpfSize.Bits32, R6, VlanPresent, 0, otherwise);
        LoadBytes(code, 0, Frame, EthernetBytes + IPv4Bytes, otherwise);
    }

    /// <summary>Jumps to the label "IPv4" for IPv4. For IPv6, loads the rest of the header and falls through.</summary>
    public static void BranchOnIpVersion(BpfAssembler code, string otherwise)
    {
        code.Load(BpfSize.Bits16, R0, R10, EtherType);
        code.JumpIf(R0, IsEqual, IPv4, "IPv4");
        code.JumpIf(R0, IsOther, IPv6, otherwise);
        LoadBytes(code, EthernetBytes + IPv4Bytes, Header + IPv4Bytes, IPv6Bytes - IPv4Bytes, otherwise);
    }

    /// <param name="from">The offset in the frame; null: already in R2.</param>
    /// <param name="to">The stack offset.</param>
    /// <param name="otherwise">The label to jump to if the frame is too short.</param>
    public static void LoadBytes(BpfAssembler code, int? from, int to, int count, string otherwise)
    {
        if (from is { } offset)
        {
            code.Set(R2, offset);
        }

        code.Copy(R1, R6);
        code.PointAtStack(R3, to);
        code.Set(R4, count);
        code.Call(BpfFunction.LoadBytes);
        code.JumpIf(R0, IsOther, 0, otherwise);
    }

    /// <summary>Overwrites a part of the frame, by default its start.</summary>
    /// <param name="from">The stack offset; null: R3 points to the data.</param>
    public static void StoreBytes(BpfAssembler code, int? from, int count, string otherwise, int at = 0)
    {
        if (from is { } offset)
        {
            code.PointAtStack(R3, offset);
        }

        code.Copy(R1, R6);
        code.Set(R2, at);
        code.Set(R4, count);
        code.Set(R5, 0);
        code.Call(BpfFunction.StoreBytes);
        code.JumpIf(R0, IsOther, 0, otherwise);
    }

    /// <summary>Copies through R1, in steps of a size that source and destination are both aligned to.</summary>
    public static void CopyBytes(BpfAssembler code, BpfSize step, (BpfRegister Base, int Offset) to, (BpfRegister Base, int Offset) from, int count)
    {
        for (int done = 0; done < count; done += step switch { BpfSize.Bits64 => 8, BpfSize.Bits32 => 4, BpfSize.Bits16 => 2, _ => 1 })
        {
            code.Load(step, R1, from.Base, (short)(from.Offset + done));
            code.Store(step, to.Base, (short)(to.Offset + done), R1);
        }
    }

    /// <summary>Falls through if a field has this value. Clobbers R0.</summary>
    public static void Expect(BpfAssembler code, BpfSize size, BpfRegister from, short offset, int value, string otherwise)
    {
        code.Load(size, R0, from, offset);
        code.JumpIf(R0, IsOther, value, otherwise);
    }

    /// <summary>Ends the program by redirecting the frame to the link in R1.</summary>
    public static void Redirect(BpfAssembler code, BpfFunction path, int flags = 0)
    {
        code.Set(R2, flags);
        code.Call(path);
        code.Exit();
    }

    /// <summary>Marks a label at which the program exits with a verdict.</summary>
    public static void End(BpfAssembler code, string place, int verdict)
    {
        code.Mark(place);
        code.Set(R0, verdict);
        code.Exit();
    }

    /// <summary>Leaves a pointer to the value in R0.</summary>
    /// <param name="map">The map's descriptor.</param>
    /// <param name="key">The key's stack offset.</param>
    /// <param name="otherwise">The label to jump to if there is no such entry.</param>
    public static void LookUp(BpfAssembler code, int map, int key, string otherwise)
    {
        code.SetMap(R1, map);
        code.PointAtStack(R2, key);
        code.Call(BpfFunction.LookUp);
        code.JumpIf(R0, IsEqual, 0, otherwise);
    }
}
