using System.Text;
using MeshNet.Protocol.Endpoints;
using MeshNet.Protocol.Ipam;
using MeshNet.Protocol.Networks;
using MeshNet.Protocol.Ownership;
using MeshNet.Protocol.Replication;

namespace MeshNet.Protocol.Mesh;

/// <summary>Restores a node's state and promises from disk.</summary>
public static class MeshLoader
{
    /// <summary>This node's own log.</summary>
    public static NodeLog LoadOwn(NodeId self, ReadBucket read)
    {
        LogEntry[] entries = [.. read(Buckets.Log).Select(row => LogRows.Entry(row.Key, row.Value))];
        LogVersion watermark = LogVersion.Zero;
        foreach ((byte[] key, byte[] value) in read(Buckets.Watermark))
        {
            watermark = LogRows.Owner(key) == self ? LogRows.ReadWatermark(value) : watermark;
        }

        NodeLog log = new(self);
        log.Replace(entries, watermark);
        return log;
    }

    /// <summary>This node has synced and written its node record, so peers may depend on it: see <see cref="PendingJoin"/>.</summary>
    public static bool HasJoined(ReadBucket read)
    {
        DamagedRows rows = new(read, new Outbox());
        return rows.Read(Buckets.Replica).Any()
            && rows.Read(Buckets.Log).Select(row => LogRows.Entry(row.Key, row.Value)).Any(entry => entry.Key == RecordKey.Node && entry.Value is not null);
    }

    /// <summary>The stored replicas of other nodes' logs.</summary>
    public static IEnumerable<NodeLog> LoadReplicas(NodeId self, ReadBucket read)
    {
        SortedDictionary<NodeId, List<LogEntry>> entries = [];
        foreach ((byte[] key, byte[] value) in read(Buckets.Replica))
        {
            NodeId owner = LogRows.Owner(key);
            if (!entries.TryGetValue(owner, out List<LogEntry>? list))
            {
                entries[owner] = list = [];
            }

            list.Add(LogRows.Entry(key.AsSpan(LogRows.OwnerBytes), value));
        }

        foreach ((byte[] key, byte[] value) in read(Buckets.Watermark))
        {
            NodeId owner = LogRows.Owner(key);
            if (owner != self)
            {
                NodeLog log = new(owner);
                log.Replace(entries.GetValueOrDefault(owner) ?? [], LogRows.ReadWatermark(value));
                yield return log;
            }
        }
    }

    /// <summary>Where rows of addresses were lost, the endpoints' records still say which are in use.</summary>
    internal static void RebindAddresses(MeshContext context)
    {
        foreach (LogEntry entry in context.Journal.Log.OfKind(RecordKind.Endpoint))
        {
            uint address = EndpointRecord.AddressOf(entry.Value!);
            if (context.Allocators.Find(entry.Key.NetworkId) is { } allocator && allocator.State(address) is null)
            {
                AddressState bound = new(AddressPhase.Bound, entry.Key.EndpointId, TimeSpan.Zero);
                allocator.Load(address, bound, context.Now);
                context.Outbox.Write(Buckets.Address, AddressRows.Key(SpaceId.Of(entry.Key.NetworkId), address), AddressRows.Value(bound));
            }
        }
    }

    internal static void LoadLocal(
        MeshContext context,
        ReadBucket read,
        NetworkService networks,
        PoolService pools,
        ExpectedMirrors mirrors,
        EndpointService endpoints)
    {
        foreach ((byte[] key, byte[] value) in read(Buckets.Address))
        {
            (SpaceId space, uint address) = AddressRows.ReadKey(key);
            context.Allocators.Load(space, address, AddressRows.ReadValue(value));
        }

        foreach (LogEntry entry in context.Journal.Log.OfKind(RecordKind.Network))
        {
            networks.Load(NetworkRecord.Decode(entry.Value!));
        }

        foreach (LogEntry entry in context.Journal.Log.OfKind(RecordKind.Endpoint))
        {
            endpoints.Load(entry.Key);
        }

        foreach ((byte[] key, byte[] value) in read(Buckets.Pool))
        {
            WireReader reader = new(key);
            pools.Load(ProvisionalPool.Decode(reader.Network(), value));
        }

        foreach ((byte[] key, byte[] value) in read(Buckets.FormerSubnet))
        {
            pools.Former.Load(key, value);
        }

        foreach ((byte[] key, byte[] value) in read(Buckets.RemovedCopies))
        {
            networks.Uses.Removed.Load(key, value);
        }

        foreach ((byte[] key, _) in read(Buckets.Mirror))
        {
            WireReader reader = new(key);
            mirrors.Load(reader.Network());
        }

        foreach ((byte[] key, byte[] value) in read(Buckets.Binding))
        {
            networks.Load(NetworkBinding.Decode(Encoding.UTF8.GetString(key), value));
        }

        foreach ((byte[] key, byte[] value) in read(Buckets.Endpoint))
        {
            WireReader reader = new(key);
            endpoints.Load(OwnEndpoint.Decode(reader.Endpoint(), value));
        }

        foreach (NetworkView network in context.Table.Networks)
        {
            context.Allocators.Open(network.Id, network.Record, context.Now);
        }

        context.Allocators.DropUnopened();
    }
}
