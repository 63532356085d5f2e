namespace MeshNet.Protocol.Services;

/// <summary>
/// Finds the hosts on which a Compose service keeps its own copy of the data. A copy also counts while it is stopped or
/// its host is dead, because it may come back, and without a container if it has clients to keep.
/// </summary>
public static class DataCopies
{
    /// <summary>The service's name if the endpoint's container keeps data on its host.</summary>
    public static string? ServiceOf(EndpointView endpoint) => endpoint.Record.Labels.Find(ContainerLabels.LocalData);

    /// <param name="endpoints">Those of one service, or of one name.</param>
    /// <param name="name">The name that was looked up, if any. A copy that does not have it is left out.</param>
    /// <returns>The hosts with a copy, the oldest first.</returns>
    public static NodeId[] HostsOf(NetworkView network, IEnumerable<EndpointView> endpoints, string? name = null)
    {
        ILookup<string?, EndpointView> byService = endpoints.ToLookup(UndecidedServiceOf);
        SortedDictionary<NodeId, ulong> ages = [];
        foreach (IGrouping<string?, EndpointView> copies in byService.Where(group => group.Key is not null))
        {
            foreach (EndpointView endpoint in copies)
            {
                ages[endpoint.Owner] = 0;
            }
        }

        if (ages.Count == 0)
        {
            return [];
        }

        // A container that is known to run without data shows that its host has no copy.
        NodeId[] without =
            [.. byService[null].Where(one => one.Record.Health != EndpointHealth.Joining).Select(one => one.Owner)];
        bool isCommon = name is null || IsOfEveryCopy(name, endpoints, network);
        foreach ((NodeId host, NetworkUse use) in network.Uses)
        {
            ListedService? copy = use.Services
                .Where(one => one is { Bridge: "", HasSeparateData: false } && byService.Contains(one.Title))
                .Where(one => !one.IsRemoved || one.IsCopy)
                .Where(one => (network.Choices.GetValueOrDefault(one.Title)?.Host ?? host) == host)
                .MinBy(one => one.Since);
            bool mayReturn = copy is not null && !without.Contains(host) && (isCommon || Has(copy, name!));
            if (copy is not null && (ages.ContainsKey(host) || mayReturn))
            {
                ages[host] = copy.Since;
            }
        }

        IEnumerable<NodeId> alive = endpoints.Where(one => !one.IsOnDeadHost).Select(one => one.Owner);
        foreach (NodeId former in network.Uses.Values.Select(use => use.Replaces).OfType<NodeId>().Except(alive))
        {
            ages.Remove(former);
        }

        // A host without containers has no client of its own, so only the oldest copy has any.
        IEnumerable<NodeId> hosts = ages.OrderBy(host => host.Value).Select(host => host.Key);
        return [.. hosts.Where((host, rank) => rank == 0 || HasClients(host))];

        bool HasClients(NodeId host) => network.Uses.GetValueOrDefault(host)?.HasContainers != false;

        string? UndecidedServiceOf(EndpointView endpoint) =>
            ServiceOf(endpoint) is { } service && network.Choices.GetValueOrDefault(service)?.Use != ServiceUse.All
                ? service
                : null;
    }

    /// <summary>Hosts list a service without the names that Compose makes or its label gives: all have them.</summary>
    internal static bool IsOfEveryCopy(string name, IEnumerable<EndpointView> endpoints, NetworkView network) =>
        endpoints.Any(one => IsGenerated(name, one, network) || NameHolder.Of(one, name).IsJoinedByLabel);

    private static bool Has(ListedService service, string name) => service.Names.Contains(name, NameComparer.Instance);

    private static bool IsGenerated(string name, EndpointView endpoint, NetworkView network) =>
        NameComparer.AreOne(name, endpoint.Record.Name)
        && network.Uses.GetValueOrDefault(endpoint.Owner)?.Services.Any(service => Has(service, name)) != true;
}
