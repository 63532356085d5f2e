namespace MeshNet.Protocol.Ownership;

/// <summary>The address books of all networks in which this host has given out addresses.</summary>
public sealed class AddressAllocators(BlockLedger ledger, MeshSettings settings, Outbox outbox)
{
    private readonly SortedDictionary<NetworkId, AddressAllocator> _allocators = [];

    /// <summary>Rows of networks whose specification the disk did not hold first.</summary>
    private readonly SortedDictionary<NetworkId, List<(uint Address, AddressState State)>> _unopened = [];

    public IEnumerable<KeyValuePair<NetworkId, AddressAllocator>> All => _allocators;

    public AddressAllocator? Find(NetworkId network) => _allocators.GetValueOrDefault(network);

    public AddressAllocator Open(NetworkId network, NetworkRecord record, TimeSpan now)
    {
        if (_allocators.TryGetValue(network, out AddressAllocator? book))
        {
            return book;
        }

        book = Open(network, record.Subnet, record.Gateway, now);
        book.Range = record.Range ?? record.Subnet;
        book.Extend(record.Further);
        book.Exclude(record.Excluded.Select(auxiliary => auxiliary.Address));
        return book;
    }

    /// <summary>The book of a pool that no network has bound yet.</summary>
    public AddressAllocator Open(NetworkId network, Block subnet, uint gateway, TimeSpan now)
    {
        if (_allocators.TryGetValue(network, out AddressAllocator? book))
        {
            return book;
        }

        SpaceId space = SpaceId.Of(network);
        _allocators[network] = book = new AddressAllocator(space, subnet, gateway, ledger.Space(space), settings, outbox);
        if (_unopened.Remove(network, out List<(uint Address, AddressState State)>? rows))
        {
            foreach ((uint address, AddressState state) in rows)
            {
                book.Load(address, state, now);
            }
        }

        return book;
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

    /// <summary>Ends the rows of networks that were gone already when the last daemon died, and whose rows it had no time to end.</summary>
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

    /// <summary>The network is gone: its addresses and blocks mean nothing any more.</summary>
    public void Close(NetworkId network)
    {
        if (_allocators.Remove(network, out AddressAllocator? book))
        {
            book.Clear();
        }

        ledger.Drop(SpaceId.Of(network));
    }

    public void Tick(TimeSpan now)
    {
        foreach (AddressAllocator book in _allocators.Values)
        {
            book.Tick(now);
        }
    }
}
