using MeshNet.Actors.Gossip;
using MeshNet.Actors.Identity;
using MeshNet.Hosting.Storage;
using MeshNet.Protocol;
using MeshNet.Protocol.Mesh;

namespace MeshNet.Daemon.Mesh;

/// <summary>Erases a host's mesh state: first its rows, then its start witness file.</summary>
public static class StateEraser
{
    private static readonly string[] Known =
    [
        NodeIdentityStore.Bucket, "peers", "node", Buckets.Log, Buckets.Replica, Buckets.Watermark, Buckets.Binding, Buckets.Pool,
        Buckets.Mirror, Buckets.Address, Buckets.Endpoint, Buckets.Ballot, Buckets.Quarantine, Buckets.Keyring, Buckets.PublicKey,
        Buckets.Skipped, Buckets.Invitation, Buckets.Clients,
    ];

    public static void Erase(IDurableStore store, string stateDirectory)
    {
        store.Commit([.. Known.SelectMany(bucket => store.Read(bucket).Select(row => new StoreWrite(bucket, row.Key, null)))]);
        File.Delete(Path.Combine(stateDirectory, "last-start"));
        StoreCopy.DeleteAll(stateDirectory);
        store.Scrub();
    }
}
