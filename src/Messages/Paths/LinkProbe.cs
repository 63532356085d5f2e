namespace MeshNet.Messages;

/// <summary>A link probe to a relay, or its answer. A table hash shows that the sender's membership runs.</summary>
public interface IHeartbeat : IWireMessage
{
    /// <summary>The sender's advertised address.</summary>
    IPEndPoint Own { get; }

    /// <summary>Of the sender's member table; 0 if the message only tests a link.</summary>
    ulong TableHash { get; }
}

/// <summary>Tests one address of a peer, and asks from where this host's packets arrive there.</summary>
/// <param name="Target">Another host does not answer; default: whoever has the address.</param>
/// <param name="Own">The sender's advertised address.</param>
public sealed record LinkProbe(uint Sequence, NodeId Target, IPEndPoint Own) : IHeartbeat
{
    /// <summary>The sender repeats it, so its source stays a way to reach the sender.</summary>
    public bool KeepsOpen { get; init; }

    /// <summary>Also answer by a new TCP connection to <see cref="Own"/>.</summary>
    public bool WantsDialBack { get; init; }

    public ulong TableHash { get; init; }

    /// <summary>Of the sender's replicas, where the probe stands in for a round of anti-entropy. Otherwise 0.</summary>
    public ulong RootHash { get; init; }

    public WireType Type => WireType.LinkProbe;

    public void Write(WireWriter writer)
    {
        writer.UInt32(Sequence);
        writer.Node(Target);
        writer.SocketAddress(Own);
        writer.Boolean(KeepsOpen);
        writer.Boolean(WantsDialBack);
        writer.UInt64(TableHash);
        writer.UInt64(RootHash);
    }

    public static LinkProbe Read(ref WireReader reader) =>
        new(reader.UInt32(), reader.Node(), reader.SocketAddress())
        {
            KeepsOpen = reader.Boolean(),
            WantsDialBack = reader.Boolean(),
            TableHash = reader.UInt64(),
            RootHash = reader.UInt64(),
        };
}

/// <summary>The answer to a <see cref="LinkProbe"/>.</summary>
/// <param name="Sequence">The probe's, or <see cref="Hint"/>.</param>
/// <param name="Own">The advertised address of the host that answers.</param>
/// <param name="Seen">The probe's source.</param>
/// <param name="Inbound">Of the host that answers.</param>
public sealed record LinkAck(uint Sequence, IPEndPoint Own, IPEndPoint Seen, Inbound Inbound) : IHeartbeat
{
    /// <summary>Nobody asked: a packet came from an address that its sender does not advertise. It may be old, so the sender checks with a probe.</summary>
    public const uint Hint = 0;

    public bool IsDialBack { get; init; }

    /// <summary>The host that answers is not open, and reaches no open host.</summary>
    public bool LacksRelay { get; init; }

    public ulong TableHash { get; init; }

    public WireType Type => WireType.LinkAck;

    public bool NeedsStream => IsDialBack;

    public void Write(WireWriter writer)
    {
        writer.UInt32(Sequence);
        writer.SocketAddress(Own);
        writer.SocketAddress(Seen);
        writer.Byte((byte)Inbound);
        writer.Boolean(IsDialBack);
        writer.Boolean(LacksRelay);
        writer.UInt64(TableHash);
    }

    public static LinkAck Read(ref WireReader reader) =>
        new(reader.UInt32(), reader.SocketAddress(), reader.SocketAddress(), (Inbound)reader.Byte())
        {
            IsDialBack = reader.Boolean(),
            LacksRelay = reader.Boolean(),
            TableHash = reader.UInt64(),
        };
}
