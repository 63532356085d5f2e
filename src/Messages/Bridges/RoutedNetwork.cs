namespace MeshNet.Messages;

/// <summary>One subnet of a routed network. Every host has routes to its containers, even a host that runs none of them.</summary>
/// <param name="Parts">The blocks that hold other hosts' containers.</param>
public sealed record RoutedNetwork(string Name, Block Subnet, ValueArray<RoutedPart> Parts)
{
    /// <summary>False if <see cref="Subnet"/> only numbers the network's IPv6 addresses.</summary>
    public bool HasIpv4 { get; init; }

    /// <summary>The same for all subnets; null where the network carries only IPv4.</summary>
    public Ipv6Subnet? Ipv6 { get; init; }

    /// <returns>One for each subnet; none for a network of another mode.</returns>
    public static IEnumerable<RoutedNetwork> Of(MeshView view, NetworkView network)
    {
        if (!IsRouted(network))
        {
            return [];
        }

        (uint Address, NodeId Host)[] endpoints =
        [
            .. from endpoint in network.Endpoints.Values
               where endpoint.Rival is null && view.Nodes.ContainsKey(endpoint.Owner)
               orderby endpoint.Address
               select (endpoint.Address, endpoint.Owner),
        ];
        bool isGateway = endpoints.Any(entry => entry.Host == view.Self);
        return network.Record.Ipv4Subnets.All.Select(subnet => new RoutedNetwork(
            network.Record.Name,
            subnet,
            [
                .. Paths(subnet, [.. endpoints.Where(entry => subnet.Contains(entry.Address))], isGateway)
                    .Where(part => part.Host != view.Self)
                    .Select(part => new RoutedPart(part.Block, network.Record.Ipv6?.CounterpartOf(part.Block, network.Record.Ipv4Subnets), view.Nodes[part.Host])),
            ])
        {
            HasIpv4 = network.Record.HasIpv4,
            Ipv6 = network.Record.Ipv6,
        });
    }

    public static bool IsRouted(NetworkView network) => network.Record.DriverOptions.IsRouted;

    private static IEnumerable<(Block Block, NodeId Host)> Paths(Block subnet, (uint Address, NodeId Host)[] endpoints, bool isGateway)
    {
        IEnumerable<(Block Block, NodeId Host)> parts = Divide(subnet, endpoints);
        if (isGateway)
        {
            // The route to the whole subnet is on the gateway link, so route the two halves.
            return parts.SelectMany(part => part.Block == subnet ? [(subnet.Lower, part.Host), (subnet.Upper, part.Host)] : new[] { part });
        }

        // With no local container, route unused addresses to another host, which rejects them. The default route could loop them back here.
        return endpoints.Length == 0 ? parts : parts.Where(part => part.Block != subnet).Prepend((subnet, endpoints[0].Host));
    }

    /// <summary>The fewest blocks that each hold endpoints of one host only. Hosts allocate from their own blocks, so there are few.</summary>
    /// <param name="endpoints">The block's addresses, ascending and distinct, with their hosts.</param>
    public static IEnumerable<(Block Block, NodeId Host)> Divide(Block block, ArraySegment<(uint Address, NodeId Host)> endpoints)
    {
        if (endpoints.Count == 0)
        {
            return [];
        }

        if (endpoints.All(entry => entry.Host == endpoints[0].Host))
        {
            return [(block, endpoints[0].Host)];
        }

        int lower = endpoints.Count(entry => block.Lower.Contains(entry.Address));
        return Divide(block.Lower, endpoints[..lower]).Concat(Divide(block.Upper, endpoints[lower..]));
    }
}

/// <summary>A part of a network's subnet whose containers are all on one host.</summary>
/// <param name="Ipv6">The matching IPv6 prefix, if any.</param>
public sealed record RoutedPart(Block Block, Ipv6Subnet? Ipv6, NodeRecord Host);
