namespace MeshNet.Protocol.Ownership;

/// <summary>
/// This host's allocations in one network (R4). Each change is written with its input, so after a daemon crash the allocator matches what Docker was told. A power
/// cut ends the containers too, so a change needs no fsync (R6).
/// </summary>
public sealed class AddressAllocator
{
    private readonly SpaceId _space;
    private readonly FreeSpace _free;
    private readonly MeshSettings _settings;
    private readonly Outbox _outbox;
    private readonly SortedDictionary<uint, AddressState> _states = [];

    /// <summary>Freed addresses not kept for any container, oldest first; reused only when no unused address is left.</summary>
    private readonly LinkedList<uint> _released = [];

    /// <summary>The special addresses that are hosts' underlay addresses.</summary>
    private ImmutableSortedSet<uint> _hosts = [];

    private ImmutableArray<NetworkSubnet> _further = [];
    private ImmutableSortedDictionary<NodeId, NetworkUse>? _uses;
    private uint _cursor;
    private TimeSpan _nextHoldEnd = TimeSpan.Zero;

    public AddressAllocator(SpaceId space, Block subnet, uint gateway, FreeSpace free, MeshSettings settings, Outbox outbox)
    {
        Subnet = subnet;
        Range = subnet;
        Gateway = gateway;
        _space = space;
        _free = free;
        _settings = settings;
        _outbox = outbox;
        Special = [];
        Exclude([subnet.Start, subnet.Last, gateway]);
    }

    /// <summary>The first of its subnets.</summary>
    public Block Subnet { get; }

    public NetworkSubnets Subnets => new(Subnet, _further);

    /// <summary>The range for dynamic addresses: the subnet, or Docker's <c>--ip-range</c>.</summary>
    public Block Range { get; set; }

    /// <summary>The dynamic range of each subnet. One is used up before the next.</summary>
    public IEnumerable<Block> Ranges => _further.Select(further => further.Open).Prepend(Range);

    /// <summary>Some addresses are outside the dynamic ranges, and available only on request.</summary>
    public bool IsLimited => Range != Subnet || _further.Any(further => further.Range is not null);

    public Predecessors Predecessors { get; } = new();

    public uint Gateway { get; private set; }

    public IReadOnlyDictionary<uint, AddressState> States => _states;

    /// <summary>Network, broadcast, gateway, auxiliary and hosts' own addresses: no container gets them.</summary>
    public ImmutableSortedSet<uint> Special { get; private set; }

    /// <summary>What containers of this host have or are about to have, ascending.</summary>
    public IEnumerable<uint> Taken => _states.Keys.Where(IsTaken);

    public bool IsSpecial(uint address) => Special.Contains(address);

    /// <summary>The gateway of the subnet that an address is in.</summary>
    public uint GatewayFor(uint address) =>
        _further.Where(further => further.Subnet.Contains(address)).Select(further => (uint?)further.Gateway).FirstOrDefault() ?? Gateway;

    /// <summary>Adds the network's additional subnets.</summary>
    public void Extend(ImmutableArray<NetworkSubnet> further)
    {
        _further = further;
        Exclude(further.SelectMany(subnet => subnet.Reserved));
    }

    /// <summary>Docker chose another gateway (<c>--gateway</c>), before the network exists.</summary>
    public void MoveGateway(uint gateway)
    {
        if (Gateway != Subnet.Start && Gateway != Subnet.Last)
        {
            _free.Unuse(Block.Single(Gateway));
            Special = Special.Remove(Gateway);
        }

        Gateway = gateway;
        Exclude([gateway]);
    }

    /// <summary>Excludes addresses from allocation, and drops Docker's reservations of them.</summary>
    public void Exclude(IEnumerable<uint> addresses)
    {
        foreach (uint address in addresses)
        {
            Special = Special.Add(address);
            Erase(address);
            _released.Remove(address);
            _free.Use(Block.Single(address));
        }
    }

    /// <summary>Excludes the hosts' current addresses in this subnet, except those already bound or reserved for a container.</summary>
    public void ExcludeHosts(ImmutableSortedSet<uint> hosts)
    {
        foreach (uint gone in _hosts.Except(hosts))
        {
            _hosts = _hosts.Remove(gone);
            Special = Special.Remove(gone);
            _free.Unuse(Block.Single(gone));
        }

        uint[] added = [.. hosts.Where(host => Subnet.Contains(host) && !IsSpecial(host) && !IsTaken(host))];
        _hosts = _hosts.Union(added);
        Exclude(added);
    }

