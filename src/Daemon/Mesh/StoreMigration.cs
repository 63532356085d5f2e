using MeshNet.Actors.Gossip;
using MeshNet.Hosting.Underlay;
using MeshNet.Protocol;
using MeshNet.Protocol.Lifecycle.Procedures;
using MeshNet.Protocol.Mesh;
using MeshNet.Protocol.Ownership;
using MeshNet.Protocol.Policy;

namespace MeshNet.Daemon.Mesh;

/// <summary>
/// Completes the rows that an earlier release has stored for this host alone, so that their readers know one shape. The
/// layout stays, so the last release still opens the store. Replicated records keep their bytes, which hosts compare.
/// </summary>
public static class StoreMigration
{
    /// <param name="hasExternalSetting">The settings give this host a public address.</param>
    /// <exception cref="StoreException">The write failed. The next start tries again.</exception>
    public static void Run(IDurableStore store, bool hasExternalSetting)
    {
        StoreWrite[] completed =
        [
            .. Complete(store, Buckets.Address, fieldsMax: 3, row => AddressRows.ReadValue(row)),
            .. Complete(store, Buckets.Connections, fieldsMax: 2, row => ConnectionRecord.Decode(row)),
        ];
        if (completed.Length > 0)
        {
            store.Commit(completed);
        }

        NodeRows rows = new(store);
        if (rows.Underlay is { JoinedOver: null } last)
        {
            bool hasFounded = new LifeRows(store.Read).Founds;
            bool hasExternal = hasExternalSetting || rows.ExternalFlag is not null;
            ValueArray<IPNetwork> subnets = JoinedSubnets.Recall(last, hasFounded, rows.Contacts, hasExternal);
            rows.Remember(last with { JoinedOver = subnets });
        }
    }

    /// <summary>Later releases have appended fields, each of which is a zero byte when it is empty.</summary>
    private static IEnumerable<StoreWrite> Complete(
        IDurableStore store, string bucket, int fieldsMax, Action<byte[]> decode) =>
        from row in store.Read(bucket)
        let whole = Enumerable.Range(0, fieldsMax + 1)
            .Select(missing => (byte[])[.. row.Value, .. new byte[missing]])
            .FirstOrDefault(value => IsWhole(value, decode))
        where whole?.Length > row.Value.Length
        select new StoreWrite(bucket, row.Key, whole);

    private static bool IsWhole(byte[] row, Action<byte[]> decode)
    {
        try
        {
            decode(row);
            return true;
        }
        catch (WireFormatException)
        {
            // If no length fits, the row is damaged, which its reader reports.
            return false;
        }
    }
}
