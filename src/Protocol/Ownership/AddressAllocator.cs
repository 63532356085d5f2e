namespace MeshNet.Protocol.Ownership;

/// <summary>
/// The addresses of one network that this host has given out (R4). Each change is written with the input that made it: after a crash of the
/// daemon the book is what Docker was told. A power cut ends the containers too, so a change needs no sync of its own (R6).
/// </summary>
public sealed class AddressAllocator
{
    private readonly SpaceId _space;
    private readonly FreeSpace _free;
    private readonly MeshSettings _settings;
    private readonly Outbox _outbox;
    private readonly SortedDictionary<uint, AddressState> _states = [];

    /// <summary>Addresses whose hold is over and that are kept for nobody, longest ago first: they are used again only when nothing fresh is left.</summary>
    private readonly LinkedList<uint> _released = [];

    /// <summary>Those of the special addresses that are a host's own.</summary>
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

    /// <summary>Where addresses come from that nobody has asked for by number: the subnet, or Docker's <c>--ip-range</c>.</summary>
    public Block Range { get; set; }

    /// <summary>The same in each subnet. One is used up before the next.</summary>
    public IEnumerable<Block> Ranges => _further.Select(further => further.Open).Prepend(Range);

    /// <summary>There are addresses that containers get only if they ask for them.</summary>
    public bool IsLimited => Range != Subnet || _further.Any(further => further.Range is not null);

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

    /// <summary>The network has these subnets too.</summary>
    public void Extend(ImmutableArray<NetworkSubnet> further)
    {
        _further = further;
        Exclude(further.SelectMany(subnet => subnet.Reserved));
    }

    /// <summary>Docker settled on another gateway (<c>--gateway</c>), before the network exists.</summary>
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

    /// <summary>No container gets these, and a reservation that Docker made of one is over.</summary>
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

    /// <summary>
    /// No container gets what hosts have in this subnet, for as long as they have it. What a container has already, or is about to, stays its.
    /// </summary>
    public void KeepOut(ImmutableSortedSet<uint> hosts)
    {
        foreach (uint gone in _hosts.Except(hosts))
        {
            _hosts = _hosts.Remove(gone);
            Special = Special.Remove(gone);
            _free.Unuse(Block.Single(gone));
        }

        uint[] come = [.. hosts.Where(host => Subnet.Contains(host) && !IsSpecial(host) && !IsTaken(host))];
        _hosts = _hosts.Union(come);
        Exclude(come);
    }

    /// <summary>What containers of any host ask for by number, whether they run or not, is given to nobody who does not.</summary>
    public void KeepFixed(ImmutableSortedDictionary<NodeId, NetworkUse> uses)
    {
        if (!ReferenceEquals(uses, _uses))
        {
            _uses = uses;
            _free.Fixed = [.. uses.Values.SelectMany(use => use.Fixed)];
        }
    }

    /// <summary>How many addresses of this host's are vacant only because their containers do not run.</summary>
    public int FixedVacant => _free.Fixed.Count(IsVacant);

    public AddressState? State(uint address) => _states.GetValueOrDefault(address);

    /// <summary>Nobody has it or is about to. One that rests still counts: what had it has ended.</summary>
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
    /// What is left when nothing is free: an address that rests or is kept, first one that no container may come back for, then the one that was
    /// released longest ago. Never a fixed one.
    /// </summary>
    /// <param name="within">Where it has to be; none: where this host's containers get theirs.</param>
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

    /// <summary>Addresses that containers of this host had and that nobody has taken since: those that rest first, in the order of their release.</summary>
    public IEnumerable<(string Container, uint Address, bool ByLabel, string Name)> Former() =>
        _states.Where(pair => pair.Value.Container.Length > 0 && IsVacant(pair.Key) && !_free.Fixed.Contains(pair.Key))
            .OrderBy(pair => pair.Value.Phase == AddressPhase.Kept).ThenBy(pair => pair.Value.Until)
            .Select(pair => (pair.Value.Container, pair.Key, pair.Value.ByLabel, pair.Value.Name));

    /// <summary>The address that a container had when it last ran here, if nobody has taken it since.</summary>
    public uint? FormerOf(string container) =>
        container.Length == 0 ? null : Former().Where(former => former.Container == container).Select(former => (uint?)former.Address).FirstOrDefault();

    /// <param name="container">For which, as far as that is known.</param>
    /// <param name="byLabel">It is attached by its label: Docker knows nothing of the address.</param>
    public void Reserve(uint address, TimeSpan now, string container = "", bool byLabel = false)
    {
        _released.Remove(address);
        Set(address, new(AddressPhase.Reserved, default, now + _settings.ReservationTimeout, container, byLabel));
    }

    /// <summary>The next search for a free address goes on after this one, which the last has found.</summary>
    public void GoOnBehind(uint address) => _cursor = address + 1;

    public void Bind(uint address, EndpointId endpoint) =>
        Set(address, new(AddressPhase.Bound, endpoint, TimeSpan.Zero, State(address)?.Container ?? "", State(address)?.ByLabel == true));

    /// <summary>Ends a reservation or a binding: the address rests, and is kept for its container as long as nobody needs it.</summary>
    public void Hold(uint address, TimeSpan now, string container = "", string name = "")
    {
        (string former, bool byLabel) = State(address) is { } state ? (state.Container, state.ByLabel) : ("", false);
        former = container.Length > 0 ? container : former;
        Forget(former);
        Set(address, new(AddressPhase.Held, default, now + _settings.HoldTime, former, byLabel) { Name = name });
        _nextHoldEnd = now + _settings.HoldTime < _nextHoldEnd ? now + _settings.HoldTime : _nextHoldEnd;
    }

    /// <summary>A container that is gone, or has another address now, will not come back for its former one.</summary>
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
                Set(address, state with { Container = "", Name = "" });
            }
        }
    }

    /// <summary>The same for all containers that the engine no longer lists. What still rests may be a younger one's.</summary>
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

    /// <summary>An address that rests or is kept goes to another host.</summary>
    public void Surrender(uint address)
    {
        if (IsVacant(address))
        {
            Erase(address);
            _released.Remove(address);
            _free.Unuse(Block.Single(address));
        }
    }

    /// <summary>Forgets whose addresses were that now belong to another host.</summary>
    public void ForgetForeign()
    {
        foreach (uint address in _states.Where(pair => pair.Value.Phase == AddressPhase.Kept && !IsOwned(pair.Key)).Select(pair => pair.Key).ToArray())
        {
            Erase(address);
            _free.Unuse(Block.Single(address));
        }
    }

    /// <summary>Takes over what the disk held. Holds and reservations start their time again: the old clock means nothing now.</summary>
    public void Load(uint address, AddressState state, TimeSpan now)
    {
        TimeSpan until = now + (state.Phase == AddressPhase.Held ? _settings.HoldTime : _settings.ReservationTimeout);
        _states[address] = state with { Until = until };
        _free.Use(Block.Single(address));
    }

    /// <summary>Ends holds. Reservations end by Docker's list, because an IPAM-only user keeps them for ever.</summary>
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
