namespace MeshNet.Actors.HostSubnets;

/// <summary>Makes one list of what the kernel and the engine tell, of a bounded size.</summary>
public static class TakenSubnets
{
    /// <summary>Routes as wide as this are ways out, such as the two halves by which a VPN takes over the default route.</summary>
    private const byte EgressPrefix = 7;

    /// <summary>The same for IPv6, where a route to all unique local addresses, fd00::/8, says as little of any one subnet.</summary>
    private const byte Ipv6EgressPrefix = 8;

    /// <summary>
    /// The engine's name for a subnet rather than that of the bridge that it has made for it, and nothing that lies within another: whatever
    /// overlaps the part overlaps the whole. Of too many the larger stay.
    /// </summary>
    public static HostSubnetsRecord Of(HostSubnetsRecord routes, EngineSubnets engine)
    {
        IEnumerable<TakenSubnet> all = engine.Taken
            .Concat(routes.Subnets.Where(route => route.Subnet.PrefixLength > EgressPrefix && !engine.IpamOnlyNetworks.Contains(route.Subnet)));
        IEnumerable<TakenIpv6Subnet> allOfIpv6 = engine.Ipv6.Concat(routes.Ipv6.Where(route => route.Subnet.PrefixLength > Ipv6EgressPrefix));
        return new(Outermost(
            all.OrderBy(taken => taken.Subnet.PrefixLength).ThenBy(taken => taken.Subnet.Start),
            (whole, part) => whole.Subnet.Contains(part.Subnet)))
        {
            Ipv6 = Outermost(
                allOfIpv6.OrderBy(taken => taken.Subnet.PrefixLength).ThenBy(taken => taken.Subnet.Start),
                (whole, part) => whole.Subnet.Contains(part.Subnet)),
        };
    }

    private static ImmutableArray<T> Outermost<T>(IEnumerable<T> largestFirst, Func<T, T, bool> contains)
    {
        List<T> kept = [];
        foreach (T taken in largestFirst)
        {
            if (kept.Count < HostSubnetsRecord.SubnetsMax && !kept.Exists(other => contains(other, taken)))
            {
                kept.Add(taken);
            }
        }

        return [.. kept];
    }
}
