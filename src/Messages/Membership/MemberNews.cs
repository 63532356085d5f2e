namespace MeshNet.Messages;

/// <summary>A request to join from a node that holds the mesh's secret. Retried until answered, so it may arrive more than once.</summary>
public sealed record JoinRequest(MemberClaim Joiner) : IWireMessage
{
    /// <summary>The contact has answered no <see cref="LinkProbe"/>, so the claim may be wrong about NAT. No other host admits it.</summary>
    public bool IsUnchecked { get; init; }

    public WireType Type => WireType.JoinRequest;

    public void Write(WireWriter writer)
    {
        Joiner.Write(writer);
        writer.Raw(IsUnchecked ? [1] : []);
    }

    public static JoinRequest Read(ref WireReader reader) => new(MemberClaim.Read(ref reader)) { IsUnchecked = !reader.AtEnd && reader.Byte() == 1 };
}

/// <summary>Accepts a join: every member that the answering node knows, itself included.</summary>
public sealed record JoinAccept(IReadOnlyList<MemberClaim> Members) : IWireMessage
{
    public WireType Type => WireType.JoinAccept;

    public void Write(WireWriter writer) => MemberClaim.WriteAll(writer, Members);

    public static JoinAccept Read(ref WireReader reader) => new(MemberClaim.ReadAll(ref reader));
}

/// <summary>The answer to a <see cref="JoinRequest"/> that cannot be granted.</summary>
/// <param name="Reason">Continues a sentence that begins with the address of the node that answers.</param>
public sealed record JoinRefusal(string Reason) : IWireMessage
{
    private const int ReasonBytesMax = 512;

    public WireType Type => WireType.JoinRefusal;

    public void Write(WireWriter writer) => writer.Text(Reason);

    public static JoinRefusal Read(ref WireReader reader) => new(reader.Text(ReasonBytesMax));
}

/// <summary>Membership updates, pushed as soon as they are known.</summary>
public sealed record MemberNews(IReadOnlyList<MemberClaim> Claims) : IWireMessage
{
    public WireType Type => WireType.MemberNews;

    public void Write(WireWriter writer) => MemberClaim.WriteAll(writer, Claims);

    public static MemberNews Read(ref WireReader reader) => new(MemberClaim.ReadAll(ref reader));
}

/// <summary>The sender's whole member table, sent when two tables differ. Deaths in it may be stale, so they count as suspicions.</summary>
public sealed record MemberSync(bool WantsReply, IReadOnlyList<MemberClaim> Members) : IWireMessage
{
    public WireType Type => WireType.MemberSync;

    public void Write(WireWriter writer)
    {
        writer.Boolean(WantsReply);
        MemberClaim.WriteAll(writer, Members);
    }

    public static MemberSync Read(ref WireReader reader) => new(reader.Boolean(), MemberClaim.ReadAll(ref reader));
}

/// <summary>Proof that two machines share a node id (R9): both addresses answered at once, with different start nonces.</summary>
public sealed record IdentityConflict(NodeId Id, IPEndPoint FirstAddress, ulong FirstNonce, IPEndPoint SecondAddress, ulong SecondNonce)
    : IWireMessage
{
    public WireType Type => WireType.IdentityConflict;

    public void Write(WireWriter writer)
    {
        writer.Node(Id);
        writer.SocketAddress(FirstAddress);
        writer.UInt64(FirstNonce);
        writer.SocketAddress(SecondAddress);
        writer.UInt64(SecondNonce);
    }

    public static IdentityConflict Read(ref WireReader reader) =>
        new(reader.Node(), reader.SocketAddress(), reader.UInt64(), reader.SocketAddress(), reader.UInt64());
}

/// <summary>The answer to a node that an epoch has removed (R12): withdraw, and join again as a new one.</summary>
public sealed record RemovalNotice(NodeId Removed) : IWireMessage
{
    public WireType Type => WireType.RemovalNotice;

    public void Write(WireWriter writer) => writer.Node(Removed);

    public static RemovalNotice Read(ref WireReader reader) => new(reader.Node());
}
