namespace MeshNet.Protocol.Endpoints;

/// <summary>
/// One network's endpoints, and who has what several of them claim: of an address the later claim of its block (R10), of a MAC or a name the
/// smaller stamp (R16). A change is a matter between those that claim the same, however many others there are.
/// </summary>
public sealed class EndpointTable(NetworkId network = default)
{
    /// <summary>Of those that claim an address the last has it: the later block, or the later allocation.</summary>
    private static readonly Comparer<EndpointView> s_byClaim = Comparer<EndpointView>.Create((left, right) => ClaimOf(left).CompareTo(ClaimOf(right)));

    /// <summary>Of those that claim a MAC or a name the first has it.</summary>
    private static readonly Comparer<EndpointView> s_byStamp = Comparer<EndpointView>.Create((left, right) => StampOf(left).CompareTo(StampOf(right)));

    private readonly Claimants<uint> _addresses = new(endpoint => endpoint.Address);

    /// <summary>Only those that do not follow from the address, which are few.</summary>
    private readonly Claimants<MacAddress> _macs = new(endpoint => endpoint.Mac);
    private readonly Claimants<ClaimedName> _names = new(endpoint => new(endpoint.Name));

    /// <summary>All of them, as they are now.</summary>
    public SharedDictionary<EndpointId, EndpointView> All { get; private set; } = EndpointView.None;

    /// <summary>Those whose name another has. The same instance until one of them changes.</summary>
    public SharedDictionary<EndpointId, EndpointView> NameLosers { get; private set; } = EndpointView.None;

    /// <summary>These endpoints, each judged beside the others.</summary>
    public static SharedDictionary<EndpointId, EndpointView> Evaluate(params IEnumerable<EndpointView> endpoints)
    {
        EndpointTable table = new();
        foreach (EndpointView endpoint in endpoints)
        {
            table.Put(endpoint);
        }

        return table.All;
    }

    /// <summary>Those that claim an address, in the order of their ids.</summary>
    public IEnumerable<EndpointView> At(uint address) => _addresses.Of(address);

    public IEnumerable<EndpointView> With(MacAddress mac)
    {
        uint derivedFrom = DerivedMac.AddressOf(network, mac);
        return IsChosen(mac, derivedFrom) ? _macs.Of(mac) : _macs.Of(mac).Concat(At(derivedFrom).Where(claimant => claimant.Mac == mac));
    }

    /// <summary>Those whose container has this name, however it is spelt.</summary>
    public IEnumerable<EndpointView> Named(string name) => _names.Of(new(name));

    /// <summary>Adds an endpoint, or puts what has become of it in its place.</summary>
    public void Put(EndpointView endpoint)
    {
        EndpointView? former = Withdraw(endpoint.Id);
        Keep(endpoint);
        Settle(former);
        Settle(endpoint);
    }

    public void Remove(EndpointId id)
    {
        EndpointView? former = Withdraw(id);
        All = All.Remove(id);
        NameLosers = NameLosers.Remove(id);
        Settle(former);
    }

    /// <summary>Marks the endpoints of these hosts, and no others, as being on a dead host.</summary>
    /// <returns>Whether any mark has changed.</returns>
    public bool MarkDead(IReadOnlySet<NodeId> hosts)
    {
        EndpointView[] changed = [.. All.Values.Where(endpoint => endpoint.IsOnDeadHost != hosts.Contains(endpoint.Owner))];
        foreach (EndpointView endpoint in changed)
        {
            Keep(endpoint with { IsOnDeadHost = !endpoint.IsOnDeadHost });
        }

        return changed.Length > 0;
    }

    private bool IsChosen(MacAddress mac, uint address) => mac != DerivedMac.Of(network, address);

    /// <summary>From now on an endpoint claims nothing.</summary>
    private EndpointView? Withdraw(EndpointId id)
    {
        if (All.GetValueOrDefault(id) is not { } former)
        {
            return null;
        }

        _addresses.Remove(former);
        _macs.Remove(former);
        _names.Remove(former);
        return former;
    }

    private void Keep(EndpointView endpoint)
    {
        All = All.Put(endpoint);
        NameLosers = endpoint.NameLoses ? NameLosers.Put(endpoint) : NameLosers.Remove(endpoint.Id);
        _addresses.Put(endpoint);
        if (IsChosen(endpoint.Mac, endpoint.Address))
        {
            _macs.Put(endpoint);
        }

        if (endpoint.Name.Length > 0)
        {
            _names.Put(endpoint);
        }
    }

    /// <summary>Says anew who has what an endpoint claims, or has claimed.</summary>
    private void Settle(EndpointView? endpoint)
    {
        if (endpoint is null)
        {
            return;
        }

        SettleAddress(endpoint.Address);
        SettleMac(endpoint.Mac);
        if (endpoint.Name is { Length: > 0 } name)
        {
            SettleName(name);
        }
    }

    private void SettleAddress(uint address)
    {
        EndpointView[] claimants = [.. At(address)];
        EndpointView? holder = claimants.Max(s_byClaim);
        foreach (EndpointView claimant in claimants)
        {
            bool loses = claimant.Id != holder!.Id;
            if (loses || !claimant.HasAddress)
            {
                SetRival(claimant, loses ? new(holder.Title, HasAddress: true) : null);
            }
        }

        // Only who has its address can have a MAC.
        foreach (MacAddress mac in claimants.Select(claimant => claimant.Mac).Distinct())
        {
            SettleMac(mac);
        }
    }

    private void SettleMac(MacAddress mac)
    {
        EndpointView[] claimants = [.. With(mac).Where(claimant => claimant.HasAddress)];
        EndpointView? holder = claimants.Min(s_byStamp);
        foreach (EndpointView claimant in claimants)
        {
            SetRival(claimant, claimant.Id == holder!.Id ? null : new(holder.Title, HasAddress: false));
        }
    }

    private void SetRival(EndpointView endpoint, Rival? rival)
    {
        if (endpoint.Rival != rival)
        {
            Keep(endpoint with { Rival = rival });
        }
    }

    private void SettleName(string name)
    {
        EndpointView[] claimants = [.. Named(name)];
        EndpointView? holder = claimants.Min(s_byStamp);
        foreach (EndpointView claimant in claimants)
        {
            bool loses = claimant.Id != holder!.Id;
            if (claimant.NameLoses != loses)
            {
                Keep(claimant with { NameLoses = loses });
            }
        }
    }

    private static (ulong BlockVersion, ulong Allocation, EndpointId Id) ClaimOf(EndpointView endpoint)
    {
        EndpointRecord record = endpoint.Record;
        return (record.BlockVersion, record.Allocation, endpoint.Id);
    }

    private static Stamp StampOf(EndpointView endpoint) => new(endpoint.Record.Lamport, endpoint.Id.Value);
}
