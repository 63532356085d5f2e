using MeshNet.Linux.Bpf;
using MeshNet.Linux.OverlayRules;
using static MeshNet.Linux.Bpf.BpfOperation;
using static MeshNet.Linux.Bpf.BpfRegister;
using static MeshNet.Linux.Bpf.BpfSize;
using static MeshNet.Linux.Bpf.BpfTest;
using static MeshNet.Linux.FastPath.FrameCode;

namespace MeshNet.Linux.FastPath;

/// <summary>
/// The eBPF program on the ingress of an overlay's bridge ports. A frame that the bridge, <see cref="SpoofingRules"/> and <see cref="PolicyRules"/> would
/// certainly pass is redirected straight to its container or the VXLAN device. The rest is left to them to flood, answer, count or drop.
/// </summary>
internal static class FastPathProgram
{
    private const short Transport = -8;
    private const short IsTargetClosed = -1;

    /// <summary>Stack offset of the <see cref="AllowedSource"/> key: the link, then MAC and EtherType in wire order, then the address.</summary>
    private const short Source = -92;
    private const short EndpointMac = Source + 4;
    private const short EndpointAddress = EndpointMac + 8;

    private const int Icmp6 = 58;

    /// <summary>The offset of the flags in a TCP header, and the SYN and ACK flags (RFC 9293).</summary>
    private const int TcpFlags = 13;
    private const int Syn = 0x02;
    private const int Ack = 0x10;

    /// <summary>The source and destination ports of DHCP server replies, as a little-endian load reads them.</summary>
    private const int DhcpOffer = 0x4400_4300;
    private const int DhcpOffer6 = 0x2202_2302;

    /// <summary>The range of ICMPv6 neighbour discovery types. They take the bridge: the VXLAN proxy answers some, and anti-spoofing drops others.</summary>
    private const int RouterSolicitation = 133;
    private const int RouterRedirect = 137;

    /// <summary>The program's name, a hash that changes with the code and with the links.</summary>
    public static string NameOf(FastPathUplinks uplinks) =>
        FrameCode.NameOf(Write(uplinks, 0, 0, 0, 0));

    /// <param name="uplinks">The links to other hosts.</param>
    /// <param name="targets">The descriptor of the map with a <see cref="FastTarget"/> for each MAC.</param>
    /// <param name="sources">The descriptor of the map of <see cref="AllowedSource"/> keys.</param>
    /// <param name="cache">The descriptor of the flow cache map, if there is one.</param>
    /// <param name="translations">The descriptor of the map with a <see cref="NatEntry"/> for each link.</param>
    public static ulong[] Write(FastPathUplinks uplinks, int targets, int sources, int cache, int translations)
    {
        BpfAssembler code = new();
        Encapsulation? flowCache = uplinks.FlowCache is { } link ? new(code, link, cache) : null;
        flowCache?.AcceptDecapsulated();
        LoadHeaders(code, "bridge");
        LookUp(code, targets, Frame, "gateway");
        code.Load(Bits32, R7, R0, 0);
        CopyBytes(code, Bits8, (R10, IsTargetClosed), (R0, sizeof(int)), 1);
        code.Load(Bits32, R8, R6, LinkIndex);
        code.JumpIf(R7, IsEqual, R8, "bridge");
        code.Store(Bits32, R10, Source, R8);
        flowCache?.RoundHash(uplinks.Vxlan);

        BranchOnIpVersion(code, "bridge");
        ReadIPv6(code);
        code.Mark("IPv4");
        ReadIPv4(code);
        code.Mark("UDP");
        RefuseDhcp(code);
        code.Mark("source");
        CheckTargetPolicy(code);
        CheckSource(code, uplinks, sources);
        Send(code, uplinks, flowCache);
        code.Mark("gateway");
        new NatCode(code).Translate(uplinks, translations, targets);
        SendOnVeth(code, uplinks);
        code.Mark("bridge");
        flowCache?.HandToBridge(uplinks.Vxlan);
        code.Set(R0, Continue);
        code.Exit();
        End(code, "drop", Drop);
        return code.Finish();
    }

    private static void ReadIPv6(BpfAssembler code)
    {
        code.Load(Bits64, R0, R10, Header + 8);
        code.Store(Bits64, R10, EndpointAddress, R0);
        code.Load(Bits64, R0, R10, Header + 16);
        code.Store(Bits64, R10, EndpointAddress + 8, R0);
        code.Load(Bits8, R9, R10, Header + 6);
        code.Set(R8, EthernetBytes + IPv6Bytes);
        code.JumpIf(R9, IsEqual, Tcp, "source");
        code.JumpIf(R9, IsEqual, Udp, "UDP");
        code.JumpIf(R9, IsOther, Icmp6, "bridge");
        LoadBytes(code, EthernetBytes + IPv6Bytes, Transport, 1, "bridge");
        code.Load(Bits8, R0, R10, Transport);
        code.JumpIf(R0, IsBelow, RouterSolicitation, "source");
        code.JumpIf(R0, IsAbove, RouterRedirect, "source");
        code.Jump("bridge");
    }