    /// <summary>Keeps the static addresses of all hosts' containers, running or stopped, out of dynamic allocation.</summary>
    public void KeepFixed(ImmutableSortedDictionary<NodeId, NetworkUse> uses)
    {
        if (!ReferenceEquals(uses, _uses))
        {
            _uses = uses;
            _free.Fixed = [.. uses.Values.SelectMany(use => use.Fixed)];
        }
    }

    /// <summary>How many of this host's addresses are vacant only because their containers are stopped.</summary>
    public int FixedVacant => _free.Fixed.Count(IsVacant);

    public AddressState? State(uint address) => _states.GetValueOrDefault(address);

    /// <summary>Owned, not special, and neither reserved nor bound. A recently released address counts as vacant.</summary>
    public bool IsVacant(uint address) => !IsTaken(address) && !IsSpecial(address) && IsOwned(address);

    /// <summary>A free address out of our own blocks: one never used if there is one, else the one released longest ago.</summary>
    public uint? FindFree() => Ranges.Select(FindFree).FirstOrDefault(found => found is not null);

    private uint? FindFree(Block range)
    {
        foreach (uint address in _released)
        {
            _free.Use(Block.Single(address));
        }

        Block? fresh = _free.FindFree(32, _cursor, range);
        foreach (uint address in _released)
        {
            _free.Unuse(Block.Single(address));
        }

        if (fresh is { } block)
        {
            return block.Start;
        }

        return _released.Where(address => range.Contains(address) && _free.IsFree(Block.Single(address)) && !_free.Fixed.Contains(address))
            .Select(address => (uint?)address).FirstOrDefault();
    }

    /// <summary>
    /// The fallback when nothing is free: a held or kept address, preferring those that no container may come back for, then the longest released. Never a static
    /// one.
    /// </summary>
    /// <param name="within">The ranges to search; empty: this host's dynamic ranges.</param>
    public uint? FindRecentlyReleased(params ImmutableArray<Block> within)
    {
        ImmutableArray<Block> ranges = within.IsEmpty ? [.. Ranges] : within;
        uint[] recentlyReleased =
        [
            .. from pair in _states
               where !IsTaken(pair.Key) && !_free.Fixed.Contains(pair.Key) && IsOwned(pair.Key) && ranges.Any(range => range.Contains(pair.Key))
               orderby pair.Value.Container.Length > 0, pair.Value.Phase == AddressPhase.Held, pair.Value.Until
               select pair.Key,
        ];
        return recentlyReleased.Length == 0 ? null : recentlyReleased[0];
    }

    /// <summary>Former addresses of this host's containers that are still vacant: held ones first, in order of release.</summary>
    public IEnumerable<(string Container, uint Address, bool ByLabel, string Name)> Former() =>
        _states.Where(pair => pair.Value.Container.Length > 0 && IsVacant(pair.Key) && !_free.Fixed.Contains(pair.Key))
            .OrderBy(pair => pair.Value.Phase == AddressPhase.Kept).ThenBy(pair => pair.Value.Until)
            .Select(pair => (pair.Value.Container, pair.Key, pair.Value.ByLabel, pair.Value.Name));

    /// <summary>The address that a container had when it last ran here, if still vacant.</summary>
    public uint? FormerOf(string container) =>
        container.Length == 0 ? null : Former().Where(former => former.Container == container).Select(former => (uint?)former.Address).FirstOrDefault();

    /// <summary>The address of the last container of this name, if still vacant.</summary>
    public uint? PredecessorOf(string name) =>
        Predecessors.AddressOf(name) is { } address
        && IsVacant(address)
        && !_free.Fixed.Contains(address)
        && Ranges.Any(range => range.Contains(address))
            ? address
            : null;

    /// <param name="container">The container's id, if known.</param>
    /// <param name="byLabel">It is attached by its label: Docker knows nothing of the address.</param>
    public void Reserve(uint address, TimeSpan now, string container = "", bool byLabel = false)
    {
        _released.Remove(address);
        Predecessors.Remove(address);
        Set(address, new(AddressPhase.Reserved, default, now + _settings.ReservationTimeout, container, byLabel));
    }

    /// <summary>The name is not stored: it only serves the CreateEndpoint that follows at once.</summary>
    public void NameReservation(uint address, string name) => _states[address] = _states[address] with { Name = name };

    /// <summary>Makes the next search for a free address start after this one.</summary>
    public void ResumeAfter(uint address) => _cursor = address + 1;

    public void Bind(uint address, EndpointId endpoint) =>
        Set(address, new(AddressPhase.Bound, endpoint, TimeSpan.Zero, State(address)?.Container ?? "", State(address)?.ByLabel == true));

