using System.Security.Cryptography;
using MeshNet.Linux.Bpf;
using static MeshNet.Linux.Bpf.BpfRegister;
using static MeshNet.Linux.Bpf.BpfTest;

namespace MeshNet.Linux.FastPath;

/// <summary>What all programs that look at frames need. They keep the frame, a struct __sk_buff, in R6.</summary>
internal static class FrameCode
{
    public const int EthernetBytes = 14;
    public const int IPv4Bytes = 20;
    public const int IPv6Bytes = 40;

    /// <summary>Where on the stack the frame's headers are: so that the addresses of IPv6 are at multiples of eight.</summary>
    public const short Frame = -62;
    public const short SourceMac = Frame + 6;
    public const short EtherType = Frame + 12;
    public const short Header = Frame + EthernetBytes;

    /// <summary>EtherTypes, as a processor of our kind reads them from a frame.</summary>
    public const int IPv4 = 0x0008;
    public const int IPv6 = 0xdd86;

    public const int Tcp = 6;
    public const int Udp = 17;

    /// <summary>Fields of the structure.</summary>
    public const short Length = 0;
    public const short PacketType = 4;
    public const short PacketMark = 8;
    public const short VlanPresent = 20;
    public const short ArrivalLinkIndex = 36;
    public const short LinkIndex = 40;
    public const short PacketHash = 68;
    public const short SegmentBytes = 176;

    /// <summary>TC_ACT_UNSPEC of linux/pkt_cls.h: the next program decides, and after the last one whatever comes behind them.</summary>
    public const int Continue = -1;
    public const int Drop = 2;

    /// <summary>For the kernel, which keeps 15 letters: other instructions have another name.</summary>
    public static string NameOf(ulong[] program) => $"mn_{Convert.ToHexStringLower(SHA256.HashData(MemoryMarshal.AsBytes(program.AsSpan())))[..12]}";

    /// <summary>Keeps the frame and copies its headers, as far as IPv4's go. What is in a VLAN, or too short for an IP packet, goes elsewhere.</summary>
    public static void LoadHeaders(BpfAssembler code, string otherwise)
    {
        code.Copy(R6, R1);
        Expect(code, BpfSize.Bits32, R6, VlanPresent, 0, otherwise);
        LoadBytes(code, 0, Frame, EthernetBytes + IPv4Bytes, otherwise);
    }

    /// <summary>Goes on at the place "IPv4" with such a packet, and here with one of IPv6, whose header is whole then.</summary>
    public static void TellIPv6(BpfAssembler code, string otherwise)
    {
        code.Load(BpfSize.Bits16, R0, R10, EtherType);
        code.JumpIf(R0, IsEqual, IPv4, "IPv4");
        code.JumpIf(R0, IsOther, IPv6, otherwise);
        LoadBytes(code, EthernetBytes + IPv4Bytes, Header + IPv4Bytes, IPv6Bytes - IPv4Bytes, otherwise);
    }

    /// <param name="from">Where in the frame; null: in R2 already.</param>
    /// <param name="to">Where on the stack.</param>
    /// <param name="otherwise">Where to go when the frame is shorter.</param>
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

    /// <summary>Writes the beginning of the frame.</summary>
    /// <param name="from">Where on the stack; null: where R3 points.</param>
    public static void StoreBytes(BpfAssembler code, int? from, int count, string otherwise)
    {
        if (from is { } offset)
        {
            code.PointAtStack(R3, offset);
        }

        code.Copy(R1, R6);
        code.Set(R2, 0);
        code.Set(R4, count);
        code.Set(R5, 0);
        code.Call(BpfFunction.StoreBytes);
        code.JumpIf(R0, IsOther, 0, otherwise);
    }

    /// <summary>Through R1, in steps of a size that both places are aligned to.</summary>
    public static void CopyBytes(BpfAssembler code, BpfSize step, (BpfRegister Base, int Offset) to, (BpfRegister Base, int Offset) from, int count)
    {
        for (int done = 0; done < count; done += step switch { BpfSize.Bits64 => 8, BpfSize.Bits32 => 4, BpfSize.Bits16 => 2, _ => 1 })
        {
            code.Load(step, R1, from.Base, (short)(from.Offset + done));
            code.Store(step, to.Base, (short)(to.Offset + done), R1);
        }
    }

    /// <summary>Goes on where a field has this value. R0 is lost.</summary>
    public static void Expect(BpfAssembler code, BpfSize size, BpfRegister from, short offset, int value, string otherwise)
    {
        code.Load(size, R0, from, offset);
        code.JumpIf(R0, IsOther, value, otherwise);
    }

    /// <summary>Ends the program: the frame goes to the link in R1.</summary>
    public static void Redirect(BpfAssembler code, BpfFunction path, int flags = 0)
    {
        code.Set(R2, flags);
        code.Call(path);
        code.Exit();
    }

    /// <summary>A place where the program ends.</summary>
    public static void End(BpfAssembler code, string place, int verdict)
    {
        code.Mark(place);
        code.Set(R0, verdict);
        code.Exit();
    }

    /// <summary>Leaves in R0 where the value is.</summary>
    /// <param name="map">Its descriptor.</param>
    /// <param name="key">Where on the stack.</param>
    /// <param name="otherwise">Where to go when there is no such entry.</param>
    public static void LookUp(BpfAssembler code, int map, int key, string otherwise)
    {
        code.SetMap(R1, map);
        code.PointAtStack(R2, key);
        code.Call(BpfFunction.LookUp);
        code.JumpIf(R0, IsEqual, 0, otherwise);
    }
}
