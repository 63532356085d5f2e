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
        Buckets.ImageLabels, Buckets.FailedStarts,
    ];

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
