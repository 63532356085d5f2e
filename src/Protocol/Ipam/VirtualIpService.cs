using MeshNet.Protocol.Ownership;

namespace MeshNet.Protocol.Ipam;

/// <summary>
/// Sets an address aside for each virtual IP that this host's containers ask for, and takes it back when no host has
/// asked for it for a while (docs/internals/design/dns.md).
/// </summary>
public sealed class VirtualIpService(MeshContext context, AddressService addresses)
{
    /// <summary>Long enough that a service keeps its address through <c>compose down</c> and <c>up</c>.</summary>
    public static readonly TimeSpan KeepTime = TimeSpan.FromMinutes(10);

    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(5);

    private readonly HashSet<(NetworkId Network, string Name)> _reserving = [];
    private readonly HashSet<RecordKey> _returning = [];
    private readonly Dictionary<RecordKey, TimeSpan> _unusedSince = [];
    private TimeSpan _nextPass;
    private bool _mayAllocate;

    /// <summary>The names for which a host's containers want a virtual IP and the network has none.</summary>
    public static IEnumerable<string> Missing(NetworkView network, NodeId host) =>
        network.Uses.GetValueOrDefault(host) is { VirtualIps.IsEmpty: false } use
            ? use.VirtualIps.Except(network.NamedAddresses.Select(named => NameComparer.Fold(named.Name)))
            : [];

    /// <summary>Brings the next pass forward, so that a new container has its virtual IP before it starts.</summary>
    public void NoteUses() => _nextPass = TimeSpan.Zero;

    /// <param name="mayAllocate">False while this host must not change its blocks.</param>
    public void Advance(bool mayAllocate)
    {
        _mayAllocate = mayAllocate;
        if (!mayAllocate || context.Now < _nextPass)
        {
            return;
        }

        _nextPass = context.Now + s_interval;
        foreach (LogEntry entry in context.Journal.Log.OfKind(RecordKind.VirtualIp).ToArray())
        {
            VirtualIpRecord record = VirtualIpRecord.Decode(entry.Value!);
            if (!record.IsRetired)
            {
                RetireIfUnused(entry.Key, record);
            }
            else if (_returning.Add(entry.Key))
            {
                context.Acknowledgements.Await(
                    context.Self, entry.Version, context.Now, () => TakeBack(entry.Key, record), AreAllHosts);
            }
        }

        foreach (LogEntry use in context.Journal.Log.OfKind(RecordKind.NetworkUse).ToArray())
        {
            if (context.Table.Network(use.Key.NetworkId) is { IsIpamOnly: false, Record.HasIpv4: true } network)
            {
                Reserve(network);
            }
        }
    }

    private void Reserve(NetworkView network)
    {
        foreach (string name in Missing(network, context.Self))
        {
            if (_reserving.Add((network.Id, name)))
            {
                // After a refusal the next pass tries again, and the DNS actor reports the missing address meanwhile.
                AddressAllocator allocator = context.Allocators.Open(network.Id, network.Record, context.Now);
                Tenant nobody = new("", ByLabel: true);
                addresses.Reserve(network.Id, allocator, null, nobody, (found, _) => SetAside(network.Id, name, found));
            }
        }
    }

    /// <summary>The reservation may have waited for a block, so its conditions are checked again.</summary>
    private void SetAside(NetworkId id, string name, uint? reserved)
    {
        _reserving.Remove((id, name));
        if (reserved is not { } address || context.Allocators.Find(id) is not { } allocator)
        {
            return;
        }

        allocator.Hold(address, context.Now);
        allocator.Surrender(address);
        if (_mayAllocate && context.Table.Network(id) is { } network && Missing(network, context.Self).Contains(name))
        {
            ulong version = context.Ledger.GiveUp(SpaceId.Of(id), Block.Single(address));
            VirtualIpRecord record = new(name, address, context.NextLamport(), version, IsRetired: false);
            context.Journal.Put(RecordKey.VirtualIp(id, address), record.Encode());
        }
    }

    /// <summary>An unreachable host may have started the service, so time counts only while all are reached.</summary>
    private void RetireIfUnused(RecordKey key, VirtualIpRecord record)
    {
        bool isUsed = context.Table.Network(key.NetworkId)?.VirtualIps.Contains(record) == true;
        if (isUsed || !AreAllHosts(context.Requester.Peers))
        {
            _unusedSince.Remove(key);
            return;
        }

        _unusedSince.TryAdd(key, context.Now);
        if (context.Now - _unusedSince[key] >= KeepTime)
        {
            _unusedSince.Remove(key);
            context.Journal.Put(key, (record with { IsRetired = true }).Encode());
        }
    }

    private void TakeBack(RecordKey key, VirtualIpRecord record)
    {
        _returning.Remove(key);
        if (!_mayAllocate)
        {
            return;
        }

        context.Journal.Delete(key);
        if (context.Table.Network(key.NetworkId) is { Closing: false })
        {
            context.Ledger.Inherit(SpaceId.Of(key.NetworkId), Block.Single(record.Address), record.BlockVersion + 1);
        }
    }

    private bool AreAllHosts(IEnumerable<NodeId> peers) =>
        context.Table.Nodes.Keys.Except(peers).All(host => host == context.Self);
}
