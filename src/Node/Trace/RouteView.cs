using MeshNet.Linux.Links;
using MeshNet.Linux.Neighbours;
using MeshNet.Linux.Netlink;
using MeshNet.Linux.Routes;

namespace MeshNet.Node.Trace;

/// <summary>Where a network namespace sends what is for an address, and what somebody has set by hand on that way.</summary>
/// <param name="Path">Null when there is none.</param>
/// <param name="Interface">The one that it leaves by; empty when there is no way.</param>
/// <param name="Detour">The route that is in force instead of the link on which the address is, for <c>ip route del</c>; empty for none.</param>
/// <param name="Fixed">The next hop and its MAC, where they were set by hand.</param>
internal sealed record RouteView(RouteLookup? Path, string Interface, string Detour, NeighbourEntry? Fixed)
{
    /// <summary>What a lookup fails with where there is no route, and where one is unreachable, a black hole or prohibited.</summary>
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

    /// <summary>Whoever is on a link needs no gateway, and no other link.</summary>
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
