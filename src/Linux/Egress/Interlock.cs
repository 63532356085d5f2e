using MeshNet.Linux.Bpf;
using MeshNet.Linux.FastPath;
using static MeshNet.Linux.Bpf.BpfRegister;

namespace MeshNet.Linux.Egress;

/// <summary>
/// An eBPF program that makes a link's packets undeliverable, which the link's nftables table then undoes. A flush of
/// the ruleset leaves the program in place, and so closes the link instead of opening it.
/// </summary>
/// <exception cref="IOException">From every operation, when the kernel refuses.</exception>
internal sealed class Interlock(RoutingNetlink host)
{
    public const string Name = "mn_egress";

    /// <summary>The nftables statement that undoes a bridge port's program, in the source MAC's first byte.</summary>
    public const string Release = "@ll,48,8 set @ll,48,8 & 0xfe";

    /// <summary>The offsets of data and data_end in struct __sk_buff.</summary>
    private const short FrameStart = 76;
    private const short FrameEnd = 80;

    private const short SourceMacOffset = 6;
    private const int OtherHost = 3;

    /// <param name="isRouted">The link passes its packets to IP, and not to a bridge.</param>
    /// <returns>False if the link had the program already.</returns>
    public bool Attach(int link, bool isRouted) => host.Namespace.Run(() =>
    {
        ILinkHook hook = ILinkHook.Of(host.Clsact, link);
        using BpfProgram? present = hook.Find(link, IsOurs);
        if (present is null)
        {
            using BpfProgram program = Load(isRouted);
            hook.Attach(link, program);
        }

        return present is null;
    });

    public bool IsAttached(int link) => host.Namespace.Run(() =>
    {
        using BpfProgram? present = ILinkHook.Of(host.Clsact, link).Find(link, IsOurs);
        return present is not null;
    });

    public void Detach(int link) => host.Namespace.Run(() => ILinkHook.Of(host.Clsact, link).Clear(link, IsOurs));

    private static bool IsOurs(BpfProgram program) => program.Name == Name;

    private static BpfProgram Load(bool isRouted)
    {
        try
        {
            return BpfProgram.Load(Name, isRouted ? ForRoutedLink() : ForBridgePort());
        }
        catch (IOException refusal)
        {
            throw new IOException($"let the daemon load eBPF programs, which lists need: {refusal.Message}", refusal);
        }
    }

    /// <summary>A bridge drops a frame whose source MAC has the multicast bit.</summary>
    private static ulong[] ForBridgePort()
    {
        BpfAssembler code = new();
        code.Load(BpfSize.Bits32, R2, R1, FrameStart);
        code.Load(BpfSize.Bits32, R3, R1, FrameEnd);
        code.Copy(R4, R2);
        code.Compute(R4, BpfOperation.Add, FrameCode.EthernetBytes);
        code.JumpIf(R4, BpfTest.IsAbove, R3, "drop");
        code.Load(BpfSize.Bits8, R0, R2, SourceMacOffset);
        code.Compute(R0, BpfOperation.Or, 1);
        code.Store(BpfSize.Bits8, R2, SourceMacOffset, R0);
        return Finish(code);
    }

    /// <summary>IP drops a packet whose type says that it is for another host.</summary>
    private static ulong[] ForRoutedLink()
    {
        BpfAssembler code = new();
        code.Set(R2, OtherHost);
        code.Call(BpfFunction.ChangeType);
        code.JumpIf(R0, BpfTest.IsOther, 0, "drop");
        return Finish(code);
    }

    private static ulong[] Finish(BpfAssembler code)
    {
        code.Set(R0, FrameCode.Continue);
        code.Exit();
        code.Mark("drop");
        code.Set(R0, FrameCode.Drop);
        code.Exit();
        return code.Finish();
    }
}
