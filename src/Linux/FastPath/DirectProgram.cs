using MeshNet.Linux.Bpf;
using MeshNet.Linux.OverlayRules;
using static MeshNet.Linux.Bpf.BpfRegister;
using static MeshNet.Linux.Bpf.BpfSize;
using static MeshNet.Linux.Bpf.BpfTest;
using static MeshNet.Linux.FastPath.FrameCode;

namespace MeshNet.Linux.FastPath;

/// <summary>
/// A faster eBPF version of <see cref="DirectRules"/> for most packets between an overlay and its host's segment: arriving packets skip the backlog queue.
/// Packets without a map entry fall through to those rules.
/// </summary>
internal static class DirectProgram
{
    /// <summary>Stack offsets of the IPv6 header's addresses. IPv4 addresses are stored there mapped into ::ffff:0:0/96.</summary>
    private const short Source = Header + 8;
    private const short Destination = Source + AddressBytes;

    private const int AddressBytes = 16;
    private const int MacsBytes = 12;

    /// <summary>A hash of the program, used as a map's name: it changes with the code and with the links.</summary>
    public static string NameOf(int overlayIndex, int segmentIndex) =>
        FrameCode.NameOf(Write(overlayIndex, segmentIndex, 0, 0));

    /// <param name="overlayIndex">The host's end of the veth to the overlay's bridge.</param>
    /// <param name="segmentIndex">The host's interface on the segment.</param>
    /// <param name="own">The descriptor of the map from the addresses of this host's containers to their MACs.</param>
    /// <param name="peers">The descriptor of the map from other containers' addresses to a <see cref="DirectMacs"/> each.</param>
    public static ulong[] Write(int overlayIndex, int segmentIndex, int own, int peers)
    {
        BpfAssembler code = new();
        LoadHeaders(code, "rules");
        BranchOnIpVersion(code, "rules");
        code.Jump("addresses");
        code.Mark("IPv4");
        code.Load(Bits32, R8, R10, Header + 12);
        code.Load(Bits32, R9, R10, Header + 16);
        WriteMapped(code, Source, R8);
        WriteMapped(code, Destination, R9);
        code.Mark("addresses");
        code.Load(Bits32, R0, R6, LinkIndex);
        code.JumpIf(R0, IsOther, overlayIndex, "arrive");
        Leave(code, segmentIndex, peers);
        code.Mark("arrive");
        Arrive(code, overlayIndex, own, peers);
        End(code, "rules", Continue);
        return code.Finish();
    }

    private static void WriteMapped(BpfAssembler code, short to, BpfRegister address)
    {
        code.Store(Bits64, R10, to, 0);
        code.Set(R0, unchecked((int)0xffff_0000));
        code.Store(Bits32, R10, (short)(to + 8), R0);
        code.Store(Bits32, R10, (short)(to + 12), address);
    }

    /// <summary>Egress. A peer's entry begins with the two MACs that the frame has on the wire.</summary>
    private static void Leave(BpfAssembler code, int segmentIndex, int peers)
    {
        LookUp(code, peers, Destination, "rules");
        code.Copy(R3, R0);
        StoreBytes(code, null, MacsBytes, "rules");
        code.Set(R1, segmentIndex);
        Redirect(code, BpfFunction.Redirect);
    }

    /// <summary>Ingress. A container's source address is accepted only from the MAC of its host.</summary>
    private static void Arrive(BpfAssembler code, int overlayIndex, int own, int peers)
    {
        code.Load(Bits32, R0, R6, PacketType);
        code.JumpIf(R0, IsOther, 0, "rules");
        LookUp(code, own, Destination, "rules");
        code.Copy(R7, R0);
        LookUp(code, peers, Source, "rules");
        code.Load(Bits32, R1, R0, 0);
        code.Load(Bits32, R2, R10, SourceMac);
        code.JumpIf(R1, IsOther, R2, "rules");
        code.Load(Bits16, R1, R0, 4);
        code.Load(Bits16, R2, R10, SourceMac + 4);
        code.JumpIf(R1, IsOther, R2, "rules");
        CopyBytes(code, Bits16, (R10, Frame), (R7, 0), MacsBytes / 2);
        CopyBytes(code, Bits16, (R10, SourceMac), (R0, MacsBytes), MacsBytes / 2);
        StoreBytes(code, Frame, MacsBytes, "rules");
        code.Set(R1, overlayIndex);
        Redirect(code, BpfFunction.RedirectPeer);
    }
}
