namespace MeshNet.Protocol.Lifecycle.Procedures;

/// <summary>The rows from which a start learns that a procedure was cut short.</summary>
public sealed class LifeRows(ReadBucket read)
{
    public const string Bucket = "node";

    private static readonly byte[] s_founds = "founds"u8.ToArray();
    private static readonly byte[] s_erasable = "erasable"u8.ToArray();

    /// <summary>Commits an init or join.</summary>
    public static StoreWrite Settled => new(Bucket, s_erasable, null);

    /// <summary>Commits a leave.</summary>
    public static StoreWrite Erasable => new(Bucket, s_erasable, [1]);

    /// <summary>This host created its mesh.</summary>
    public bool Founds => Has(s_founds);

    /// <summary>An init or join is unfinished, or a leave has finished.</summary>
    public bool IsErasable => Has(s_erasable);

    public bool IsJoining => IsErasable && !Founds;

    /// <summary>For a founder that takes a new id.</summary>
    public static StoreWrite NoFounder => new(Bucket, s_founds, null);

    /// <summary>Whether the actors start for a join: a first one, or one under a new id.</summary>
    public bool MustJoin(NodeId self) =>
        IsJoining || (FormerSelf.Read(read, self) is not null && !MeshLoader.HasJoined(read));

    public static ImmutableArray<StoreWrite> Begun(bool founds) =>
        [new(Bucket, s_founds, founds ? [1] : null), Erasable];

    private bool Has(byte[] key) => read(Bucket).Any(row => row.Key.AsSpan().SequenceEqual(key));
}
