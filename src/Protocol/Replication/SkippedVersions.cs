namespace MeshNet.Protocol.Replication;

/// <summary>
/// The versions of this node's log that lie between the last record of one start and the epoch of the next. This store never wrote them, so a peer that holds one
/// proves a rollback (R9). They are stored, because a restored host may restart several times before it reaches a peer.
/// </summary>
public sealed class SkippedVersions
{
    private const int StartsMax = 256;

    private readonly List<(LogVersion After, uint Epoch)> _gaps = [];

    /// <summary>Loads the gaps of earlier starts, and adds the one before this start.</summary>
    public SkippedVersions(NodeLog own, uint epoch, ReadBucket read, Outbox outbox)
    {
        // The row is keyed by node id, because a reset by an earlier version leaves it behind.
        byte[] key = LogRows.OwnerKey(own.Owner);
        _gaps.AddRange(read(Buckets.Skipped).Where(row => row.Key.AsSpan().SequenceEqual(key)).SelectMany(row => Decode(row.Value)).TakeLast(StartsMax - 1));
        _gaps.Add((own.Watermark, epoch));

        // The row is needed only once this start has written a record, and then shares that record's commit.
        outbox.WriteLater(Buckets.Skipped, key, Encode());
    }

    public bool Contains(LogVersion version) => _gaps.Exists(gap => version > gap.After && version.Epoch < gap.Epoch);

    /// <exception cref="WireFormatException">The row is damaged.</exception>
    internal static List<(LogVersion After, uint Epoch)> Decode(ReadOnlySpan<byte> row)
    {
        List<(LogVersion After, uint Epoch)> gaps = [];
        for (WireReader reader = new(row); !reader.AtEnd;)
        {
            gaps.Add((reader.Version(), reader.Version().Epoch));
        }

        return gaps;
    }

    private byte[] Encode()
    {
        WireWriter writer = new();
        foreach ((LogVersion after, uint epoch) in _gaps)
        {
            writer.Version(after);
            writer.Version(new(epoch, 0));
        }

        return writer.ToArray();
    }
}
