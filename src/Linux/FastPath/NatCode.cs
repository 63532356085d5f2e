using MeshNet.Linux.Bpf;
using static MeshNet.Linux.Bpf.BpfOperation;
using static MeshNet.Linux.Bpf.BpfRegister;
using static MeshNet.Linux.Bpf.BpfSize;
using static MeshNet.Linux.Bpf.BpfTest;
using static MeshNet.Linux.FastPath.FrameCode;

namespace MeshNet.Linux.FastPath;

/// <summary>
/// The part of <see cref="FastPathProgram"/> that translates a single-interface container's IPv4 TCP without state.
/// Conntrack does not know those flows, so it also translates the ICMP errors that quote them. R9 holds the
/// <see cref="NatEntry"/>. It jumps to "bridge" with a frame that it leaves, and to "drop" with one that is half done.
/// </summary>
internal sealed class NatCode(BpfAssembler code)
{
    /// <summary>The stack offset of a map's key.</summary>
    private const short Key = -96;

    // Offsets in an IPv4 header.
    private const int Fragment = 6;
    private const int TimeToLive = 8;
    private const int Protocol = 9;
    private const int Checksum = 10;
    private const int SourceAddress = 12;
    private const int DestinationAddress = 16;

    private const int PlainHeader = 0x45;
    private const int Loopback = 127;
    private const int TcpChecksum = 16;

    private const int Icmp = 1;
    private const int IcmpBytes = 8;
    private const int Unreachable = 3;
    private const int TimeExceeded = 11;
    private const int ParameterProblem = 12;

    /// <summary>The stack offsets of an ICMP error, and of the IPv4 header that it quotes.</summary>
    private const short IcmpHeader = Header + IPv4Bytes;
    private const short Quoted = IcmpHeader + IcmpBytes;

    /// <summary>BPF_F_PSEUDO_HDR of linux/bpf.h.</summary>
    private const int InPseudoHeader = 0x10;

    /// <summary>Falls through with a translated frame, and the link for it in R7.</summary>
    /// <param name="entries">The descriptor of the map with a <see cref="NatEntry"/> for each link.</param>
    /// <param name="targets">The descriptor of the map with a <see cref="FastTarget"/> for each MAC.</param>
    public void Translate(FastPathUplinks uplinks, int entries, int targets)
    {
        FindEntry(entries);
        code.Load(Bits32, R7, R9, NatEntry.TargetLinkOffset);
        code.JumpIf(R7, IsEqual, 0, "inbound");
        CheckMac(MacAddress.Length);
        TranslateAddress(own: SourceAddress, peer: DestinationAddress);
        code.Jump("translated");

        code.Mark("inbound");
        CopyBytes(code, Bits16, (R10, Key), (R9, NatEntry.LeavingOffset), MacAddress.Length);
        LookUp(code, targets, Key, "bridge");
        code.Load(Bits32, R7, R0, 0);
        code.JumpIf(R7, IsEqual, uplinks.Vxlan, "bridge");
        code.JumpIf(R7, IsEqual, uplinks.Direct, "bridge");
        TranslateAddress(own: DestinationAddress, peer: SourceAddress);

        code.Mark("translated");
        CountHop();
        PointAtEntry(NatEntry.LeavingOffset);
        StoreBytes(code, null, FrameMacs.Bytes, "drop");
    }

    private void FindEntry(int entries)
    {
        Expect(code, Bits16, R10, EtherType, IPv4, "bridge");
        Expect(code, Bits8, R10, Header, PlainHeader, "bridge");
        code.Load(Bits16, R0, R10, Header + Fragment);
        code.Compute(R0, And, 0xff3f);
        code.JumpIf(R0, IsOther, 0, "bridge");
        code.Load(Bits8, R0, R10, Header + TimeToLive);
        code.JumpIf(R0, IsBelow, 2, "bridge");
        CopyBytes(code, Bits32, (R10, Key), (R6, LinkIndex), sizeof(int));
        LookUp(code, entries, Key, "bridge");
        code.Copy(R9, R0);
        CheckMac(0);

        // The gateway answers a packet that is too large. Coalesced segments are split where they leave the host.
        code.Load(Bits32, R0, R6, SegmentBytes);
        code.JumpIf(R0, IsOther, 0, "fits");
        code.Load(Bits32, R0, R6, Length);
        code.Load(Bits32, R1, R9, NatEntry.FrameBytesMaxOffset);
        code.JumpIf(R0, IsAbove, R1, "bridge");
        code.Mark("fits");
    }

    /// <param name="offset">In the Ethernet header.</param>
    private void CheckMac(int offset)
    {
        for (int at = offset; at < offset + MacAddress.Length; at += sizeof(ushort))
        {
            Compare(Bits16, Frame + at, IsOther, NatEntry.ArrivingOffset + at);
        }
    }

