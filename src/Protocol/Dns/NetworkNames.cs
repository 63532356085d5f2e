namespace MeshNet.Protocol.Dns;

/// <summary>
/// The DNS records of one network. As in Docker's resolver, a container resolves by its name, its aliases and the first twelve digits of its id. A pure function of
/// the replica (R10); the index is built on the first lookup, since most views are replaced before any query.
/// </summary>
public sealed class NetworkNames
{
    /// <summary>As in Swarm, <c>tasks.web</c> resolves to every container named <c>web</c>, whatever the endpoint mode.</summary>
    private const string AllOf = "tasks.";

    /// <summary><c>nearest.web</c> resolves to <see cref="NamedEndpoints.Nearest"/> of <c>web</c>.</summary>
    private const string Nearest = "nearest.";

    private readonly NetworkView _view;
    private readonly HostLabels _hosts;
    private readonly bool _answersOne;
    private readonly NameIndex _former;
    private readonly Lazy<NameIndex> _index;
    private readonly ServiceNames _services;

    /// <summary>The auxiliary address or virtual IP that each name resolves to, by name in lower case.</summary>
    private readonly ImmutableSortedDictionary<NameText, Auxiliary> _auxiliary;

    // Caches of computed answers: one per address, and the latest per name. A race between threads may lose an entry.
    private ImmutableSortedDictionary<uint, string> _pointers = ImmutableSortedDictionary<uint, string>.Empty;
    private ImmutableSortedDictionary<NameText, Served> _served = ImmutableSortedDictionary.Create<NameText, Served>(NameText.Order);

    /// <param name="former">The same network in an earlier view, whose unchanged entries are reused.</param>
    public NetworkNames(NetworkView view, NetworkNames? former = null, HostLabels? hosts = null)
    {
        NameIndex known = former is null ? NameIndex.Empty : former._index.IsValueCreated ? former._index.Value : former._former;
        _view = view;
        _hosts = hosts ?? HostLabels.None;
        Name = NameComparer.Fold(view.Record.Name);
        _answersOne = view.Record.DriverOptions.EndpointMode == EndpointMode.One;
        _former = known;
        _services = former?._services.Next(view.Uses) ?? new(view.Uses);
        _index = new(() => known.Next(view.Endpoints));
        _auxiliary = view.NamedAddresses.DistinctBy(excluded => NameComparer.Fold(excluded.Name))
            .ToImmutableSortedDictionary(excluded => (NameText)NameComparer.Fold(excluded.Name), excluded => new Auxiliary(excluded.Address), NameText.Order);
    }

    public NetworkId Id => _view.Id;

    /// <summary>In lower case.</summary>
    public string Name { get; }

    public bool Internal => _view.Record.Internal;

    public NetworkRecord Record => _view.Record;

    public bool Holds(uint address) => Record.HasIpv4 && Record.Ipv4Subnets.Holding(address) is not null;

    /// <summary>Whether an IPv4 or IPv6 address is in this network.</summary>
    public bool Holds(ReverseName asked) => asked.IsIpv6
        ? Record.Ipv6?.Contains(asked.Address) == true
        : Holds((uint)asked.Address);

    /// <summary>The addresses of all containers with the name; empty if there are none.</summary>
    /// <param name="name">In lower case, without the network suffix.</param>
    /// <param name="project">Only the containers of this Compose project count; null for all.</param>
    public ImmutableArray<uint> Find(NameText name, string? project = null) => Select(name, project).Addresses;

    /// <summary>The endpoints that have the name, whatever their health.</summary>
    public ImmutableArray<EndpointView> AllNamed(NameText name) => _index.Value[name].Endpoints;

    /// <summary>The name without <c>tasks.</c> or <c>nearest.</c> before it.</summary>
    public static NameText Bare(NameText name) => name.Span switch
    {
        var text when text.StartsWith(AllOf, StringComparison.Ordinal) => name[AllOf.Length..],
        var text when text.StartsWith(Nearest, StringComparison.Ordinal) => name[Nearest.Length..],
        _ => name,
    };

    /// <summary>Whether a project has the name here, or on one of these local networks, running or not.</summary>
    public bool IsOf(string project, NameText name, ImmutableArray<NetworkRank> localNetworks)
    {
        foreach ((NodeId host, ListedService service) in _services[name])
        {
            if (service.Project == project && (service.Bridge.Length == 0 || IsLocal(host, service, localNetworks)))
            {
                return true;
            }
        }

        return _index.Value[name].ByProject.ContainsKey(project);
    }