    /// <summary>Ends a reservation or a binding: the address is held, then kept for its container until another needs it.</summary>
    public void Hold(uint address, TimeSpan now, string container = "", string name = "")
    {
        (string former, bool byLabel) = State(address) is { } state ? (state.Container, state.ByLabel) : ("", false);
        former = container.Length > 0 ? container : former;
        Forget(former);
        Predecessors.Add(name, address);
        AddressState held = new(AddressPhase.Held, default, now + _settings.HoldTime, former, byLabel);
        Set(address, held with { Name = name, ReleasedAt = now });
        _nextHoldEnd = now + _settings.HoldTime < _nextHoldEnd ? now + _settings.HoldTime : _nextHoldEnd;
    }

    /// <summary>Stops keeping an address for a container that is gone or has a new one.</summary>
    public void Forget(string container)
    {
        if (container.Length == 0)
        {
            return;
        }

        foreach ((uint address, AddressState state) in _states.Where(pair => pair.Value.Container == container).ToArray())
        {
            if (state.Phase == AddressPhase.Kept)
            {
                Free(address);
            }
            else if (state.Phase == AddressPhase.Held)
            {
                Set(address, state with { Container = "" });
            }
        }
    }

    /// <summary>Forgets all containers that the engine no longer lists. Held addresses stay: they may be newer than the list.</summary>
    public void ForgetAllBut(ImmutableSortedSet<string> containers)
    {
        string[] gone =
        [
            .. _states.Values.Where(state => state.Phase == AddressPhase.Kept && !containers.Contains(state.Container)).Select(state => state.Container),
        ];
        foreach (string container in gone)
        {
            Forget(container);
        }
    }

    /// <summary>Gives up a held or kept address, to grant it to another host.</summary>
    public void Surrender(uint address)
    {
        if (IsVacant(address))
        {
            Erase(address);
            _released.Remove(address);
            _free.Unuse(Block.Single(address));
        }
    }

    /// <summary>Forgets kept addresses that now belong to another host.</summary>
    public void ForgetForeign()
    {
        foreach (uint address in _states.Where(pair => pair.Value.Phase == AddressPhase.Kept && !IsOwned(pair.Key)).Select(pair => pair.Key).ToArray())
        {
            Erase(address);
            _free.Unuse(Block.Single(address));
        }
    }

    /// <summary>Loads a stored state. Holds and reservations restart their timers, since the old clock is meaningless.</summary>
    public void Load(uint address, AddressState state, TimeSpan now)
    {
        TimeSpan until = now + (state.Phase == AddressPhase.Held ? _settings.HoldTime : _settings.ReservationTimeout);
        _states[address] = state with { Until = until };
        Predecessors.Add(state.Name, address);
        _free.Use(Block.Single(address));
    }

    /// <summary>Expires holds. Reservations expire against Docker's list, because IPAM-only networks never bind theirs.</summary>
    public void Tick(TimeSpan now)
    {
        if (_states.Count == 0 || now < _nextHoldEnd)
        {
            return;
        }

        foreach ((uint address, AddressState state) in RecentlyReleased().Where(pair => pair.Value.Until <= now).ToArray())
        {
            if (state.Container.Length == 0)
            {
                Free(address);
                continue;
            }

            AddressState kept = _states[address] = state with { Phase = AddressPhase.Kept };
            _outbox.WriteLater(Buckets.Address, AddressRows.Key(_space, address), AddressRows.Value(kept));
        }

        TimeSpan[] holds = [.. RecentlyReleased().Select(pair => pair.Value.Until)];
        _nextHoldEnd = holds.Length > 0 ? holds.Min() : TimeSpan.MaxValue;
    }

    /// <summary>Forgets all rows, when the network is gone.</summary>
    public void Clear()
    {
        foreach (uint address in _states.Keys)
        {
            _outbox.WriteLater(Buckets.Address, AddressRows.Key(_space, address), null);
        }

        _states.Clear();
        _released.Clear();
    }

    private IEnumerable<KeyValuePair<uint, AddressState>> RecentlyReleased() => _states.Where(pair => pair.Value.Phase == AddressPhase.Held);

    private bool IsTaken(uint address) => State(address)?.Phase is AddressPhase.Reserved or AddressPhase.Bound;

    private bool IsOwned(uint address) => _free.Covering(Block.Single(address)) is not null;

    private void Free(uint address)
    {
        Erase(address);
        _released.AddLast(address);
        _free.Unuse(Block.Single(address));
    }

    private void Erase(uint address)
    {
        if (_states.Remove(address))
        {
            _outbox.WriteLater(Buckets.Address, AddressRows.Key(_space, address), null);
        }
    }

    private void Set(uint address, AddressState state)
    {
        _states[address] = state;
        _free.Use(Block.Single(address));
        _outbox.WriteForHost(Buckets.Address, AddressRows.Key(_space, address), AddressRows.Value(state));
    }
}
