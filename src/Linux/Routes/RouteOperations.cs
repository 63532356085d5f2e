using System.Diagnostics.CodeAnalysis;
using static MeshNet.Linux.Interop.NetlinkConstants;
using static MeshNet.Linux.Interop.RouteConstants;
using static Tmds.Linux.LibC;

namespace MeshNet.Linux.Routes;

/// <summary>Lists and edits the main routing table and MeshNet's own, and asks where a packet would go.</summary>
/// <exception cref="NetlinkException">From every operation, when the kernel refuses.</exception>
public sealed class RouteOperations(NetlinkSocket socket)
{
    /// <summary>The unicast routes of the main table, both families.</summary>
    public IReadOnlyList<Route> List() => Dump<Route>(RouteCodec.TryRead);

    /// <summary>The unicast routes of all tables except the local table.</summary>
    public IReadOnlyList<Route> ListAllTables() => Dump<Route>(RouteCodec.TryReadOfAnyTable);

    /// <summary>The unicast routes of all tables that a predicate selects.</summary>
    internal IReadOnlyList<Route> ListWhere(Predicate<Route> isWanted) =>
        Dump((in NetlinkMessage message, [MaybeNullWhen(false)] out Route route) =>
            RouteCodec.TryReadUnicast(message, out route) && isWanted(route));

    /// <summary>The main table's routes that match a destination, including reject routes, best match first.</summary>
    public ImmutableArray<Route> ListTo(IPAddress destination) =>
    [
        .. Dump<Route>(RouteCodec.TryReadWithRefusals)
            .Where(route => route.Destination.Contains(destination))
            .OrderByDescending(route => route.Destination.PrefixLength)
            .ThenBy(route => route.Metric ?? 0),
    ];

    private List<T> Dump<T>(NetlinkParser<T> read)
    {
        NetlinkWriter request = new();
        using (request.Message(RTM_GETROUTE, 0))
        {
            request.Structure(new RouteHeader());
        }

        return socket.Dump(request, "list routes", read);
    }

    public void Add(Route route) => Execute(RTM_NEWROUTE, NLM_F_CREATE | NLM_F_EXCL, route, "add");

    /// <summary>Adds the route unless its table has one with the same destination and metric.</summary>
    internal bool AddIfMissing(Route route)
    {
        // Trying is cheaper than listing the routes, of which a host may have a million.
        NetlinkWriter request = new();
        RouteCodec.Write(request, RTM_NEWROUTE, NLM_F_CREATE | NLM_F_EXCL, route);
        return socket.TryExecute(request, $"add route {route}", expected: EEXIST);
    }

    /// <summary>Adds the route, or overwrites the one with the same destination and metric.</summary>
    public void Replace(Route route) => Execute(RTM_NEWROUTE, NLM_F_CREATE | NLM_F_REPLACE, route, "replace");

    /// <summary>Changes the MTU of the IPv4 routes over a link, and nothing else about them.</summary>
    /// <param name="linkIndex">The link.</param>
    /// <param name="fit">Maps a route's current MTU to its new one; null is the link's MTU.</param>
    public void Fit(int linkIndex, Func<int?, int?> fit)
    {
        ArgumentNullException.ThrowIfNull(fit);
        foreach (RouteEcho route in Dump<RouteEcho>(RouteEcho.TryRead).Where(route => route is { Table: RT_TABLE_MAIN, IsUnicast: true } && route.LinkIndex == linkIndex))
        {
            int? mtu = fit(route.Mtu);
            if (mtu != route.Mtu)
            {
                NetlinkWriter request = new();
                route.Write(request, RTM_NEWROUTE, NLM_F_REPLACE, mtu);
                socket.Execute(request, $"change the MTU of a route over link {linkIndex} from {route.Mtu ?? 0} to {mtu ?? 0} (0: the link's)");
            }
        }
    }

    public void Delete(Route route) => Execute(RTM_DELROUTE, 0, route, "delete");

    /// <summary>Asks the kernel where a packet to <paramref name="destination"/> would go and which source address it would get.</summary>
    /// <exception cref="NetlinkException">There is no route (ENETUNREACH).</exception>
    public RouteLookup Lookup(IPAddress destination)
    {
        ArgumentNullException.ThrowIfNull(destination);
        bool isIPv6 = destination.AddressFamily == AddressFamily.InterNetworkV6;
        NetlinkWriter request = new();
        using (request.Message(RTM_GETROUTE, 0))
        {
            request.Structure(new RouteHeader
            {
                Family = RoutingFamily.Of(destination),
                DestinationLength = (byte)(isIPv6 ? 128 : 32),
            });
            request.Attribute(RTA_DST, destination);
        }
        return socket.Get<RouteLookup>(request, $"find a route to {destination}", RouteCodec.TryReadLookup);
    }

    /// <summary>The IPv4 route that a UDP datagram would take.</summary>
    /// <exception cref="NetlinkException">There is no route, or one that rejects the datagram.</exception>
    internal RouteEcho Match(IPAddress source, IPAddress destination, ushort udpPort, ushort sourcePort = 0)
    {
        NetlinkWriter request = new();
        using (request.Message(RTM_GETROUTE, 0))
        {
            request.Structure(new RouteHeader { Family = RoutingFamily.IPv4, DestinationLength = 32, SourceLength = 32, Flags = RTM_F_FIB_MATCH });
            request.Attribute(RTA_DST, destination);
            request.Attribute(RTA_SRC, source);
            request.Attribute(RTA_IP_PROTO, (byte)IPPROTO_UDP);
            request.AttributeBigEndian(RTA_DPORT, udpPort);
            request.AttributeBigEndian(RTA_SPORT, sourcePort);
        }

        return socket.Get<RouteEcho>(request, $"find the route to {destination}", RouteEcho.TryRead);
    }

    /// <summary>MeshNet's IPv4 routes in a table.</summary>
    internal IEnumerable<RouteEcho> ListOwn(uint table) =>
        Dump((in NetlinkMessage message, [MaybeNullWhen(false)] out RouteEcho route) => RouteEcho.TryRead(message, out route) && route.IsOurs && route.Table == table);

    internal void Replace(RouteEcho route)
    {
        NetlinkWriter request = new();
        route.Write(request, RTM_NEWROUTE, NLM_F_CREATE | NLM_F_REPLACE, route.Mtu);
        socket.Execute(request, $"set the route to {route.Destination} in table {route.Table}");
    }

    internal void DeleteOwn(uint table, IPAddress destination)
    {
        NetlinkWriter request = new();
        using (request.Message(RTM_DELROUTE, 0))
        {
            request.Structure(new RouteHeader { Family = RoutingFamily.IPv4, DestinationLength = 32, Protocol = RTPROT_MESHNET, Scope = RT_SCOPE_NOWHERE });
            request.Attribute(RTA_TABLE, table);
            request.Attribute(RTA_DST, destination);
        }

        socket.Execute(request, $"delete the route to {destination} in table {table}");
    }

    private void Execute(ushort type, int flags, Route route, string verb)
    {
        ArgumentNullException.ThrowIfNull(route);
        NetlinkWriter request = new();
        RouteCodec.Write(request, type, flags, route);
        socket.Execute(request, $"{verb} route {route}");
    }
}
