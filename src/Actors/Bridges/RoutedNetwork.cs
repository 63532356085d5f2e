using MeshNet.Protocol.Networks;

namespace MeshNet.Actors.Bridges;

/// <summary>A network, or one of its subnets, whose containers are reached by routes, also from hosts without any of them.</summary>
/// <param name="Parts">Where the containers of other hosts are.</param>
public sealed record RoutedNetwork(string Name, Block Subnet, ImmutableArray<RoutedPart> Parts)
{
    /// <summary>False where <see cref="Subnet"/> is only the places of its IPv6 addresses.</summary>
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

        (uint Address, NodeId Host)[] stations =
        [
            .. from endpoint in network.Endpoints.Values
               where endpoint.Rival is null && view.Nodes.ContainsKey(endpoint.Owner)
               orderby endpoint.Address
               select (endpoint.Address, endpoint.Owner),
        ];
        bool isGateway = stations.Any(station => station.Host == view.Self);
        return network.Record.Ipv4Subnets.All.Select(subnet => new RoutedNetwork(
            network.Record.Name,
            subnet,
            [
                .. Paths(subnet, [.. stations.Where(station => subnet.Contains(station.Address))], isGateway)
                    .Where(part => part.Host != view.Self)
                    .Select(part => new RoutedPart(part.Block, network.Record.Ipv6?.CounterpartOf(part.Block, network.Record.Ipv4Subnets), view.Nodes[part.Host])),
            ])
        {
            HasIpv4 = network.Record.HasIpv4,
            Ipv6 = network.Record.Ipv6,
        });
    }

    public static bool IsRouted(NetworkView network) => DriverOptions.Of(network.Record.Options).IsRouted;

    private static IEnumerable<(Block Block, NodeId Host)> Paths(Block subnet, (uint Address, NodeId Host)[] stations, bool isGateway)
    {
        IEnumerable<(Block Block, NodeId Host)> parts = Divide(subnet, stations);
        if (isGateway)
        {
            // The gateway's link has the route to the whole subnet.
            return parts.SelectMany(part => part.Block == subnet ? [(subnet.Lower, part.Host), (subnet.Upper, part.Host)] : new[] { part });
        }

        // Where none is this host's own, some other host says that nobody has an address: by the default route, packets could come back here.
        return stations.Length == 0 ? parts : parts.Where(part => part.Block != subnet).Prepend((subnet, stations[0].Host));
    }

    /// <summary>The fewest blocks in which all stations are on one host. Hosts give out addresses from blocks of their own, so there are few.</summary>
    /// <param name="stations">Addresses in the block, ascending and each once, with their hosts.</param>
    public static IEnumerable<(Block Block, NodeId Host)> Divide(Block block, ArraySegment<(uint Address, NodeId Host)> stations)
    {
        if (stations.Count == 0)
        {
            return [];
        }

        if (stations.All(station => station.Host == stations[0].Host))
        {
            return [(block, stations[0].Host)];
        }

        int lower = stations.Count(station => block.Lower.Contains(station.Address));
        return Divide(block.Lower, stations[..lower]).Concat(Divide(block.Upper, stations[lower..]));
    }

    public bool Equals(RoutedNetwork? other) =>
        other is not null && Name == other.Name && Subnet == other.Subnet && HasIpv4 == other.HasIpv4 && Ipv6 == other.Ipv6 && Parts.AsSpan().SequenceEqual(other.Parts.AsSpan());

    public override int GetHashCode() => HashCode.Combine(Name, Subnet, Parts.Length);
}

/// <summary>A part of a network's subnet whose containers are all on one host.</summary>
/// <param name="Ipv6">Where their IPv6 addresses are, if they have any.</param>
public sealed record RoutedPart(Block Block, Ipv6Subnet? Ipv6, NodeRecord Host);
