using MeshNet.Actors.Gossip;
using MeshNet.Protocol;
using MeshNet.Protocol.Bootstrap;

namespace MeshNet.Daemon.Mesh;

/// <summary>What the bootstrap persists. Unlike a mesh's state, it survives a failed join and a leave; only a reset erases it.</summary>
internal sealed class BootstrapRows(IDurableStore store)
{
    private const string Bucket = "bootstrap";

    private static readonly byte[] VoteKey = "vote"u8.ToArray();
    private static readonly byte[] LeftKey = "left"u8.ToArray();

    /// <summary>This host was taken out of a mesh on purpose, so it neither joins nor founds one by itself.</summary>
    public bool HasLeft => Read(LeftKey) is not null;

    /// <exception cref="WireFormatException">The row is damaged.</exception>
    public FounderVote? ReadVote() => Read(VoteKey) is { } row ? FounderVote.Decode(row) : null;

    public void Save(FounderVote? vote) => store.Commit([new StoreWrite(Bucket, VoteKey, vote?.Encode())]);

    public void MarkLeft() => store.Commit([new StoreWrite(Bucket, LeftKey, [1])]);

    private byte[]? Read(byte[] key) => store.Read(Bucket).Where(row => row.Key.AsSpan().SequenceEqual(key)).Select(row => row.Value).FirstOrDefault();
}
