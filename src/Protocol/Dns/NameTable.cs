using MeshNet.Protocol.Services;

namespace MeshNet.Protocol.Dns;

/// <summary>The DNS records visible to a sandbox: the containers of its networks. Immutable and thread-safe.</summary>
public sealed partial class NameTable
{
    /// <summary>The domain of <c>CONTAINER.NETWORK.meshnet.internal</c>. Its names are never forwarded.</summary>
    public const string Domain = "meshnet.internal";

    private const string Suffix = $".{Domain}";

    public static readonly NameTable Empty = new([]);

    private readonly ImmutableArray<NetworkNames> _networks;
    private readonly ImmutableSortedDictionary<NameText, string> _links;
    private readonly LocalNames _localNames;
    private readonly ValueArray<string> _bridges;

    /// <summary>The networks are searched in the same order as Docker's bridges, whatever order the sandbox joined them in.</summary>
    /// <param name="links">Names that are known in this sandbox alone; of two links with one alias the last counts.</param>
    public NameTable(IEnumerable<NetworkNames> networks, IEnumerable<NameLink>? links = null, ContainerDns? container = null, LocalNames? localNames = null)
    {
        Container = container ?? ContainerDns.Default;
        _localNames = localNames ?? LocalNames.Empty;
        _bridges = [.. Container.LocalNetworks.Select(local => local.Name)];
        _networks = [.. networks.OrderBy(RankOf, NetworkRank.Order).ThenBy(network => network.Id)];
        _links = ImmutableSortedDictionary.Create<NameText, string>(NameText.Order)
            .SetItems((links ?? []).Select(link => KeyValuePair.Create((NameText)NameComparer.Fold(link.Alias), NameComparer.Fold(link.Name))));
    }

    public ContainerDns Container { get; }

    /// <summary>The container's Compose project: empty if it has none, and null until the mesh knows.</summary>
    public string? Project { get; init; } = "";

    /// <summary>The container's own endpoints.</summary>
    public ImmutableArray<EndpointId> Own { get; init; } = [];

    /// <summary>Told the network and the name when a query's name is ambiguous. Any thread may call it.</summary>
    public Action<NetworkId, string>? OnAmbiguous { get; init; }

    /// <summary>Null if no egress list affects the container's lookups.</summary>
    public LookupRules? Lookups { get; init; }

    /// <summary>The names that Docker's resolver has on the container's networks outside the mesh.</summary>
    public IEnumerable<string> EngineNames => Container.LocalNetworks.IsEmpty
        ? []
        : _localNames.All.Where(HasLocal).Concat(Container.LocalLinks);

    /// <summary>A WireGuard client may send all its lookups here, so only names in <see cref="Domain"/> are ours, and all others are forwarded.</summary>
    public bool IsForClient { get; init; }

    /// <summary>The only mesh names that a limited client resolves, in lower case; null for all.</summary>
    public ImmutableArray<string>? OnlyNames { get; init; }

    /// <summary>Whether queries may be forwarded upstream: not for a sandbox with only internal networks (CVE-2024-29018).</summary>
    public bool AllowsOutside => IsForClient || _networks.Any(network => !network.Internal);

    /// <summary>Whether the address belongs to one of the sandbox's networks.</summary>
    public bool Holds(uint address) => _networks.Any(network => network.Holds(address));

    /// <inheritdoc cref="Holds(uint)"/>
    public bool Holds(IPAddress address) => _networks.Any(network => network.Record.HolderOf(address) is not null);

    /// <summary>Whether the name is one of <see cref="EngineNames"/>.</summary>
    public bool HasLocal(string name) => IsLocal(name, before: null) || Container.LocalLinks.Contains(name);

    /// <summary>Whether the answer depends on the container's project or local networks, which are to come.</summary>
    public bool IsUndecided(NameText name)
    {
        bool mayBeLocal = Container.AreLocalNamesPending || !_localNames.Holders(name).IsEmpty;
        return (Container.IsPending && mayBeLocal) || ((Container.IsPending || Project is null) && IsContested(name));
    }

    /// <summary>The VIPs of the sandbox's networks.</summary>
    public ImmutableArray<VirtualIp> VirtualIps => [.. _networks.SelectMany(network => network.VirtualIpsOf(Client))];

    private ServiceClient Client => OnMeshOnly with { Bridges = _bridges };

    /// <summary>The client for a name that no bridge can have.</summary>
    private ServiceClient OnMeshOnly => new(_networks is [var first, ..] ? first.Self : default, Project ?? "");

    /// <summary>Networks that the view does not hold (yet, or any more) are left out.</summary>
    public static NameTable Build(MeshView view, IEnumerable<NetworkId> networks) =>
        new(networks.Distinct()
            .Select(network => view.Networks.GetValueOrDefault(network))
            .OfType<NetworkView>()
            .Select(network => new NetworkNames(network, hosts: HostLabels.WithPaths(view))));

