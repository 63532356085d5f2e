using MeshNet.Linux.Plans;
using MeshNet.Linux.Routes;
using static Tmds.Linux.LibC;

namespace MeshNet.Linux.Overlay;

/// <summary>
/// Limits VXLAN packets to the MTU of narrow paths. The VXLAN device takes that from the route to the other host, and answers a larger packet with ICMP "too big", or
/// fragments it. So each such host has a copy of its route with that MTU, in a table that only VXLAN packets use. Without a narrow path there is no table and no rule.
/// </summary>
/// <exception cref="NetlinkException">From every operation, when the kernel refuses.</exception>
public sealed class NarrowRoutes(RoutingNetlink netlink)
{
    public const uint Table = RoutingTable.NarrowPaths;

    private readonly LeadingRules _rules = new(netlink, AddressFamily.InterNetwork, Table);

    public bool HasRule() => _rules.Exist();

    /// <param name="source">The source address of VXLAN packets; the wildcard if the routes choose it.</param>
    /// <param name="keepsUnknown">Keep the routes to hosts that are not among <paramref name="paths"/>.</param>
    public KernelResult Ensure(IPAddress source, ushort udpPort, ImmutableArray<(IPAddress Destination, int Mtu)> paths, bool keepsUnknown)
    {
        if (paths.IsEmpty)
        {
            // The rule is looked for first, because a host may have a million routes to list.
            return keepsUnknown || !HasRule() ? new() : Remove();
        }

        KernelResult result = new();
        Dictionary<IPAddress, RouteEcho> unknown = netlink.Routes.ListOwn(Table).ToDictionary(route => route.Destination);
        foreach ((IPAddress destination, int mtu) in paths)
        {
            unknown.Remove(destination, out RouteEcho? present);
            result.TryEdit(KernelObject.Entry, $"{destination}", () => Change(present, Wanted(source, destination, udpPort, mtu)));
        }

        foreach (RouteEcho former in keepsUnknown ? [] : unknown.Values.ToArray())
        {
            result.TryEdit(KernelObject.Entry, $"{former.Destination}", () => Change(former, null));
        }

        PolicyRule rule = _rules.Template with { Mark = 0, UdpPorts = (udpPort, udpPort), IsForOwnDatagrams = true };
        return result.Add(_rules.Ensure(rule));
    }

    /// <summary>Asks the kernel whether VXLAN packets really take the copies.</summary>
    /// <returns>A description of the rules that route them instead; null if the copies apply.</returns>
    public string? FindOverride(IPAddress source, ushort udpPort)
    {
        bool isInEffect = netlink.Routes.ListOwn(Table)
            .All(copy => netlink.Routes.Match(source, copy.Destination, udpPort, sourcePort: udpPort).IsOurs);
        return isInEffect ? null : _rules.DescribeEarlier();
    }

    public KernelResult Remove()
    {
        KernelResult result = new();
        foreach (RouteEcho route in netlink.Routes.ListOwn(Table))
        {
            result.Edited(Change(route, null));
        }

        return result.Add(_rules.Ensure());
    }

    /// <returns>Null if the host's own route is narrow enough, or if it has none: a copy must not deliver what the host would not.</returns>
    private RouteEcho? Wanted(IPAddress source, IPAddress destination, ushort udpPort, int mtu)
    {
        RouteEcho route;
        try
        {
            route = netlink.Routes.Match(source, destination, udpPort);
        }
        catch (NetlinkException refusal) when (refusal.Errno == ENETUNREACH || refusal.Errno == EHOSTUNREACH || refusal.Errno == EACCES || refusal.Errno == EINVAL)
        {
            // No route, or one of the types unreachable, prohibit and blackhole.
            return null;
        }

        int? limit = route.Mtu ?? (route.LinkIndex is { } link ? netlink.Links.Find(link)?.Mtu : null);
        return !route.IsUnicast || limit <= mtu ? null : route.CopyFor(destination, Table, mtu);
    }

    private string? Change(RouteEcho? present, RouteEcho? wanted)
    {
        if (wanted is not null && present?.IsSame(wanted) != true)
        {
            netlink.Routes.Replace(wanted);
            return $"set the route of VXLAN packets to {wanted.Destination}, with MTU {wanted.Mtu}";
        }

        if (wanted is null && present is not null)
        {
            netlink.Routes.DeleteOwn(Table, present.Destination);
            return $"removed the route of VXLAN packets to {present.Destination}";
        }

        return null;
    }
}