    private static void ReadIPv4(BpfAssembler code)
    {
        code.Load(Bits32, R0, R10, Header + 12);
        code.Store(Bits64, R10, EndpointAddress, R0);
        code.Store(Bits64, R10, EndpointAddress + 8, 0);
        code.Load(Bits8, R9, R10, Header + 9);
        code.JumpIf(R9, IsOther, Udp, "source");
        // Only the first fragment has ports.
        code.Load(Bits16, R0, R10, Header + 6);
        code.Compute(R0, And, 0xff1f);
        code.JumpIf(R0, IsOther, 0, "source");
        code.Load(Bits8, R8, R10, Header);
        code.Compute(R8, And, 0x0f);
        code.Compute(R8, ShiftLeft, 2);
        code.Compute(R8, Add, EthernetBytes);
    }

    /// <summary>Leaves DHCP server replies to the bridge. R8: the offset of the UDP header.</summary>
    private static void RefuseDhcp(BpfAssembler code)
    {
        code.Copy(R2, R8);
        LoadBytes(code, null, Transport, 4, "bridge");
        code.Load(Bits32, R0, R10, Transport);
        code.JumpIf(R0, IsEqual, DhcpOffer, "bridge");
        code.JumpIf(R0, IsEqual, DhcpOffer6, "bridge");
    }

    private static void CheckSource(BpfAssembler code, FastPathUplinks uplinks, int sources)
    {
        code.Load(Bits32, R8, R10, Source);
        code.JumpIf(R8, IsEqual, uplinks.Vxlan, "arrived");
        code.JumpIf(R8, IsEqual, uplinks.Direct, "arrived");
        code.JumpIf(R8, IsEqual, uplinks.FlowCache?.Port ?? 0, "arrived");
        code.Load(Bits64, R0, R10, SourceMac);
        code.Store(Bits64, R10, EndpointMac, R0);
        LookUp(code, sources, Source, "bridge");
        // A sender's policy rules record its other protocols, to know which replies to allow.
        code.JumpIf(R9, IsEqual, Tcp, "sender agrees");
        Expect(code, Bits8, R0, 0, 0, "bridge");
        code.Mark("sender agrees");
    }

    /// <summary>The rules of a container with a network policy judge all packets to it, except that of TCP they check only a SYN without ACK.</summary>
    private static void CheckTargetPolicy(BpfAssembler code)
    {
        code.Load(Bits8, R0, R10, IsTargetClosed);
        code.JumpIf(R0, IsEqual, 0, "target agrees");
        code.JumpIf(R9, IsOther, Tcp, "bridge");
        code.Set(R2, EthernetBytes + IPv6Bytes + TcpFlags);
        Expect(code, Bits16, R10, EtherType, IPv4, "flags");
        // With options, or in a fragment, the flags may be elsewhere.
        Expect(code, Bits8, R10, Header, 0x45, "bridge");
        code.Load(Bits16, R0, R10, Header + 6);
        code.Compute(R0, And, 0xff3f);
        code.JumpIf(R0, IsOther, 0, "bridge");
        code.Set(R2, EthernetBytes + IPv4Bytes + TcpFlags);
        code.Mark("flags");
        LoadBytes(code, null, Transport, 1, "bridge");
        code.Load(Bits8, R0, R10, Transport);
        code.Compute(R0, And, Syn | Ack);
        code.JumpIf(R0, IsEqual, Syn, "bridge");
        code.Mark("target agrees");
    }

    /// <summary>Redirects to the link in R7. For a veth this skips the backlog queue, and sets the packet type to PACKET_HOST, or the container would drop it.</summary>
    private static void Send(BpfAssembler code, FastPathUplinks uplinks, Encapsulation? flowCache)
    {
        code.JumpIf(R7, IsEqual, uplinks.Vxlan, "VXLAN");
        code.Jump("veth");
        code.Mark("arrived");
        code.JumpIf(R7, IsEqual, uplinks.Vxlan, "bridge");
        code.JumpIf(R7, IsEqual, uplinks.Direct, "bridge");
        flowCache?.NoteArrival(uplinks.Vxlan);
        code.Mark("veth");
        code.Copy(R1, R6);
        code.Set(R2, 0);
        code.Call(BpfFunction.ChangeType);
        SendOnVeth(code, uplinks);
        code.Mark("VXLAN");
        flowCache?.Send();
        code.Copy(R1, R7);
        Redirect(code, BpfFunction.Redirect);
    }

    private static void SendOnVeth(BpfAssembler code, FastPathUplinks uplinks)
    {
        code.Copy(R1, R7);
        Redirect(code, uplinks.UsesVeth ? BpfFunction.Redirect : BpfFunction.RedirectPeer);
    }
}
