namespace MeshNet.Messages;

/// <summary>
/// SWIM's ping. It names its target, because an address may have passed to another node. <paramref name="TableHash"/> covers the prober's member table: a receiver
/// with a different hash must sync with it. When the probe <paramref name="Introduces"/>, the claims begin with the prober itself and the ack begins with the node
/// that answers.
/// </summary>
public sealed record Probe(uint Sequence, NodeId Target, ulong TableHash, bool Introduces, IReadOnlyList<MemberClaim> Claims)
    : IWireMessage
{
    public WireType Type => WireType.Probe;

    public void Write(WireWriter writer)
    {
        writer.UInt32(Sequence);
        writer.Node(Target);
        writer.UInt64(TableHash);
        writer.Boolean(Introduces);
        MemberClaim.WriteAll(writer, Claims);
    }

    public static Probe Read(ref WireReader reader) =>
        new(reader.UInt32(), reader.Node(), reader.UInt64(), reader.Boolean(), MemberClaim.ReadAll(ref reader));
}

/// <summary>SWIM's ack, sent by the target or relayed by the helper of an indirect probe.</summary>
public sealed record ProbeAck(uint Sequence, IReadOnlyList<MemberClaim> Claims) : IWireMessage
{
    public WireType Type => WireType.ProbeAck;

    public void Write(WireWriter writer)
    {
        writer.UInt32(Sequence);
        MemberClaim.WriteAll(writer, Claims);
    }

    public static ProbeAck Read(ref WireReader reader) => new(reader.UInt32(), MemberClaim.ReadAll(ref reader));
}

/// <summary>Lifeguard's nack: the helper of an indirect probe got no ack either, which shows that the requester's own network works.</summary>
public sealed record ProbeNack(uint Sequence) : IWireMessage
{
    public WireType Type => WireType.ProbeNack;

    public void Write(WireWriter writer) => writer.UInt32(Sequence);

    public static ProbeNack Read(ref WireReader reader) => new(reader.UInt32());
}

/// <summary>SWIM's ping-req: asks a helper to probe <paramref name="Target"/>, in case only the direct path is broken.</summary>
public sealed record ProbeRequest(uint Sequence, NodeId Target, IPEndPoint Address, IReadOnlyList<MemberClaim> Claims) : IWireMessage
{
    public WireType Type => WireType.ProbeRequest;

    public void Write(WireWriter writer)
    {
        writer.UInt32(Sequence);
        writer.Node(Target);
        writer.SocketAddress(Address);
        MemberClaim.WriteAll(writer, Claims);
    }

    public static ProbeRequest Read(ref WireReader reader) =>
        new(reader.UInt32(), reader.Node(), reader.SocketAddress(), MemberClaim.ReadAll(ref reader));
}
