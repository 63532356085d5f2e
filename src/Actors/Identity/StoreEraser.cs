using System.Text;
using MeshNet.Actors.Gossip;
using MeshNet.Protocol;
using MeshNet.Protocol.Mesh;

namespace MeshNet.Actors.Identity;

/// <summary>Erases a mesh from a host's store, so that none of its keys can be read there.</summary>
public static class StoreEraser
{
    private static readonly string[] Known =
    [
        NodeIdentityStore.Bucket, "peers", "node", Buckets.Log, Buckets.Replica, Buckets.Watermark, Buckets.Binding,
        Buckets.Pool, Buckets.Mirror, Buckets.Address, Buckets.Endpoint, Buckets.Ballot, Buckets.Quarantine,
        Buckets.Keyring, Buckets.PublicKey, Buckets.Skipped, Buckets.Invitation, Buckets.Clients,
        Buckets.BootLabels, Buckets.Connections, Buckets.Edges, Buckets.ContainerNetworks, Buckets.FormerSubnet,
        Buckets.ImageLabels, Buckets.FailedStarts, Buckets.FormerSelf, Buckets.RemovedCopies, Buckets.EngineDirectories,
        Buckets.Rejoin, Buckets.Reconnections,
    ];

    /// <summary>What describes the machine and its containers, and so outlasts an id.</summary>
    private static readonly string[] s_ofMachine =
    [
        NodeIdentityStore.Bucket, "node", Buckets.BootLabels, Buckets.Connections, Buckets.ContainerNetworks,
        Buckets.ImageLabels, Buckets.FailedStarts, Buckets.EngineDirectories,
        Buckets.Rejoin, Buckets.Reconnections,
    ];

    /// <summary>
    /// The writes that erase what belongs to the former id. The keys that clients and edges know pass to the new id,
    /// except on a clone.
    /// </summary>
    public static IEnumerable<StoreWrite> ForNewId(IDurableStore store, FormerSelf former)
    {
        IEnumerable<StoreWrite> deletions =
            from bucket in Known.Except(s_ofMachine)
            where former.IsClone || bucket != Buckets.Clients
            from row in store.Read(bucket)
            select new StoreWrite(bucket, row.Key, null);
        IEnumerable<StoreWrite> edges =
            from row in store.Read(Buckets.Edges)
            where !former.IsClone && Encoding.ASCII.GetString(row.Key) == $"{former.Id}"
            select new StoreWrite(Buckets.Edges, Encoding.ASCII.GetBytes($"{former.Successor}"), row.Value);
        return [.. deletions, .. edges];
    }

    /// <summary>
    /// The writes that erase the original's keys from a host that has rejoined, and then proves a clone.
    /// </summary>
    public static IEnumerable<StoreWrite> ForClone(IDurableStore store) =>
        from bucket in new[] { Buckets.Clients, Buckets.Edges }
        from row in store.Read(bucket)
        select new StoreWrite(bucket, row.Key, null);

    /// <param name="deleteFiles">Deletes the state beside the store, before a full disk can fail the scrub.</param>
    public static void Erase(IDurableStore store, Action deleteFiles)
    {
        IEnumerable<StoreWrite> deletions =
            from bucket in Known
            from row in store.Read(bucket)
            select new StoreWrite(bucket, row.Key, null);
        store.Commit([.. deletions]);
        deleteFiles();
        store.Scrub();
    }
}
