namespace MeshNet.Protocol.Bootstrap;

/// <summary>A datagram between hosts that share the bootstrap secret, but not necessarily a mesh.</summary>
/// <param name="Round">A nonce that the answer repeats, so that a late or replayed answer does not count.</param>
/// <param name="Target">The address that was probed. A host with several addresses may answer from another.</param>
/// <param name="Address">The sender's advertised address.</param>
public closed record SeedMessage(ulong Round, IPEndPoint Target, IPEndPoint Address)
{
    private const byte ProbeType = 1;
    private const byte AnswerType = 2;

    public SeedRole Role { get; init; }

    /// <summary>Identifies the sender's attempt to found a mesh; 0 if it makes none.</summary>
    public ulong Ballot { get; init; }

    public byte[] Encode()
    {
        WireWriter writer = new();
        writer.Byte(this is SeedAnswer ? AnswerType : ProbeType);
        writer.UInt64(Round);
        writer.SocketAddress(Target);
        writer.SocketAddress(Address);
        writer.Byte((byte)Role);
        writer.UInt64(Ballot);
        if (this is SeedAnswer answer)
        {
            writer.UInt64(answer.Host);
            writer.UInt64(answer.Vote);
            writer.Boolean(answer.IsReady);
            writer.UInt128(answer.Mesh.Value);
        }

        return writer.ToArray();
    }

    /// <summary>Bytes after the known fields belong to a later version. So does an unknown role, which never counts as waiting.</summary>
    /// <exception cref="WireFormatException">The bytes are not a message of this version.</exception>
    public static SeedMessage Decode(ReadOnlySpan<byte> bytes)
    {
        WireReader reader = new(bytes);
        return reader.Byte() switch
        {
            ProbeType => new SeedProbe(reader.UInt64(), reader.SocketAddress(), reader.SocketAddress()) { Role = (SeedRole)reader.Byte(), Ballot = reader.UInt64() },
            AnswerType => new SeedAnswer(reader.UInt64(), reader.SocketAddress(), reader.SocketAddress())
            {
                Role = (SeedRole)reader.Byte(),
                Ballot = reader.UInt64(),
                Host = reader.UInt64(),
                Vote = reader.UInt64(),
                IsReady = reader.Boolean(),
                Mesh = new(reader.UInt128()),
            },
            byte type => throw new WireFormatException($"bootstrap message type {type} is not known to this version"),
        };
    }
}

/// <summary>Asks a seed whether it is a member. With a ballot, it also asks for the seed's vote.</summary>
public sealed record SeedProbe(ulong Round, IPEndPoint Target, IPEndPoint Address) : SeedMessage(Round, Target, Address);

public sealed record SeedAnswer(ulong Round, IPEndPoint Target, IPEndPoint Address) : SeedMessage(Round, Target, Address)
{
    /// <summary>Random for each run of a waiting host. It shows that two addresses are one host.</summary>
    public ulong Host { get; init; }

    /// <summary>The ballot that the sender has voted for; 0 for none.</summary>
    public ulong Vote { get; init; }

    /// <summary>The sender has listened for the stable margin, and knows of no mesh.</summary>
    public bool IsReady { get; init; }

    /// <summary>A member's mesh.</summary>
    public ClusterId Mesh { get; init; }
}

public enum SeedRole : byte
{
    Waiting = 0,
    Member = 1,

    /// <summary>A member of a mesh whose key is not the bootstrap secret, as after a key rotation.</summary>
    MemberWithOtherKey = 2,
}

/// <summary>A promise to support no other founder. It is stored, and holds until the founder's address says that the ballot is over.</summary>
public sealed record FounderVote(ulong Ballot, IPEndPoint Founder)
{
    public byte[] Encode()
    {
        WireWriter writer = new();
        writer.UInt64(Ballot);
        writer.SocketAddress(Founder);
        return writer.ToArray();
    }

    /// <exception cref="WireFormatException">The row is damaged.</exception>
    public static FounderVote Decode(ReadOnlySpan<byte> bytes)
    {
        WireReader reader = new(bytes);
        return new(reader.UInt64(), reader.SocketAddress());
    }
}
