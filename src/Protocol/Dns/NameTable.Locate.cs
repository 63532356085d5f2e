using MeshNet.Protocol.Services;

namespace MeshNet.Protocol.Dns;

// Chooses the network whose answer counts. Within a network, ServiceRule chooses the containers.
public sealed partial class NameTable
{
    /// <summary>The whole name in every network, then <c>name.network</c>, then the other forms.</summary>
    /// <returns>Null also for a name that Docker's resolver has to answer.</returns>
    private NameMatch? Locate(NameText asked)
    {
        NameText name = Linked(asked);
        NameMatch? own = null;
        NameMatch? plain = null;
        NameMatch? qualified = null;
        foreach (NetworkNames network in _networks)
        {
            NameMatch match = network.Match(name, Client);
            if (match.Answer is { IsOwn: true, IsQualified: false } && IsBetter(match, own))
            {
                own = match;
            }

            plain ??= match is { Answer.IsInUse: true, IsPlain: true } ? match : null;
            qualified ??= match is { Answer.IsInUse: true, IsPlain: false } ? match : null;
        }

        // A name that the container's own Compose project has never leads outside that project (I20).
        if (own is not null && (plain is not null || qualified is not null || IsLocal(name, before: null)))
        {
            return own;
        }

        if (IsLocal(name, before: plain?.Network))
        {
            return null;
        }

        return plain ?? LocateInNetwork(WithoutDomain(name)) ?? qualified ?? LocateForClient(name);
    }

    /// <summary>Only an operator's choice makes a network answer in spite of the bridge, so that comes first.</summary>
    private static bool IsBetter(NameMatch match, NameMatch? other) =>
        other is not { } known || RankOf(match).CompareTo(RankOf(known)) < 0;

    private static (bool, bool) RankOf(NameMatch own) =>
        (own.Answer.Reason == NameReason.OwnBridge, !own.HasContainers);

    /// <summary>Splits <c>name.network</c> at each dot from the right, since both may hold dots.</summary>
    private NameMatch? LocateInNetwork(NameText name)
    {
        for (int dot = name.Span.LastIndexOf('.'); dot > 0; dot = name.Span[..dot].LastIndexOf('.'))
        {
            foreach (NetworkNames network in _networks)
            {
                if (network.Name == name[(dot + 1)..]
                    && network.Match(name[..dot], OnMeshOnly) is { Answer.IsInUse: true } match)
                {
                    return match;
                }
            }
        }

        return null;
    }

    /// <summary>A client's search domain turns the short name web into web.meshnet.internal.</summary>
    private NameMatch? LocateForClient(NameText name)
    {
        foreach (NetworkNames network in IsForClient && IsInDomain(name) ? _networks : [])
        {
            if (network.Match(WithoutDomain(name), Client) is { Answer.IsInUse: true } match)
            {
                return match;
            }
        }

        return null;
    }

    /// <summary>The longest alias such as <c>*.app.test</c> that covers a name which no container has.</summary>
    private NameMatch? LocateWildcard(NameText asked)
    {
        NameText name = WithoutDomain(asked);
        NetworkNames? named = null;
        foreach (NetworkNames network in _networks)
        {
            if (network.Services.Has(name))
            {
                return null;
            }

            if (IsInDomain(asked) && name.Span.EndsWith($".{network.Name}", StringComparison.Ordinal))
            {
                named = network;
            }
        }

        name = named is null ? name : name[..^(named.Name.Length + 1)];
        for (int dot = 1; dot < name.Span.Length; dot++)
        {
            foreach (NetworkNames network in name.Span[dot] == '.' ? _networks : [])
            {
                if ((named ?? network) == network
                    && network.Services.Running.WildcardFor(name[dot..]) is { } alias
                    && network.Match(alias, OnMeshOnly) is { Answer.IsInUse: true } match)
                {
                    return IsLocal(asked, before: null) ? null : match;
                }
            }
        }

        return null;
    }

    /// <summary>Whether the answer depends on the container's project.</summary>
    private bool IsContested(NameText asked)
    {
        NameText name = NetworkNames.Bare(Linked(asked));
        IEnumerable<ServiceDirectory> all = _networks.Select(network => network.Services);
        bool isOnBridge = all.Any(one => one.BridgesWith(name, Client.Host).Any());
        return all.SelectMany(one => one.ProjectsWith(name)).Distinct().Skip(1).Any()
            || (isOnBridge && all.Any(one => !one.Running[name].Endpoints.All(IsHere)));

        bool IsHere(EndpointView endpoint) => endpoint.Owner == Client.Host;
    }

    /// <summary>Docker's resolver answers, unless it knows a rival on this host and might choose that.</summary>
    /// <returns>Null if no container has the name on the project's bridges now.</returns>
    private NameAnswer? FindOnBridge(NameText name, DnsType type)
    {
        IEnumerable<string> ofProject =
            from network in _networks
            from one in network.Services.BridgesWith(name, Client.Host)
            where one.Project == Project
            select one.Bridge;
        NetworkRank[] holding =
            [.. Container.LocalNetworks.Where(local => HasHolder(name, local.Name)).Order(NetworkRank.Order)];
        if (holding.IntersectBy(ofProject, local => local.Name).ToArray() is not [var first, ..] own)
        {
            return null;
        }

        IEnumerable<LocalName> holders = _localNames.Holders(name).Where(one => one.Network == first.Name);
        ImmutableArray<uint> addresses = [.. holders.Select(one => one.Address).OfType<uint>()];
        bool hasRivalHere = own.Length < holding.Length
            || _networks.Any(network => network.Services.Running[name].Endpoints.Any(IsRival));
        if (!hasRivalHere || addresses.IsEmpty)
        {
            return NameAnswer.Unknown;
        }

        return type is DnsType.A or DnsType.Any ? NameAnswer.Of(addresses) : NameAnswer.NoData;

        bool IsRival(EndpointView one) =>
            one.Owner == Client.Host && one.Record.Labels.Find(ContainerLabels.ComposeProject) != Project;
    }

    private NameText Linked(NameText asked) => _links.TryGetValue(asked, out string? linked) ? linked : asked;
}
