namespace MeshNet.Protocol.Endpoints;

/// <summary>
/// One network's endpoints, with conflicts resolved: an address goes to the later claim of its block (R10), a MAC or a name to the smaller stamp (R16). A change
/// re-evaluates only the endpoints with the same claim, whatever the table's size.
/// </summary>
public sealed class EndpointTable(NetworkId network = default)
{
    /// <summary>The maximum wins an address: the later block version, then the later allocation.</summary>
    private static readonly Comparer<EndpointView> s_byClaim = Comparer<EndpointView>.Create((left, right) => ClaimOf(left).CompareTo(ClaimOf(right)));

    /// <summary>The minimum wins a MAC.</summary>
    private static readonly Comparer<EndpointView> s_byStamp = Comparer<EndpointView>.Create((left, right) => StampOf(left).CompareTo(StampOf(right)));

    private readonly Claimants<uint> _addresses = new(endpoint => endpoint.Address);

    /// <summary>Only the few MACs that are not derived from the address.</summary>
    private readonly Claimants<MacAddress> _macs = new(endpoint => endpoint.Mac);
    private readonly Claimants<ClaimedName> _names = new(endpoint => new(endpoint.Name));

    public SharedDictionary<EndpointId, EndpointView> All { get; private set; } = EndpointView.None;

    /// <summary>Endpoints that lost a name conflict. The same instance until one changes.</summary>
    public SharedDictionary<EndpointId, EndpointView> NameLosers { get; private set; } = EndpointView.None;

    /// <summary>Resolves the conflicts among these endpoints.</summary>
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

    /// <summary>Endpoints with this container name, ignoring case.</summary>
    public IEnumerable<EndpointView> Named(string name) => _names.Of(new(name));

    /// <summary>Adds or updates an endpoint.</summary>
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

    /// <summary>Removes an endpoint's claims.</summary>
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

    /// <summary>Re-evaluates the winners of what an endpoint claims, or used to claim.</summary>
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

        // Only an endpoint that wins its address can win a MAC.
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

    /// <summary>The smallest stamp wins. If that is a replica's, so does the first replica of every other host.</summary>
    private void SettleName(string name)
    {
        EndpointView[] claimants = [.. Named(name).OrderBy(StampOf)];
        bool isShared = claimants.Length > 1 && claimants[0].Record.Kind == EndpointKind.Replica;
        HashSet<NodeId> hosts = [];
        foreach (EndpointView claimant in claimants)
        {
            bool loses = isShared ? claimant.Record.Kind != EndpointKind.Replica || !hosts.Add(claimant.Owner) : claimant.Id != claimants[0].Id;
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
