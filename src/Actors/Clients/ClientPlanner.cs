using MeshNet.Actors.Dns;
using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Dns;
using MeshNet.Protocol.Policy;

namespace MeshNet.Actors.Clients;

/// <summary>Derives the plan and the DNS tables of this host's clients from the replica. A view costs only its changes, and little on a host without clients.</summary>
internal sealed class ClientPlanner(ActorSystem system)
{
    private readonly OwnEndpoints _own = new();
    private readonly NameTables _tables = new(system);
    private readonly SortedSet<EndpointId> _endpoints = [];

    /// <summary>For each network with a client of this host: the addresses of its endpoints that are no container's.</summary>
    private ImmutableSortedDictionary<NetworkId, (NetworkView View, SortedDictionary<EndpointId, uint> Others)> _networks =
        ImmutableSortedDictionary<NetworkId, (NetworkView, SortedDictionary<EndpointId, uint>)>.Empty;

    public ImmutableArray<ClientView> Clients { get; private set; } = [];

    public void Follow(MeshView view)
    {
        _endpoints.UnionWith(_own.Follow(view).Where(endpoint => endpoint.IsClient).Select(endpoint => endpoint.Id));
        Clients = _endpoints.Count == 0 ? [] : ClientView.Among(_own.All.Where(own => _endpoints.Contains(own.Endpoint.Id)));
        _endpoints.IntersectWith(Clients.SelectMany(client => client.Endpoints, (_, own) => own.Endpoint.Id));
        _networks = Clients.SelectMany(client => client.Endpoints, (_, own) => own.Network).DistinctBy(network => network.Id)
            .ToImmutableSortedDictionary(network => network.Id, network => (network, OthersIn(network)));
        if (!Clients.IsEmpty)
        {
            _tables.Update(view);
        }
    }

    /// <param name="clients">Those of <see cref="Clients"/> that are to have access.</param>
    /// <param name="links">The indexes of the veths that exist, by name.</param>
    public (ClientsPlan Plan, SortedDictionary<byte, NameTable> Names) Plan(IEnumerable<ClientView> clients, IReadOnlyDictionary<string, int> links)
    {
        List<PlannedClient> planned = [];
        SortedDictionary<byte, NameTable> names = [];
        foreach (IGrouping<string, ClientView> alike in clients.OrderBy(client => client.Record.Number)
            .GroupBy(ResolverKeyOf))
        {
            byte resolver = alike.First().Record.Number;
            names[resolver] = new(alike.First().Endpoints.Select(own => _tables.Names(own.Network.Id)!))
            {
                IsForClient = true,
                OnAmbiguous = _tables.OnAmbiguous,
                OnlyNames = NamesOf(alike.First()),
            };
            foreach (ClientView client in alike)
            {
                PlannedClient next = new(client.Record, [.. LinksOf(client, links)], resolver)
                {
                    Destinations = [.. DestinationsOf(client).Distinct()],
                };
                if (!next.Links.IsEmpty)
                {
                    planned.Add(next with { Former = [.. FormerOf(client, next, planned)] });
                }
            }
        }

        IEnumerable<IPAddress> denied = _networks.Values.SelectMany(network =>
            network.Others.Values.Union(network.View.Record.Parts.Select(part => part.Gateway)).Order().SelectMany(network.View.Record.AddressesOf));
        return (new([.. planned], [.. denied]), names);
    }

    private static ImmutableArray<string>? NamesOf(ClientView client) =>
        client.Record.Destinations.IsEmpty ? null : [.. client.Record.Destinations.Select(rule => rule.From)];

    /// <summary>Clients that resolve the same names share a DNS server.</summary>
    private static string ResolverKeyOf(ClientView client) =>
        string.Join(' ', client.Endpoints.Select(own => $"{own.Network.Id}").Order(StringComparer.Ordinal))
        + $": {string.Join(' ', NamesOf(client) ?? [])}";

    private IEnumerable<ClientDestination> DestinationsOf(ClientView client) =>
        from rule in client.Record.Destinations
        from own in client.Endpoints
        from container in Destinations.Matching(rule, _tables.Names(own.Network.Id)!.Services, own.Endpoint.Owner)
        from address in own.Network.Record.AddressesOf(container.Address)
        select new ClientDestination(address, rule.Protocol.Length == 0 ? null : rule.Ports);

    /// <summary>
    /// A removed network's subnet may be in use again, and an address can be routed to only one place. IPv6 is set up
    /// only for clients that still have it.
    /// </summary>
    private IEnumerable<FormerAddress> FormerOf(ClientView client, PlannedClient plan, List<PlannedClient> others) =>
        from former in client.Endpoints[0].Endpoint.Record.FormerAddresses
        where former.Address.AddressFamily == System.Net.Sockets.AddressFamily.InterNetwork
            || plan.Links.Any(link => link.Network.Ipv6 is not null)
        where !IsInUse(former.Address) && !IsInUse(former.Gateway)
        where !others.Any(other => other.Addresses.Contains(former.Address))
        select former;

    private bool IsInUse(IPAddress address) => _networks.Values.Any(network =>
        network.View.Record.HolderOf(address) is { } holder
        && network.View.Endpoints.Values.Any(endpoint => endpoint.Address == holder));

    private static IEnumerable<ClientLink> LinksOf(ClientView client, IReadOnlyDictionary<string, int> links) =>
        from own in client.Endpoints
        let link = new ClientLink(own.Network.Record, own.Endpoint.Id, own.Endpoint.Address, 0)
        where links.ContainsKey(link.Name)
        select link with { Index = links[link.Name] };

    private SortedDictionary<EndpointId, uint> OthersIn(NetworkView network)
    {
        (NetworkView? former, SortedDictionary<EndpointId, uint>? others) = _networks.GetValueOrDefault(network.Id);
        others ??= [];
        foreach (ItemChange<EndpointId, EndpointView> change in NetworkView.EndpointChanges(former, network))
        {
            others.Remove(change.Key);
            if (change.New is { IsContainer: false } other)
            {
                others[change.Key] = other.Address;
            }
        }

        return others;
    }
}
