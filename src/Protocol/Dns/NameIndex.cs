namespace MeshNet.Protocol.Dns;

/// <summary>One network's endpoints by name and by address. Immutable, and built incrementally from an earlier index.</summary>
public sealed class NameIndex
{
    public static readonly NameIndex Empty = EmptyBy(NamesOf);

    /// <summary>An empty index by <see cref="PolicyNamesOf"/>.</summary>
    public static readonly NameIndex ForPolicy = EmptyBy(PolicyNamesOf);

    private readonly SharedDictionary<EndpointId, EndpointView> _endpoints;
    private readonly ImmutableSortedDictionary<NameText, NamedEndpoints> _names;
    private readonly SharedDictionary<uint, EndpointView> _holders;
    private readonly Func<EndpointView, IEnumerable<string>> _namesOf;

    private NameIndex(
        SharedDictionary<EndpointId, EndpointView> endpoints,
        ImmutableSortedDictionary<NameText, NamedEndpoints> names,
        SharedDictionary<uint, EndpointView> holders,
        Func<EndpointView, IEnumerable<string>> namesOf)
    {
        _endpoints = endpoints;
        _names = names;
        _holders = holders;
        _namesOf = namesOf;
    }

    /// <param name="name">In lower case.</param>
    public NamedEndpoints this[NameText name] => _names.GetValueOrDefault(name, NamedEndpoints.None);

    public EndpointView? HolderOf(uint address) => _holders.GetValueOrDefault(address);

    /// <summary>All names of an endpoint, healthy or not, the preferred PTR name first.</summary>
    public static IEnumerable<string> CalledBy(EndpointView endpoint)
    {
        EndpointRecord record = endpoint.Record;
        IEnumerable<string> names = endpoint.NameLoses ? [] : [record.Name];
        return names.Concat(AliasesOf(record)).Append(EndpointRecord.ShortId(record.ContainerId))
            .Where(name => name.Length > 0);
    }

    /// <summary>An endpoint's distinct names, in lower case.</summary>
    public static IEnumerable<string> NamesOf(EndpointView endpoint) => CalledBy(endpoint).Select(NameComparer.Fold).Distinct(StringComparer.Ordinal);

    /// <summary>The aliases that resolve to an endpoint.</summary>
    public static ImmutableArray<string> AliasesOf(EndpointRecord record) =>
        record.Kind == EndpointKind.Job ? [] : record.Aliases;

    /// <summary>The names that allow rules know it by. A job may connect wherever its service may.</summary>
    public static IEnumerable<string> PolicyNamesOf(EndpointView endpoint) =>
        NamesOf(endpoint).Union(endpoint.Record.Aliases.Select(NameComparer.Fold), StringComparer.Ordinal);

    /// <summary>The index for a new set of endpoints; cheapest for a later state of the same network.</summary>
    public NameIndex Next(SharedDictionary<EndpointId, EndpointView> endpoints)
    {
        ImmutableSortedDictionary<NameText, NamedEndpoints>.Builder names = _names.ToBuilder();
        SharedDictionary<uint, EndpointView> holders = _holders;
        foreach ((_, EndpointView? old, EndpointView? now) in endpoints.ChangesSince(_endpoints))
        {
            foreach (string name in old is null ? [] : _namesOf(old))
            {
                Put(names, name, names[name].Without(old!));
            }

            foreach (string name in now is null ? [] : _namesOf(now))
            {
                Put(names, name, names.GetValueOrDefault(name, NamedEndpoints.None).With(now!));
            }

            if (old is not null && holders.GetValueOrDefault(old.Address)?.Id == old.Id)
            {
                holders = holders.Remove(old.Address);
            }

            if (now is { HasAddress: true })
            {
                holders = holders.Put(now);
            }
        }

        return new(endpoints, names.ToImmutable(), holders, _namesOf);
    }

    private static NameIndex EmptyBy(Func<EndpointView, IEnumerable<string>> namesOf) => new(
        EndpointView.None,
        ImmutableSortedDictionary.Create<NameText, NamedEndpoints>(NameText.Order),
        new(endpoint => endpoint.Address),
        namesOf);

    private static void Put(ImmutableSortedDictionary<NameText, NamedEndpoints>.Builder names, string name, NamedEndpoints named)
    {
        if (named.Endpoints.IsEmpty)
        {
            names.Remove(name);
        }
        else
        {
            names[name] = named;
        }
    }
}

/// <summary>The endpoints that share one DNS name.</summary>
/// <param name="endpoints">In the order of their ids.</param>
public sealed class NamedEndpoints(params ImmutableArray<EndpointView> endpoints)
{
    public static readonly NamedEndpoints None = new();

    /// <summary>A cache. A race between threads may lose an entry.</summary>
    private ImmutableSortedDictionary<NodeId, NamedEndpoints> _byHost = ImmutableSortedDictionary<NodeId, NamedEndpoints>.Empty;

    /// <summary>A cache of the last result of <see cref="OfOneCopy"/>.</summary>
    private Copy? _copy;

    /// <summary>A cache of the last result of <see cref="Nearest"/>.</summary>
    private Tier? _nearest;

    public ImmutableArray<EndpointView> Endpoints => endpoints;

    /// <summary>A single container is returned unless it has exited; of several, only the healthiest (libnetwork#2137).</summary>
    public ImmutableArray<uint> Addresses => Answer.Addresses;

    /// <summary>Those of <see cref="Addresses"/> whose containers have not turned IPv6 off.</summary>
    public ImmutableArray<uint> AddressesWithIpv6 => Answer.WithIpv6;

    /// <summary>None of them runs yet.</summary>
    public bool AreJoining => Answer.AreJoining;

