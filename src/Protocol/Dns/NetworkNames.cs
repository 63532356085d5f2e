using MeshNet.Protocol.Services;

namespace MeshNet.Protocol.Dns;

/// <summary>
/// The DNS records of one network. As in Docker's resolver, a container resolves by its name, its aliases and the first twelve digits of its id. A pure function of
/// the replica (R10); the index is built on the first lookup, since most views are replaced before any query.
/// </summary>
public sealed class NetworkNames
{
    private const string AllOf = "tasks.";
    private const string Nearest = "nearest.";

    private readonly NetworkView _view;
    private readonly HostLabels _hosts;
    private readonly bool _answersOne;

    /// <summary>The auxiliary address or virtual IP that each name resolves to, by name in lower case.</summary>
    private readonly ImmutableSortedDictionary<NameText, Auxiliary> _auxiliary;

    // Caches of computed answers: one per address, and the latest per name. A race between threads may lose an entry.
    private ImmutableSortedDictionary<uint, string> _pointers = ImmutableSortedDictionary<uint, string>.Empty;
    private ImmutableSortedDictionary<NameText, Served> _served = ImmutableSortedDictionary.Create<NameText, Served>(NameText.Order);

    /// <param name="former">The same network in an earlier view, whose unchanged entries are reused.</param>
    public NetworkNames(NetworkView view, NetworkNames? former = null, HostLabels? hosts = null)
    {
        _view = view;
        _hosts = hosts ?? HostLabels.None;
        Name = NameComparer.Fold(view.Record.Name);
        _answersOne = view.Record.DriverOptions.EndpointMode == EndpointMode.One;
        Services = former?.Services.Next(view) ?? ServiceDirectory.Of(view);
        _auxiliary = view.NamedAddresses.DistinctBy(excluded => NameComparer.Fold(excluded.Name))
            .ToImmutableSortedDictionary(excluded => (NameText)NameComparer.Fold(excluded.Name), excluded => new Auxiliary(excluded.Address), NameText.Order);
    }

    public ServiceDirectory Services { get; }

    /// <summary>The host whose clients ask.</summary>
    public NodeId Self => _hosts.Self;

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

    /// <summary>What a name means to a client, with any prefix, and with a host or a project after it.</summary>
    /// <param name="name">In lower case, without the network suffix.</param>
    public NameMatch Match(NameText name, ServiceClient client)
    {
        NameForm form = name.Span switch
        {
            _ when Bare(name) == name || IsContainers(name) => NameForm.Plain,
            var text when text.StartsWith(AllOf, StringComparison.Ordinal) => NameForm.Tasks,
            _ => NameForm.Nearest,
        };
        NameText bare = form == NameForm.Plain ? name : Bare(name);
        NameScope scope = form == NameForm.Tasks ? NameScope.Copies : NameScope.Requests;
        ServiceAnswer answer = Services.Resolve(client, bare, scope);
        int dot = bare.Span.LastIndexOf('.');
        if (answer is not { IsInUse: true, IsQualified: false }
            && dot > 0
            && _hosts.TryFind(bare[(dot + 1)..], out NodeId host)
            && Services.Resolve(client, bare[..dot], scope, host) is { IsInUse: true } onHost)
        {
            answer = onHost;
        }

        return new(this, bare, form, answer);
    }

    /// <summary>The name without <c>tasks.</c> or <c>nearest.</c> before it.</summary>
    public static NameText Bare(NameText name) => name.Span switch
    {
        var text when text.StartsWith(AllOf, StringComparison.Ordinal) => name[AllOf.Length..],
        var text when text.StartsWith(Nearest, StringComparison.Ordinal) => name[Nearest.Length..],
        _ => name,
    };

    /// <summary>
    /// VIPs: named addresses whose name is also a container name or alias, sorted by address. A name that got one on
    /// each side of a partition keeps both, because clients may have cached either.
    /// </summary>
    public ImmutableArray<VirtualIp> VirtualIpsOf(ServiceClient client) => _auxiliary.IsEmpty ? [] :
    [
        .. from named in _view.NamedAddresses.DistinctBy(one => one.Address)
           let answer = Services.Resolve(client, NameComparer.Fold(named.Name), NameScope.VirtualIp)
           let containers = answer.Eligible.Addresses
           where !containers.IsEmpty && !answer.IsQualified && IsVacant(named.Address)
           orderby named.Address
           select new VirtualIp(named.Address, containers) { MayRetry = answer.Members.Endpoints.Length > 1 },
    ];

