namespace MeshNet.Protocol.Dns;

// A name that the container's own Compose project has never leads to a container outside that project (I20).
public sealed partial class NameTable
{
    /// <summary>Whether the project has the name, running or not, and so has a container outside the project.</summary>
    private bool IsProjects(NameText asked)
    {
        if (Project is not { Length: > 0 } project)
        {
            return false;
        }

        NameText name = NetworkNames.Bare(Linked(asked));
        bool isOwn = false;
        bool hasRival = false;
        foreach (NetworkNames network in _networks)
        {
            hasRival |= network.HasOutside(project, name);
        }

        hasRival = hasRival || (IsLocal(name, before: null) && HasLocalRival(name));
        for (int index = 0; hasRival && !isOwn && index < _networks.Length; index++)
        {
            isOwn = _networks[index].IsOf(project, name, Container.LocalNetworks);
        }

        return isOwn;
    }

    private bool IsContested(NameText asked)
    {
        NameText name = NetworkNames.Bare(Linked(asked));
        return _networks.Any(network => network.IsContested(name, _networks));
    }

    /// <param name="service">Null unless the question is for an SRV record of the name.</param>
    private NameAnswer FindInProject(NameText asked, DnsType type, ServiceName? service)
    {
        NameText name = Linked(asked);
        NetworkNames? network = _networks.FirstOrDefault(one => !one.Find(name, Project).IsEmpty);
        NetworkRank[] bridges = [.. OwnBridges(name).Where(bridge => HasHolder(name, bridge.Name))];
        if (bridges is [var first, ..] && (network is null || NetworkRank.Order.Compare(first, RankOf(network)) < 0))
        {
            return service is null ? FindOnBridge(name, type, first.Name) : NameAnswer.NoData;
        }

        return (network, service, type) switch
        {
            (null, _, _) => NameAnswer.NoSuchName,
            (_, { } served, DnsType.Srv or DnsType.Any) => network.Serving(name, served, Project, Own.AsSpan()),
            (_, null, DnsType.A or DnsType.Any) => network.Answer(name, Project, Own.AsSpan()),
            (_, null, DnsType.Aaaa) => network.AnswerIpv6(name, Project, Own.AsSpan()),
            _ => NameAnswer.NoData,
        };
    }

    /// <summary>Docker's resolver answers, unless it knows a rival on this host and might choose that.</summary>
    private NameAnswer FindOnBridge(NameText name, DnsType type, string bridge)
    {
        IEnumerable<LocalName> own = _localNames.Holders(name).Where(one => one.Network == bridge);
        ImmutableArray<uint> addresses = [.. own.Select(one => one.Address).OfType<uint>()];
        bool hasRivalHere = HasLocalRival(name) || _networks.Any(network => network.HasOnThisHost(name));
        if (!hasRivalHere || addresses.IsEmpty)
        {
            return NameAnswer.Unknown;
        }

        return type is DnsType.A or DnsType.Any ? NameAnswer.Of(addresses) : NameAnswer.NoData;
    }

    private bool HasLocalRival(NameText name) =>
        Container.LocalNetworks.Except(OwnBridges(name)).Any(local => HasHolder(name, local.Name));

    /// <summary>The container's local networks on which its project has the name, in Docker's order.</summary>
    private IEnumerable<NetworkRank> OwnBridges(NameText name)
    {
        IEnumerable<string> bridges = _networks.SelectMany(network => network.BridgesOf(Project!, name));
        return Container.LocalNetworks.IntersectBy(bridges, local => local.Name).Order(NetworkRank.Order);
    }

    private NameText Linked(NameText asked) => _links.TryGetValue(asked, out string? linked) ? linked : asked;
}