    public NameAnswer Find(in DnsQuestion question)
    {
        if (question.Class is not (DnsClass.Internet or DnsClass.Any))
        {
            // We have only class IN records, and a query for one of our names is never forwarded, whatever its class.
            return Find(question with { Class = DnsClass.Internet }).Kind is NameAnswerKind.Unknown ? NameAnswer.Unknown : NameAnswer.NoData;
        }

        if (ReverseName.Read(question.Name.Span) is { } address)
        {
            return FindHolder(address, question.Type);
        }

        if (IsForClient && !IsInDomain(question.Name))
        {
            return question.Name.Span is Domain ? NameAnswer.NoData : NameAnswer.Unknown;
        }

        if (Permitted(Locate(question.Name)) is { } exact)
        {
            return Answer(exact, question);
        }

        bool isService = ServiceName.TryParse(question.Name, out ServiceName service);
        if (isService && Permitted(Locate(service.Host) ?? LocateWildcard(service.Host)) is { } host)
        {
            NameAnswer served = question.Type is DnsType.Srv or DnsType.Any
                ? InDomainOf(question.Name, host.Network.Serving(host, service, Own.AsSpan()))
                : NameAnswer.NoData;
            bool isEmpty = served.Kind == NameAnswerKind.NoData;
            return served with { MayBePublic = isEmpty && MayBePublic(service.Host, host) };
        }

        if (Permitted(LocateWildcard(question.Name)) is { } covered)
        {
            return Answer(covered, question);
        }

        return question.Name.Span is Domain ? NameAnswer.NoData
            : !IsInDomain(question.Name) ? NameAnswer.Unknown
            : HasNetwork(question.Name[..^Suffix.Length]) ? NameAnswer.NoData
            : NameAnswer.NoSuchName;
    }

    private static bool IsInDomain(NameText name) => name.Span.EndsWith(Suffix, StringComparison.Ordinal);

    private static NameText WithoutDomain(NameText name) => IsInDomain(name) ? name[..^Suffix.Length] : name;

    private NameAnswer Answer(NameMatch match, in DnsQuestion question)
    {
        if (match is { Answer.Reason: NameReason.OwnBridge, Form: NameForm.Plain }
            && FindOnBridge(match.Name, question.Type) is { } local)
        {
            return local;
        }

        if (match.Answer.Reason == NameReason.Ambiguous)
        {
            OnAmbiguous?.Invoke(match.Network.Id, match.Answer.Name);
        }

        // An upstream AAAA would bypass the overlay. MX is empty as in Docker, so that mail goes to the container.
        NetworkNames network = match.Network;
        return question.Type switch
        {
            _ when !match.HasContainers => NameAnswer.NoSuchName,
            DnsType.A => network.Answer(match, Client, Own.AsSpan()),
            DnsType.Any when network.Record.HasIpv4 => network.Answer(match, Client, Own.AsSpan()),
            DnsType.Aaaa or DnsType.Any => network.AnswerIpv6(match, Own.AsSpan()),
            DnsType.Mx => NameAnswer.NoData,
            _ => NameAnswer.NoData with { MayBePublic = MayBePublic(question.Name, match) },
        };
    }

    /// <summary>True for an alias such as <c>mail.example.com</c>, but not for a form that MeshNet derives.</summary>
    private bool MayBePublic(NameText name, NameMatch match) => name.Span.Contains('.')
        && !IsInDomain(name)
        && (match.Answer.Name == name || match.Answer.Name.StartsWith('*') || _links.ContainsKey(name));

    /// <summary>A host resolves SRV targets only with the domain.</summary>
    private static NameAnswer InDomainOf(NameText asked, NameAnswer served) =>
        IsInDomain(asked) ? served with { Hosts = [.. served.Hosts.Select(target => target + Suffix).Where(DnsName.IsValid)] } : served;

    /// <summary>NXDOMAIN for <c>NETWORK.meshnet.internal</c> would tell a resolver that no name below it exists (RFC 8020).</summary>
    private bool HasNetwork(NameText name) => _networks.Any(network => network.Name == name);

    private NameAnswer FindHolder(ReverseName address, DnsType type)
    {
        bool ours = false;
        foreach (NetworkNames network in _networks)
        {
            ours |= network.Holds(address);
            if (OnlyNames is not null || !network.TryFindHolder(address, out string name))
            {
                continue;
            }

            // NODATA if the container's name is still unknown or invalid in DNS: the address is in use, and no upstream knows more.
            return type is DnsType.Ptr or DnsType.Any && name.Length > 0 ? NameAnswer.PointingTo(name) : NameAnswer.NoData;
        }

        return ours ? NameAnswer.NoSuchName : NameAnswer.Unknown;
    }

    private NameMatch? Permitted(NameMatch? match) =>
        match is { } found && OnlyNames?.Contains(found.Name.ToString()) == false ? null : match;

    /// <summary>Whether one of the container's local networks has the name and is searched before this mesh network.</summary>
    private bool IsLocal(NameText name, NetworkNames? before)
    {
        foreach (NetworkRank local in Container.LocalNetworks)
        {
            if (HasHolder(name, local.Name) && (before is null || NetworkRank.Order.Compare(local, RankOf(before)) < 0))
            {
                return true;
            }
        }

        return false;
    }

    private bool HasHolder(NameText name, string network)
    {
        foreach (LocalName holder in _localNames.Holders(name))
        {
            if (holder.Network == network)
            {
                return true;
            }
        }

        return false;
    }

    private NetworkRank RankOf(NetworkNames network) =>
        new(network.Record.Name, network.Internal, network.Record is { HasIpv4: true, Ipv6: not null }, Container.Priorities.GetValueOrDefault(network.Record.Name));
}
