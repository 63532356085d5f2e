using MeshNet.Linux.Bpf;
using MeshNet.Linux.FastPath;
using static MeshNet.Linux.Bpf.BpfRegister;

namespace MeshNet.Linux.Inbound;

/// <summary>
/// The tag that nftables puts into the priority of a packet that a container accepts, and the eBPF program that drops
/// all other packets as they enter the container's link. A flush of the ruleset leaves the program in place, and so
/// closes the link.
/// </summary>
/// <exception cref="IOException">From every operation, when the kernel refuses.</exception>
internal sealed class InboundTag(RoutingNetlink host)
{
    public const string ProgramName = "mn_inbound";

    private const int LinkMask = 0xf_ffff;

    /// <summary>The offset of protocol in struct __sk_buff, and ARP's value there.</summary>
    private const short EtherType = 16;
    private const int Arp = 0x0608;

    /// <summary>Every link accepts it.</summary>
    public static string ForAny => $"0x{FieldRange.InboundTag.Value:x}";

    /// <summary>Marks a packet for a gateway bridge while its new ports are held. No link accepts it.</summary>
    public static string Held => $"0x{FieldRange.InboundTag.Value | (LinkMask + 1):x}";

    /// <summary>An ended container's rules then open nothing for the next one that gets its address.</summary>
    public static string For(int link) => $"0x{FieldRange.InboundTag.Value | (uint)(link & LinkMask):x}";

    /// <returns>False if the link had the program already.</returns>
    public bool Require(int link) => host.Namespace.Run(() =>
    {
        ILinkHook hook = HookOf(link);
        using BpfProgram? present = hook.Find(link, IsOurs);
        if (present is null)
        {
            using BpfProgram program = Load();
            hook.Attach(link, program);
        }

        return present is null;
    });

    public void Waive(int link) => host.Namespace.Run(() => HookOf(link).Clear(link, IsOurs));

    private static bool IsOurs(BpfProgram program) => program.Name == ProgramName;

    private static BpfProgram Load()
    {
        BpfAssembler code = new();
        code.Load(BpfSize.Bits32, R0, R1, EtherType);
        code.JumpIf(R0, BpfTest.IsEqual, Arp, "pass");
        code.Load(BpfSize.Bits32, R0, R1, FrameCode.PacketPriority);
        code.Compute(R0, BpfOperation.Xor, (int)FieldRange.InboundTag.Value);
        code.JumpIf(R0, BpfTest.IsEqual, 0, "pass");
        code.Load(BpfSize.Bits32, R2, R1, FrameCode.LinkIndex);
        code.Compute(R2, BpfOperation.And, LinkMask);
        code.JumpIf(R0, BpfTest.IsOther, R2, "drop");
        FrameCode.End(code, "pass", FrameCode.Continue);
        FrameCode.End(code, "drop", FrameCode.Drop);
        try
        {
            return BpfProgram.Load(ProgramName, code.Finish());
        }
        catch (IOException refusal)
        {
            throw new IOException(
                $"let the daemon load eBPF programs, which rules with addresses need: {refusal.Message}", refusal);
        }
    }

    private ILinkHook HookOf(int link) => TcxHook.IsUsable(link) ? TcxHook.Egress : host.Clsact.Egress;
}