    /// <summary>At least one of them is healthy.</summary>
    public bool HasHealthy => Answer.AreHealthy;

    /// <summary>By Compose project; the key is empty for containers without one.</summary>
    public ImmutableSortedDictionary<string, NamedEndpoints> ByProject => field ??= endpoints
        .GroupBy(endpoint => endpoint.Record.Labels.Find(ContainerLabels.ComposeProject) ?? "")
        .ToImmutableSortedDictionary(own => own.Key, own => new NamedEndpoints([.. own]), StringComparer.Ordinal);

    /// <summary>Computed lazily on any thread; a race only repeats the work.</summary>
    private Found Answer => field ??= Find();

    private NamedEndpoints ForPeers => field ??= endpoints.Any(IsWatched) ? new([.. endpoints.Select(ByDocker)]) : this;

    /// <summary>Replicas see each other whether or not they listen: some listen only after they have met.</summary>
    /// <param name="asker">The endpoints of the container that looks the name up.</param>
    public NamedEndpoints SeenBy(ReadOnlySpan<EndpointId> asker)
    {
        if (ForPeers == this)
        {
            return this;
        }

        foreach (EndpointView one in endpoints)
        {
            if (asker.Contains(one.Id))
            {
                return ForPeers;
            }
        }

        return this;
    }

    /// <summary>Those on one host.</summary>
    public NamedEndpoints On(NodeId host)
    {
        if (endpoints.IsEmpty)
        {
            return this;
        }

        if (!_byHost.TryGetValue(host, out NamedEndpoints? found))
        {
            found = Select(host);
            _byHost = _byHost.SetItem(host, found);
        }

        return found;
    }

    /// <summary>The first group with a healthy container: this host's, those on plain paths, or else all.</summary>
    public NamedEndpoints Nearest(HostLabels hosts)
    {
        Tier? nearest = _nearest;
        if (nearest is null || nearest.Hosts != hosts)
        {
            nearest = new(hosts, FindNearest(hosts));
            _nearest = nearest;
        }

        return nearest.Endpoints;
    }

    /// <summary>If they keep data on several hosts, those on the host that this client must use.</summary>
    public NamedEndpoints OfOneCopy(NameText name, NodeId client, NetworkView network)
    {
        if (!Answer.KeepData)
        {
            return this;
        }

        Copy? copy = _copy;
        if (copy is null || copy.Client != client || !ReferenceEquals(copy.Uses, network.Uses))
        {
            copy = new(client, network.Uses, DataCopies.HostFor(client, network, endpoints, $"{name}"));
            _copy = copy;
        }

        return copy.Host is { } host ? On(host) : this;
    }

    public NamedEndpoints With(EndpointView endpoint) => new(endpoints.Insert(IndexOf(endpoint), endpoint));

    /// <param name="endpoint">One of them.</param>
    public NamedEndpoints Without(EndpointView endpoint) => new(endpoints.RemoveAt(IndexOf(endpoint)));

    private NamedEndpoints FindNearest(HostLabels hosts)
    {
        if (On(hosts.Self) is { HasHealthy: true } local)
        {
            return local;
        }

        NamedEndpoints near = new([.. endpoints.Where(endpoint => hosts.Near.Contains(endpoint.Owner))]);
        return near.HasHealthy ? near : this;
    }

    private NamedEndpoints Select(NodeId host) => new([.. endpoints.Where(endpoint => endpoint.Owner == host)]);

    /// <summary>If two endpoints claim one address, only the winner is returned (R10).</summary>
    private Found Find()
    {
        EndpointView[] best =
            [.. endpoints.Where(endpoint => endpoint.HasAddress && !endpoint.HasExited).GroupBy(RankOf).MinBy(group => group.Key) ?? Enumerable.Empty<EndpointView>()];
        return new(
            [.. best.Select(endpoint => endpoint.Address)],
            [.. best.Where(one => !one.Record.Labels.Has(ContainerLabels.Ipv6Off)).Select(one => one.Address)],
            AreJoining: best.Length > 0 && best.All(endpoint => endpoint.Record.Health == EndpointHealth.Joining),
            AreHealthy: best.Length > 0 && RankOf(best[0]) == (false, Readiness.Ready),
            KeepData: endpoints.Any(endpoint => endpoint.Record.Labels.Has(ContainerLabels.LocalData)));
    }

    /// <summary>The smallest is the best.</summary>
    private static (bool IsOnDeadHost, int Health) RankOf(EndpointView endpoint) =>
        (endpoint.IsOnDeadHost, endpoint.Record.Health.Rank());

    private static bool IsWatched(EndpointView one) => one.Record.Health != one.Record.Health.ByDocker();

    private static EndpointView ByDocker(EndpointView one) =>
        IsWatched(one) ? one with { Record = one.Record with { Health = one.Record.Health.ByDocker() } } : one;

    /// <summary>The endpoint's index or insertion point.</summary>
    private int IndexOf(EndpointView endpoint)
    {
        int low = 0;
        int high = endpoints.Length;
        while (low < high)
        {
            int middle = (low + high) / 2;
            (low, high) = endpoints[middle].Id < endpoint.Id ? (middle + 1, high) : (low, middle);
        }

        return low;
    }

    private sealed record Copy(NodeId Client, ImmutableSortedDictionary<NodeId, NetworkUse> Uses, NodeId? Host);

    private sealed record Tier(HostLabels Hosts, NamedEndpoints Endpoints);

    private sealed record Found(
        ImmutableArray<uint> Addresses, ImmutableArray<uint> WithIpv6, bool AreJoining, bool AreHealthy, bool KeepData);
}
