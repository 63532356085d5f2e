using MeshNet.Protocol.Dns;

namespace MeshNet.Protocol.Containers;

/// <summary>Builds <see cref="EngineDns"/> incrementally from the engine's inspections.</summary>
internal sealed class ContainerInventory
{
    private readonly SortedDictionary<string, Entry> _containers = new(StringComparer.Ordinal);
    private InspectedContainers _inspected = InspectedContainers.None;
    private EngineDns _current = EngineDns.None;
    private EngineDns _complete = EngineDns.None;

    /// <returns>The last complete result: a partial one could let a mesh name win over a local container's.</returns>
    public EngineDns Follow(InspectedContainers inspected, MeshView view)
    {
        foreach (string id in inspected.ChangedSince(_inspected))
        {
            if (inspected.Running.TryGetValue(id, out EngineContainerDetails? container))
            {
                Put(container, inspected, view);
            }
            else
            {
                Replace(id, Entry.None, ContainerDns.Default);
                _containers.Remove(id);
            }
        }

        _inspected = inspected;
        _complete = inspected.IsComplete ? _current : _complete with { IsStale = inspected.IsStale };
        return _complete;
    }

    private void Put(EngineContainerDetails container, InspectedContainers inspected, MeshView view)
    {
        ImmutableSortedDictionary<string, EngineNetwork> networks = inspected.Networks;
        ILookup<bool, EngineEndpoint> byIsMesh = container.Endpoints.Where(one => one.EndpointId.Length > 0)
            .ToLookup(one => networks.TryGetValue(one.NetworkId, out EngineNetwork? network)
                ? network.Driver == EngineNames.Driver
                : view.Bindings.ContainsKey(one.NetworkId));
        EngineEndpoint[] local =
            [.. byIsMesh[false].Where(endpoint => !inspected.Engine.IsPodman && HasNames(endpoint.NetworkName))];
        ContainerDns dns = new()
        {
            Servers = container.DnsServers,
            ResolverFile = container.ResolverFile,
            IsResolverFileOwn = EngineDescription.IsOwnResolverFile(container.ResolverFile, container.Id),
            LocalNetworks = [.. local.Select(one => RankOf(one, networks.GetValueOrDefault(one.NetworkId)))],
            LocalLinks = [.. local.SelectMany(one => one.Links).Select(link => NameComparer.Fold(link.Alias))],
            Subnets = SubnetsOf(byIsMesh[false], networks),
            Priorities = byIsMesh[true].Where(endpoint => endpoint.Priority != 0)
                .ToImmutableSortedDictionary(endpoint => endpoint.NetworkName, endpoint => endpoint.Priority, StringComparer.Ordinal),
        };
        Entry entry = new(
            [
                .. byIsMesh[true].Select(endpoint => EndpointId.Parse(endpoint.EndpointId)),
                .. LabelRequest.Read(EngineNames.NoneMode, container.Labels)?.EndpointsOf(container.Id) ?? [],
                .. container.Labels.Keys.Where(key => key == EgressList.Label)
                    .Select(_ => LocalContainers.StandInOf(container.Id)),
            ],
            [
                .. from endpoint in local
                   let address = Ipv4.TryParse(endpoint.Address, out uint parsed) ? parsed : (uint?)null
                   from name in NamesOf(endpoint, container)
                   select (name, endpoint.NetworkName, address),
            ]);
        Replace(container.Id, entry, dns);
        _containers[container.Id] = entry;
    }

    /// <summary>Docker's predefined networks have no DNS.</summary>
    private static bool HasNames(string network) => network is not ("bridge" or "host" or EngineNames.NoneMode);

    /// <summary>Every name for which Docker's resolver answers with this endpoint.</summary>
    private static IEnumerable<string> NamesOf(EngineEndpoint endpoint, EngineContainerDetails container) =>
        endpoint.Aliases.Append(container.Name)
            .SelectMany(name => new[] { name, $"{name}.{endpoint.NetworkName}" })
            .Concat(new[] { endpoint.Address, endpoint.Ipv6Address }
                .Select(AddressText.Address)
                .OfType<IPAddress>()
                .Select(ReverseName.Of));

    private static ImmutableArray<IPNetwork>? SubnetsOf(
        IEnumerable<EngineEndpoint> endpoints, ImmutableSortedDictionary<string, EngineNetwork> networks)
    {
        List<IPNetwork> subnets = [];
        foreach (EngineEndpoint endpoint in endpoints)
        {
            if (!networks.TryGetValue(endpoint.NetworkId, out EngineNetwork? network))
            {
                return null;
            }

            foreach (string text in network.Subnets)
            {
                subnets.AddRange(IPNetwork.TryParse(text, out IPNetwork subnet) ? [subnet] : []);
            }
        }

        return [.. subnets];
    }

    private void Replace(string containerId, Entry entry, ContainerDns dns)
    {
        Entry former = _containers.GetValueOrDefault(containerId, Entry.None);
        LocalNames names = _current.LocalNames;
        if (!former.Names.SequenceEqual(entry.Names))
        {
            names = former.Names.Aggregate(names, (all, one) => all.Without(one.Name, one.Network, one.Address));
            names = entry.Names.Aggregate(names, (all, one) => all.With(one.Name, one.Network, one.Address));
        }

        _current = new(_current.ByEndpoint.RemoveRange(former.Endpoints).SetItems(entry.Endpoints.Select(endpoint => KeyValuePair.Create(endpoint, dns))), names);
    }

    private static NetworkRank RankOf(EngineEndpoint endpoint, EngineNetwork? network)
    {
        bool isDualStack = network is { EnablesIpv6: true } && network.Subnets.Any(subnet => subnet.Contains('.', StringComparison.Ordinal));
        return new(endpoint.NetworkName, network is { Internal: true }, isDualStack, endpoint.Priority);
    }

    /// <param name="Endpoints">On mesh networks, and the stand-in of a container with an egress list.</param>
    /// <param name="Names">On other networks.</param>
    private sealed record Entry(
        ImmutableArray<EndpointId> Endpoints, ImmutableArray<(string Name, string Network, uint? Address)> Names)
    {
        public static readonly Entry None = new([], []);
    }
}