    /// <summary>The A answer for a name that has containers.</summary>
    /// <param name="asker">The endpoints of the container that asks.</param>
    public NameAnswer Answer(NameMatch match, ServiceClient client, ReadOnlySpan<EndpointId> asker)
    {
        if (!Record.HasIpv4)
        {
            return NameAnswer.NoData;
        }

        return FindVirtualIp(match, client)?.Answer ?? OfContainers(match, Select(match, asker));
    }

    /// <summary>The AAAA answer. VIPs are IPv4 only, so this returns the containers' own addresses.</summary>
    public NameAnswer AnswerIpv6(NameMatch match, ReadOnlySpan<EndpointId> asker) =>
        Record.Ipv6 is not null && Select(match, asker) is { AddressesWithIpv6.IsEmpty: false } found
            ? OfContainers(match, found) with { Addresses = found.AddressesWithIpv6, Ipv6Network = Record }
            : NameAnswer.NoData;

    /// <summary>The SRV answer: containers with this name that serve the port.</summary>
    public NameAnswer Serving(NameMatch match, ServiceName service, ReadOnlySpan<EndpointId> asker)
    {
        NamedEndpoints found = Select(match, asker);
        if (!_served.TryGetValue(match.Name, out Served? served) || served.Port != service.Port || served.Protocol != service.Protocol
            || served.Among != found)
        {
            served = FindServing(found, service.Protocol.ToString(), service.Port);
            _served = _served.SetItem(match.Name.ToString(), served);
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
        [.. NameIndex.NamesOf(endpoint).Where(name => LeadsTo(name, endpoint))];

    /// <summary>Whether the name is exactly that of a container or an alias.</summary>
    public bool IsContainers(NameText name) => !Services.Running[name].Addresses.IsEmpty;

    /// <summary>A container always keeps its packets, even after a host's store was rolled back (R9).</summary>
    private bool IsVacant(uint address) => Holds(address) && Services.Running.HolderOf(address) is null;

    private bool LeadsTo(string name, EndpointView endpoint) =>
        Services.Resolve(ServiceClient.Of(endpoint, _view), name).Eligible.Addresses.Contains(endpoint.Address);

    /// <summary>Null also if the name's VIP belongs to another service than the one that the client means.</summary>
    private Auxiliary? FindVirtualIp(NameMatch match, ServiceClient client)
    {
        if (match.Form != NameForm.Plain || !_auxiliary.TryGetValue(match.Name, out Auxiliary? auxiliary))
        {
            return null;
        }

        ImmutableArray<uint> behind = Services.Resolve(client, match.Name, NameScope.VirtualIp).Eligible.Addresses;
        bool isSame = behind.AsSpan().SequenceEqual(match.Answer.Eligible.Addresses.AsSpan());
        return isSame && !match.Answer.IsQualified && IsVacant(auxiliary.Address) ? auxiliary : null;
    }

    private NamedEndpoints Select(NameMatch match, ReadOnlySpan<EndpointId> asker) => match.Form == NameForm.Nearest
        ? match.Answer.Eligible.Nearest(_hosts.Self, _hosts.Near)
        : match.Answer.SeenBy(asker);

    private NameAnswer OfContainers(NameMatch match, NamedEndpoints found)
    {
        bool isList = match.Form == NameForm.Tasks;
        NameAnswer answer = _answersOne && !isList ? NameAnswer.OneOf(found.Addresses) : NameAnswer.Of(found.Addresses);
        return answer with { IsEarly = !isList && found.AreJoining };
    }

    private Served FindServing(NamedEndpoints among, string protocol, ushort port) => new(
        among, protocol, port,
    [
        .. among.Readiest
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
        if (Services.Running.HolderOf(address) is { } holder)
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
        holder is { NameLoses: false, Record.Kind: EndpointKind.Replica } && Services.Running[NameComparer.Fold(holder.Name)].Endpoints.Length > 1
            ? NameIndex.NamesOf(holder).Select(name => _hosts.Qualify(name, holder.Owner))
            : NameIndex.NamesOf(holder);

    private sealed record Auxiliary(uint Address)
    {
        public NameAnswer Answer { get; } = NameAnswer.Of([Address]);
    }

    private sealed record Served(NamedEndpoints Among, string Protocol, ushort Port, ImmutableArray<string> Hosts);
}
