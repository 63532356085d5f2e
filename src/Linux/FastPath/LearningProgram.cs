using MeshNet.Linux.Bpf;
using static MeshNet.Linux.Bpf.BpfOperation;
using static MeshNet.Linux.Bpf.BpfRegister;
using static MeshNet.Linux.Bpf.BpfSize;
using static MeshNet.Linux.Bpf.BpfTest;
using static MeshNet.Linux.FastPath.FrameCode;
using static MeshNet.Linux.FastPath.FlowCacheCode;

namespace MeshNet.Linux.FastPath;

/// <summary>
/// Sees what leaves by the host's interface. A scout that gets here has passed the FDB, the routes and the firewall, and was neither cut up nor
/// encrypted: its headers are good for the packets after it.
/// </summary>
internal static class LearningProgram
{
    /// <param name="port">VXLAN's.</param>
    /// <param name="leases">The descriptor of the map.</param>
    public static ulong[] Write(ushort port, int leases)
    {
        BpfAssembler code = new();
        // What came by a link is forwarded, or has taken the shortcut. What somebody has marked is meant for a treatment of its own.
        Expect(code, Bits32, R1, ArrivalLinkIndex, 0, "done");
        Expect(code, Bits32, R1, PacketMark, 0, "done");
        LoadVxlan(code, port, "done");
        FindCacheEntry(code, leases, Inner, "done");
        code.Load(Bits64, R9, R8, FlowCacheEntry.ProbePacket);
        code.Load(Bits32, R0, R6, PacketHash);
        code.Load(Bits32, R1, R6, Length);
        code.Compute(R0, Add, R1);
        code.Compute(R0, Add, -OuterBytes);
        code.Compute(R0, Xor, R9);
        code.JumpIf32(R0, IsOther, 0, "done");
        CopyBytes(code, Bits64, (R8, FlowCacheEntry.Ethernet - 2), (R10, Outer - 2), FlowCacheEntry.HeadersBytes);
        code.Compute(R9, ShiftRight, 32);
        code.Store(Bits32, R8, FlowCacheEntry.FrameBytesMax, R9);
        RenewCacheEntry(code, FlowCacheEntry.SendsUntil);
        End(code, "done", Continue);
        return code.Finish();
    }
}
