using MeshNet.Protocol.Endpoints;
using MeshNet.Protocol.Epochs;
using MeshNet.Protocol.Ipam;
using MeshNet.Protocol.Keys;
using MeshNet.Protocol.Networks;
using MeshNet.Protocol.Ownership;
using MeshNet.Protocol.Replication;

namespace MeshNet.Protocol.Mesh;

/// <summary>
/// Skips and deletes store rows that cannot be decoded, so that one bad row does not stop the host. Their content is relearnt from the other hosts and from Docker.
/// </summary>
internal sealed class DamagedRows(ReadBucket read, Outbox outbox)
{
    private readonly SortedSet<(string Bucket, string Key)> _found = new(Comparer<(string Bucket, string Key)>.Create(
        (left, right) => left.Bucket != right.Bucket ? string.CompareOrdinal(left.Bucket, right.Bucket) : string.CompareOrdinal(left.Key, right.Key)));

    /// <summary>A row that <see cref="UnreadableRecords.ReasonToRetire"/> depends on is corrupt in our own log. It is kept, so every start finds it.</summary>
    public bool HasLostGrants { get; private set; }

    public bool AreIn(string bucket) => _found.Any(row => row.Bucket == bucket);

    public IEnumerable<KeyValuePair<byte[], byte[]>> Read(string bucket) => read(bucket).Where(row => IsSound(bucket, row.Key, row.Value));

    private bool IsSound(string bucket, byte[] key, byte[] value)
    {
        try
        {
            Decode(bucket, key, value);
            return true;
        }
        catch (WireFormatException damage)
        {
            if (bucket == Buckets.Log && key is [(byte)RecordKind.GrantTaken, ..])
            {
                HasLostGrants = true;
            }
            else if (_found.Add((bucket, Convert.ToHexString(key))))
            {
                outbox.WriteLater(bucket, key, null);
                outbox.Announce(MeshProblems.RowDropped.Raise(bucket, (bucket, error: damage.Message)));
            }

            return false;
        }
    }

    private static object? Decode(string bucket, byte[] key, byte[] value) => bucket switch
    {
        Buckets.Log => LogRows.Entry(key, value),
        Buckets.Replica => (LogRows.Owner(key), LogRows.Entry(key.AsSpan(LogRows.OwnerBytes), value)),
        Buckets.Watermark => (LogRows.Owner(key), LogRows.ReadWatermark(value)),
        Buckets.Binding => NetworkBinding.Decode("", value),
        Buckets.Pool => ProvisionalPool.Decode(new WireReader(key).Network(), value),
        Buckets.FormerSubnet => FormerSubnet.Decode(value),
        Buckets.RemovedCopies => NetworkUse.Decode(value),
        Buckets.Mirror => new WireReader(key).Network(),
        Buckets.Address => (AddressRows.ReadKey(key), AddressRows.ReadValue(value)),
        Buckets.Endpoint => OwnEndpoint.Decode(new WireReader(key).Endpoint(), value),
        Buckets.Ballot => AcceptorState.Decode(value),
        Buckets.FormerSelf => FormerSelf.Decode(value),
        Buckets.Skipped => SkippedVersions.Decode(value),
        Buckets.PublicKey => KnownKeys.FromRow(key, value),
        _ => null,
    };
}
