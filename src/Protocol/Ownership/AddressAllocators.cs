namespace MeshNet.Protocol.Ownership;

/// <summary>The allocators of all networks in which this host has allocated addresses.</summary>
public sealed class AddressAllocators(BlockLedger ledger, MeshSettings settings, Outbox outbox)
{
    private readonly SortedDictionary<NetworkId, AddressAllocator> _allocators = [];

    /// <summary>Loaded rows whose network has no allocator yet.</summary>
    private readonly SortedDictionary<NetworkId, List<(uint Address, AddressState State)>> _unopened = [];

    public IEnumerable<KeyValuePair<NetworkId, AddressAllocator>> All => _allocators;

    public AddressAllocator? Find(NetworkId network) => _allocators.GetValueOrDefault(network);

    public AddressAllocator Open(NetworkId network, NetworkRecord record, TimeSpan now)
    {
        if (_allocators.TryGetValue(network, out AddressAllocator? allocator))
        {
            return allocator;
        }

        allocator = Open(network, record.Subnet, record.Gateway, now);
        allocator.Range = record.Range ?? record.Subnet;
        allocator.Extend(record.Further);
        allocator.Exclude(record.Excluded.Select(auxiliary => auxiliary.Address));
        return allocator;
    }

    /// <summary>The allocator of a pool that no network has bound yet.</summary>
    public AddressAllocator Open(NetworkId network, Block subnet, uint gateway, TimeSpan now)
    {
        if (_allocators.TryGetValue(network, out AddressAllocator? allocator))
        {
            return allocator;
        }

        SpaceId space = SpaceId.Of(network);
        _allocators[network] = allocator = new AddressAllocator(space, subnet, gateway, ledger.Space(space), settings, outbox);
        if (_unopened.Remove(network, out List<(uint Address, AddressState State)>? rows))
        {
            foreach ((uint address, AddressState state) in rows)
            {
                allocator.Load(address, state, now);
            }
        }

        return allocator;
    }

    public void Load(SpaceId space, uint address, AddressState state)
    {
        if (!_unopened.TryGetValue(space.Network, out List<(uint Address, AddressState State)>? rows))
        {
            _unopened[space.Network] = rows = [];
        }

        rows.Add((address, state));
        ledger.Space(space).Use(Block.Single(address));
    }

    /// <summary>Deletes rows of removed networks that the last daemon died too early to clean up.</summary>
    public void DropUnopened()
    {
        foreach ((NetworkId network, List<(uint Address, AddressState State)>? rows) in _unopened)
        {
            SpaceId space = SpaceId.Of(network);
            foreach ((uint address, _) in rows)
            {
                outbox.WriteLater(Buckets.Address, AddressRows.Key(space, address), null);
            }

            ledger.Drop(space);
        }

        _unopened.Clear();
    }

    /// <summary>Drops the addresses and blocks of a network that is gone.</summary>
    public void Close(NetworkId network)
    {
        if (_allocators.Remove(network, out AddressAllocator? allocator))
        {
            allocator.Clear();
        }

        ledger.Drop(SpaceId.Of(network));
    }

    public void Tick(TimeSpan now)
    {
        foreach (AddressAllocator allocator in _allocators.Values)
        {
            allocator.Tick(now);
        }
    }
}
