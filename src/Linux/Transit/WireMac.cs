using MeshNet.Linux.Bpf;
using MeshNet.Linux.FastPath;
using MeshNet.Linux.Links;
using static MeshNet.Linux.Bpf.BpfRegister;

namespace MeshNet.Linux.Transit;

/// <summary>
/// Hosts of every version know a peer by one MAC on both transit links, but cloud-init rejects two links with the same
/// MAC. So the second link gets another, and two eBPF programs keep its frames as they were.
/// </summary>
internal static class WireMac
{
    public const string Name = "mn_transit";

    private const short SourceOffset = 6;
    private const short Stack = -8;
    private const int PacketForHost = 0;

    /// <summary>The MAC that the second link shows on its own host.</summary>
    public static MacAddress LocalOf(MacAddress wire) => new([0x06, .. wire.ToArray()[1..]]);

    /// <summary>A new MAC empties the link's neighbour table, so call this before writing that.</summary>
    /// <exception cref="NetlinkException">The kernel refused the MAC.</exception>
    public static void Ensure(RoutingNetlink host, Link link, MacAddress wire, KernelResult result)
    {
        MacAddress wanted = host.Namespace.Run(() => TryAttach(host, link.Index, wire)) ? LocalOf(wire) : wire;
        if (link.Mac != wanted)
        {
            host.Links.Set(link.Index, new LinkChange { Mac = wanted });
            result.Edited($"set the MAC of {link.Name} to {wanted}");
        }
    }

    private static bool TryAttach(RoutingNetlink host, int link, MacAddress wire)
    {
        try
        {
            bool hasTcx = TcxHook.IsUsable(link);
            Attach(hasTcx ? TcxHook.Ingress : host.Clsact, link, Accepting());
            Attach(hasTcx ? TcxHook.Egress : host.Clsact.Egress, link, Sending(wire));
            return true;
        }
        catch (IOException)
        {
            // Without eBPF the link carries its traffic with the shared MAC.
            return false;
        }
    }

    private static void Attach(ILinkHook hook, int link, BpfAssembler code)
    {
        using BpfProgram? present = hook.Find(link, program => program.Name == Name);
        if (present is null)
        {
            code.Set(R0, FrameCode.Continue);
            code.Exit();
            using BpfProgram program = BpfProgram.Load(Name, code.Finish());
            hook.Attach(link, program);
        }
    }

    /// <summary>IP would drop a frame to the wire MAC as one for another host.</summary>
    private static BpfAssembler Accepting()
    {
        BpfAssembler code = new();
        code.Set(R2, PacketForHost);
        code.Call(BpfFunction.ChangeType);
        return code;
    }

    /// <summary>Restores the one byte in which the two MACs differ.</summary>
    private static BpfAssembler Sending(MacAddress wire)
    {
        BpfAssembler code = new();
        code.Store(BpfSize.Bits8, R10, Stack, value: wire.ToArray()[0]);
        code.Set(R2, SourceOffset);
        code.PointAtStack(R3, Stack);
        code.Set(R4, 1);
        code.Set(R5, 0);
        code.Call(BpfFunction.StoreBytes);
        return code;
    }
}
