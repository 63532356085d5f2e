namespace MeshNet.Messages;

/// <summary>Tells a removed host of its removal, under the retired key that it still uses.</summary>
public sealed record LockoutNotice(NodeId Removed) : IWireMessage
{
    public WireType Type => WireType.LockoutNotice;

    public void Write(WireWriter writer) => writer.Node(Removed);

    public static LockoutNotice Read(ref WireReader reader) => new(reader.Node());
}

/// <summary>A locked-out host's statement that it has withdrawn (R20). Its log no longer replicates, so this is accepted under a retired key.</summary>
/// <param name="Proof">A MAC under the agreement of both hosts' keys, since other removed hosts have that retired key too.</param>
/// <param name="Grantees">Hosts to which it has granted blocks, at most <see cref="GranteesMax"/>.</param>
public sealed record Withdrawal(UInt128 Proof, ImmutableArray<NodeId> Grantees) : IWireMessage
{
    /// <summary>Keeps the message within one datagram.</summary>
    public const int GranteesMax = 32;

    public WireType Type => WireType.Withdrawal;

    public void Write(WireWriter writer)
    {
        writer.UInt128(Proof);
        writer.Varint((ulong)Grantees.Length);
        foreach (NodeId grantee in Grantees)
        {
            writer.Node(grantee);
        }
    }

    public static Withdrawal Read(ref WireReader reader)
    {
        UInt128 proof = reader.UInt128();
        int count = reader.Count(16);
        if (count > GranteesMax)
        {
            throw new WireFormatException($"a withdrawal names {count} hosts, and at most {GranteesMax} are allowed");
        }

        NodeId[] grantees = new NodeId[count];
        for (int i = 0; i < count; i++)
        {
            grantees[i] = reader.Node();
        }

        return new(proof, [.. grantees]);
    }
}
