using MeshNet.Linux.Bpf;
using static MeshNet.Linux.Bpf.BpfOperation;
using static MeshNet.Linux.Bpf.BpfRegister;
using static MeshNet.Linux.Bpf.BpfSize;
using static MeshNet.Linux.Bpf.BpfTest;
using static MeshNet.Linux.FastPath.FrameCode;
using static MeshNet.Linux.FastPath.FlowCacheCode;

namespace MeshNet.Linux.FastPath;

/// <summary>
/// Runs on the underlay interface's egress. A probe packet that gets here has passed the FDB, routing and the firewall, and was neither fragmented nor
/// encrypted, so its headers are cached for later packets.
/// </summary>
internal static class LearningProgram
{
    /// <param name="port">The VXLAN UDP port.</param>
    /// <param name="cache">The descriptor of the flow cache map.</param>
    public static ulong[] Write(ushort port, int cache)
    {
        BpfAssembler code = new();
        // A packet with an ingress link was forwarded or came from the flow cache. A marked packet is meant for special treatment.
        Expect(code, Bits32, R1, ArrivalLinkIndex, 0, "done");
        Expect(code, Bits32, R1, PacketMark, 0, "done");
        LoadVxlan(code, port, "done");
        FindCacheEntry(code, cache, Inner, "done");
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
