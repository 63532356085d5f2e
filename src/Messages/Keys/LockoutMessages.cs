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
public sealed record Withdrawal(UInt128 Proof) : IWireMessage
{
    public WireType Type => WireType.Withdrawal;

    public void Write(WireWriter writer) => writer.UInt128(Proof);

    public static Withdrawal Read(ref WireReader reader) => new(reader.UInt128());
}