    /// <summary>The local networks on which a project has the name.</summary>
    public IEnumerable<string> BridgesOf(string project, NameText name) =>
        from one in _services[name]
        where one.Host == _hosts.Self && one.Service.Project == project
        select one.Service.Bridge;

    /// <summary>Whether a container outside the project has the name.</summary>
    public bool HasOutside(string project, NameText name) => _index.Value[name].ByProject is var projects
        && projects.Count > (projects.ContainsKey(project) ? 1 : 0);

    public bool HasOnThisHost(NameText name) => !_index.Value[name].On(_hosts.Self).Endpoints.IsEmpty;

    /// <summary>Whether a project of this host has the name, and so has a container outside that project.</summary>
    public bool IsContested(NameText name, ImmutableArray<NetworkNames> networks) => _services[name].Any(one =>
        one.Host == _hosts.Self && networks.Any(network => network.HasOutside(one.Service.Project, name)));

    /// <summary>Whether the name is that of a container or an alias, with or without <c>tasks.</c> before it.</summary>
    public bool HasPlain(NameText name) => !SelectPlain(name, project: null).Addresses.IsEmpty;

    /// <summary>
    /// VIPs: named addresses whose name is also a container name or alias, sorted by address. A name that got one on
    /// each side of a partition keeps both, because clients may have cached either.
    /// </summary>
    public ImmutableArray<VirtualIp> VirtualIps => _auxiliary.IsEmpty ? [] :
    [
        .. from named in _view.NamedAddresses.DistinctBy(one => one.Address)
           let name = NameComparer.Fold(named.Name)
           let containers = OfOneCopy(name, project: null).Addresses
           where !containers.IsEmpty && IsVacant(named.Address)
           orderby named.Address
           select new VirtualIp(named.Address, containers) { MayRetry = _index.Value[name].Endpoints.Length > 1 },
    ];

    /// <summary>The A answer for a name that <see cref="Find"/> finds.</summary>
    /// <param name="asker">The endpoints of the container that asks.</param>
    public NameAnswer Answer(NameText name, string? project = null, ReadOnlySpan<EndpointId> asker = default) =>
        !Record.HasIpv4 ? NameAnswer.NoData
        : project is not null ? OfContainers(name, project, asker)
        : _auxiliary.TryGetValue(name, out Auxiliary? auxiliary) && IsContainers(name) && IsVacant(auxiliary.Address)
            ? auxiliary.Answer
        : OfContainers(name, project, asker);

    /// <summary>The AAAA answer. VIPs are IPv4 only, so this returns the containers' own addresses.</summary>
    public NameAnswer AnswerIpv6(NameText name, string? project = null, ReadOnlySpan<EndpointId> asker = default) =>
        Record.Ipv6 is not null
        && Select(name, project).SeenBy(asker).AddressesWithIpv6 is { IsEmpty: false } addresses
            ? OfContainers(name, project, asker) with { Addresses = addresses, Ipv6Network = Record }
            : NameAnswer.NoData;

    /// <summary>The SRV answer: containers with this name that serve the port.</summary>
    public NameAnswer Serving(
        NameText name, ServiceName service, string? project = null, ReadOnlySpan<EndpointId> asker = default)
    {
        NamedEndpoints found = Select(name, project).SeenBy(asker);
        if (!_served.TryGetValue(name, out Served? served) || served.Port != service.Port || served.Protocol != service.Protocol
            || served.Among != found)
        {
            served = FindServing(found, service.Protocol.ToString(), service.Port);
            _served = _served.SetItem(name.ToString(), served);
        }

        return served.Hosts.IsEmpty ? NameAnswer.NoData : NameAnswer.ServedBy(served.Hosts, service.Port);
    }

    /// <summary>Reverse lookup. False if the address is unassigned.</summary>
    /// <param name="name">The holder's name with the network suffix; empty while unknown.</param>
    public bool TryFindHolder(ReverseName asked, out string name)
    {
        uint? address = !Holds(asked) ? null
            : asked.IsIpv6 ? Record.Ipv4Subnets.At(asked.Address - Record.Ipv6!.Value.Start)
            : (uint)asked.Address;
        string? pointer = address is null ? null : PointerTo(address.Value);
        name = pointer ?? "";
        return pointer is not null;
    }

    /// <summary>All names that resolve to an endpoint, in lower case, the container name first.</summary>
    public ImmutableArray<string> NamesOf(EndpointView endpoint) =>
        [.. NameIndex.NamesOf(endpoint).Where(name => _index.Value[name].Addresses.Contains(endpoint.Address))];

