namespace MeshNet.Messages;

/// <summary>Where a container's default route leads, if Docker has given it to a network of another driver.</summary>
public enum ForeignGateway
{
    None,
    Bridge,

    /// <summary>A macvlan or ipvlan, which people choose to discover the LAN's devices.</summary>
    Lan,
}

/// <summary>
/// A container's routes for IPv4 multicast and for broadcast to 255.255.255.255. Without them, both follow the default
/// route. That is right on a bridge, but the gateway bridge has no neighbours.
/// </summary>
public static class MulticastRoutes
{
    private static readonly ImmutableArray<IPNetwork> s_betweenHosts = Parse("224.0.0.0/4 255.255.255.255/32");

    /// <summary>Other prefixes for the same addresses, so that a container can still add the usual ones.</summary>
    private static readonly ImmutableArray<IPNetwork> s_onOneHost =
        Parse("224.0.0.0/5 232.0.0.0/5 255.255.255.254/31");

    /// <param name="crossesHosts">The network has the option <c>multicast</c>.</param>
    public static ImmutableArray<IPNetwork> Of(bool crossesHosts) => crossesHosts ? s_betweenHosts : s_onOneHost;

    public static bool Has(IPAddress destination) =>
        s_betweenHosts.Concat(s_onOneHost).Any(prefix => prefix.Contains(destination));

    /// <summary>Whether a network may take multicast away from the default route.</summary>
    public static bool MayTake(bool crossesHosts, ForeignGateway gateway) =>
        gateway == ForeignGateway.None || (crossesHosts && gateway == ForeignGateway.Bridge);

    /// <summary>The one of a container's networks that gets the routes; null if the default route is right.</summary>
    public static NetworkRecord? Choose(IEnumerable<NetworkRecord> networks, ForeignGateway gateway)
    {
        NetworkRecord? first = networks
            .Where(network => network.HasIpv4)
            .OrderByDescending(network => network.DriverOptions.Multicast)
            .ThenByDescending(network => network.HasNatGateway)
            .ThenBy(network => network.Internal)
            .ThenBy(network => network.Name, StringComparer.Ordinal)
            .FirstOrDefault();
        return first switch
        {
            null or { HasNatGateway: true, DriverOptions.Multicast: false } => null,
            _ => MayTake(first.DriverOptions.Multicast, gateway) ? first : null,
        };
    }

    private static ImmutableArray<IPNetwork> Parse(string prefixes) => [.. prefixes.Split(' ').Select(IPNetwork.Parse)];
}