    /// <summary>Lowers the TTL as the gateway does, because ingress recognises its packets by their TTL.</summary>
    private void CountHop()
    {
        // The TTL is the lower byte of this word.
        const short Word = Header + TimeToLive;
        code.Load(Bits16, R3, R10, Word);
        code.Copy(R4, R3);
        code.Compute(R4, Add, -1);
        code.Store(Bits16, R10, Word, R4);
        Adjust(BpfFunction.AdjustHeaderChecksum, Header + Checksum, sizeof(ushort), "drop");
        StoreBytes(code, Word, sizeof(ushort), "drop", at: Word - Frame);
    }

    /// <param name="own">The offset of the container's address in the IPv4 header.</param>
    /// <param name="peer">That of the other address.</param>
    private void TranslateAddress(int own, int peer)
    {
        Compare(Bits32, Header + own, IsOther, NatEntry.OwnOffset);
        Expect(code, Bits8, R10, Header + Protocol, Tcp, "error");
        CheckPeer(Header + peer);
        LoadAddresses();
        const int Flags = InPseudoHeader | sizeof(uint);
        Adjust(BpfFunction.AdjustTransportChecksum, Header + IPv4Bytes + TcpChecksum, Flags, "bridge");
        code.Jump("outer header");

        // The quoted packet went the other way.
        code.Mark("error");
        ReadError();
        Compare(Bits32, Quoted + peer, IsOther, NatEntry.OwnOffset);
        CheckPeer(Quoted + own);

        // The host may report an error, but a container sends one only where it could send TCP.
        if (own == SourceAddress)
        {
            CheckPeer(Header + peer);
        }

        Replace(Quoted, peer);

        code.Mark("outer header");
        Replace(Header, own);
    }

    /// <summary>Falls through for an ICMP error that quotes TCP.</summary>
    private void ReadError()
    {
        Expect(code, Bits8, R10, Header + Protocol, Icmp, "bridge");
        LoadBytes(code, IcmpHeader - Frame, IcmpHeader, IcmpBytes + IPv4Bytes, "bridge");
        code.Load(Bits8, R0, R10, IcmpHeader);
        code.JumpIf(R0, IsEqual, Unreachable, "quotes");
        code.JumpIf(R0, IsEqual, TimeExceeded, "quotes");
        code.JumpIf(R0, IsOther, ParameterProblem, "bridge");
        code.Mark("quotes");
        Expect(code, Bits8, R10, Quoted + Protocol, Tcp, "bridge");
    }

    /// <summary>Falls through for an address outside of the network that is neither the host nor a loopback.</summary>
    private void CheckPeer(int address)
    {
        code.Load(Bits8, R0, R10, (short)address);
        code.JumpIf(R0, IsEqual, Loopback, "bridge");
        Compare(Bits32, address, IsEqual, NatEntry.HostOffset);
        code.Load(Bits32, R1, R9, NatEntry.MaskOffset);
        code.Compute(R0, And, R1);
        code.Load(Bits32, R1, R9, NatEntry.SubnetOffset);
        code.JumpIf(R0, IsEqual, R1, "bridge");
    }

    /// <summary>Leaves the frame if a field on the stack, which R0 keeps, and the entry's pass a test.</summary>
    private void Compare(BpfSize size, int onStack, BpfTest test, int inEntry)
    {
        code.Load(size, R0, R10, (short)onStack);
        code.Load(size, R1, R9, (short)inEntry);
        code.JumpIf(R0, test, R1, "bridge");
    }

    /// <summary>Writes the translated address. The header's sum stays, and so does that of an ICMP error.</summary>
    /// <param name="header">The stack offset of an IPv4 header.</param>
    private void Replace(int header, int address)
    {
        LoadAddresses();
        Adjust(BpfFunction.AdjustHeaderChecksum, header + Checksum, sizeof(uint), "drop");
        PointAtEntry(NatEntry.TranslatedOffset);
        StoreBytes(code, null, sizeof(uint), "drop", at: header + address - Frame);
    }

    private void LoadAddresses()
    {
        code.Load(Bits32, R3, R9, NatEntry.OwnOffset);
        code.Load(Bits32, R4, R9, NatEntry.TranslatedOffset);
    }

    /// <summary>Adjusts a checksum for a field that changes from R3 to R4.</summary>
    /// <param name="checksum">Its offset, as if the whole frame were on the stack.</param>
    /// <param name="flags">With the field's size.</param>
    private void Adjust(BpfFunction function, int checksum, int flags, string otherwise)
    {
        code.Copy(R1, R6);
        code.Set(R2, checksum - Frame);
        code.Set(R5, flags);
        code.Call(function);
        code.JumpIf(R0, IsOther, 0, otherwise);
    }

    private void PointAtEntry(int field)
    {
        code.Copy(R3, R9);
        code.Compute(R3, Add, field);
    }
}