    /// <summary>Whether the name is exactly that of a container or an alias.</summary>
    public bool IsContainers(NameText name) => !_index.Value[name].Addresses.IsEmpty;

    /// <summary>A container always keeps its packets, even after a host's store was rolled back (R9).</summary>
    private bool IsVacant(uint address) => Holds(address) && _index.Value.HolderOf(address) is null;

    private bool IsLocal(NodeId host, ListedService service, ImmutableArray<NetworkRank> localNetworks) =>
        host == _hosts.Self && localNetworks.Any(local => local.Name == service.Bridge);

    private NamedEndpoints Named(NameText name, string? project) =>
        project is null
            ? _index.Value[name]
            : _index.Value[name].ByProject.GetValueOrDefault(project, NamedEndpoints.None);

    private bool IsList(NameText name) => !IsContainers(name) && name.Span.StartsWith(AllOf, StringComparison.Ordinal);

    private NamedEndpoints SelectPlain(NameText name, string? project) => IsList(name)
        ? Named(name[AllOf.Length..], project)
        : OfOneCopy(name, project);

    private NamedEndpoints OfOneCopy(NameText name, string? project) =>
        Named(name, project).OfOneCopy(name, _hosts.Self, _view);

    private NamedEndpoints Select(NameText name, string? project)
    {
        if (SelectPlain(name, project) is { Addresses.IsEmpty: false } plain)
        {
            return plain;
        }

        if (name.Span.StartsWith(Nearest, StringComparison.Ordinal)
            && OfOneCopy(name[Nearest.Length..], project) is { Addresses.IsEmpty: false } all)
        {
            return all.Nearest(_hosts);
        }

        int dot = name.Span.LastIndexOf('.');
        if (dot <= 0 || !_hosts.TryFind(name[(dot + 1)..], out NodeId host))
        {
            return NamedEndpoints.None;
        }

        NameText unqualified = name[..dot];
        return _index.Value[IsList(unqualified) ? unqualified[AllOf.Length..] : unqualified].On(host);
    }

    private NameAnswer OfContainers(NameText name, string? project, ReadOnlySpan<EndpointId> asker)
    {
        NamedEndpoints found = Select(name, project).SeenBy(asker);
        bool isList = IsList(name);
        return (_answersOne && !isList ? NameAnswer.OneOf(found.Addresses) : NameAnswer.Of(found.Addresses)) with { IsEarly = !isList && found.AreJoining };
    }

    private Served FindServing(NamedEndpoints among, string protocol, ushort port) => new(
        among, protocol, port,
    [
        .. among.Addresses.Select(_index.Value.HolderOf).OfType<EndpointView>()
            .Where(holder => holder.Record.Ports.Any(ports => ports.Contains(protocol, port)))
            .Select(holder => PointerTo(holder.Address)!).Where(pointer => pointer.Length > 0),
    ]);

    /// <summary>An address's PTR name; empty if no valid DNS name is known yet; null if the address is unassigned.</summary>
    private string? PointerTo(uint address)
    {
        if (!_pointers.TryGetValue(address, out string? pointer) && NamesAt(address) is { } names)
        {
            pointer = names.Select(name => $"{name}.{Name}").FirstOrDefault(DnsName.IsValid, "");
            _pointers = _pointers.SetItem(address, pointer);
        }

        return pointer;
    }

    private IEnumerable<string>? NamesAt(uint address)
    {
        if (_index.Value.HolderOf(address) is { } holder)
        {
            return PointerNamesOf(holder);
        }

        foreach ((NameText name, Auxiliary auxiliary) in _auxiliary)
        {
            if (auxiliary.Address == address && IsContainers(name))
            {
                return [name.ToString()];
            }
        }

        return null;
    }

    /// <summary>With the host if replicas share the name, which would not lead back to this address alone.</summary>
    private IEnumerable<string> PointerNamesOf(EndpointView holder) =>
        holder is { NameLoses: false, Record.Kind: EndpointKind.Replica } && _index.Value[NameComparer.Fold(holder.Name)].Endpoints.Length > 1
            ? NameIndex.NamesOf(holder).Select(name => _hosts.Qualify(name, holder.Owner))
            : NameIndex.NamesOf(holder);

    private sealed record Auxiliary(uint Address)
    {
        public NameAnswer Answer { get; } = NameAnswer.Of([Address]);
    }

    private sealed record Served(NamedEndpoints Among, string Protocol, ushort Port, ImmutableArray<string> Hosts);
}
