namespace MeshNet.Actors.HostSubnets;

/// <summary>Merges the kernel's routes and Docker's subnets into one bounded list.</summary>
public static class TakenSubnets
{
    /// <summary>Routes this wide take no subnet, such as fd00::/8, the route to all unique local addresses.</summary>
    private const byte Ipv6EgressPrefix = 8;

    /// <summary>Prefers Docker's network name to its bridge's name, and drops subnets nested in others, which add no overlap. Over the limit, the largest are kept.</summary>
    public static HostSubnetsRecord Of(HostSubnetsRecord routes, EngineSubnets engine)
    {
        IEnumerable<TakenSubnet> all = engine.Taken.Concat(routes.Subnets
            .Where(route => !TakenSubnet.IsCatchAll(route.Subnet) && !engine.IpamOnlyNetworks.Contains(route.Subnet)));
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
