using MeshNet.Linux.Links;
using MeshNet.Linux.Neighbours;
using MeshNet.Linux.Routes;

namespace MeshNet.Linux.RtNetlink;

/// <summary>A network namespace's route to an address, with any manual overrides.</summary>
/// <param name="Path">Null if there is no route.</param>
/// <param name="Interface">The outgoing interface; empty if there is no route.</param>
/// <param name="Detour">A route that overrides the on-link route, for <c>ip route del</c>; empty for none.</param>
/// <param name="Fixed">The next hop's static neighbour entry, if any.</param>
public sealed record RouteView(RouteLookup? Path, string Interface, string Detour, NeighbourEntry? Fixed)
{
    /// <summary>The errnos of a lookup that finds no route, or an unreachable, blackhole or prohibit route.</summary>
    private static readonly ImmutableArray<int> Refusals =
        [Tmds.Linux.LibC.ENETUNREACH, Tmds.Linux.LibC.EHOSTUNREACH, Tmds.Linux.LibC.EINVAL, Tmds.Linux.LibC.EACCES];

    public static RouteView Take(RoutingNetlink netlink, IPAddress destination)
    {
        IReadOnlyList<Link> links = netlink.Links.List();
        RouteLookup? path = Lookup(netlink, destination);
        IPAddress next = path?.Gateway ?? destination;
        return new(
            path,
            NameOf(path?.LinkIndex),
            netlink.Routes.ListTo(destination) is [var first, .. var rest] && IsDetour(first, rest) ? Write(first) : "",
            path is null ? null : netlink.Neighbours.List(path.LinkIndex).FirstOrDefault(entry => entry.IsPermanent && entry.Address.Equals(next)));

        string NameOf(int? index) => links.FirstOrDefault(link => link.Index == index)?.Name ?? "";

        string Write(Route route)
        {
            string via = route.Gateway is { } gateway ? $" via {gateway}" : "";
            string device = route.LinkIndex is { } index ? $" dev {NameOf(index)}" : "";
            return $"{(route.Refusal is { } refusal ? $"{refusal} " : "")}{route.Destination}{via}{device}";
        }
    }

    /// <summary>Only the outgoing interface, without reading the routing table; empty if there is no route.</summary>
    public static string InterfaceTo(RoutingNetlink netlink, IPAddress destination) =>
        Lookup(netlink, destination) is { } path ? netlink.Links.Find(path.LinkIndex)?.Name ?? "" : "";

    /// <summary>An on-link destination needs no gateway and no other interface.</summary>
    private static bool IsDetour(Route first, IEnumerable<Route> rest) =>
        first.Refusal is not null || rest.Any(route => route is { Gateway: null, Refusal: null } && (first.Gateway is not null || route.LinkIndex != first.LinkIndex));

    private static RouteLookup? Lookup(RoutingNetlink netlink, IPAddress destination)
    {
        try
        {
            return netlink.Routes.Lookup(destination);
        }
        catch (NetlinkException refusal) when (Refusals.Contains(refusal.Errno))
        {
            return null;
        }
    }
}
