using System.Diagnostics.CodeAnalysis;
using static MeshNet.Linux.Interop.NetlinkConstants;
using static MeshNet.Linux.Interop.RouteConstants;

namespace MeshNet.Linux.Routes;

/// <summary>Route messages.</summary>
internal static class RouteCodec
{
    public static void Write(NetlinkWriter request, ushort type, int flags, Route route)
    {
        bool isIPv6 = route.Destination.BaseAddress.AddressFamily == AddressFamily.InterNetworkV6;
        byte scope = route.Gateway is null && !isIPv6 ? RT_SCOPE_LINK : RT_SCOPE_UNIVERSE;

        // A deletion must name the route's protocol or none, and Docker gives its routes another than we do.
        byte protocol = type == NetlinkConstants.RTM_DELROUTE ? default : RTPROT_STATIC;
        using (request.Message(type, flags))
        {
            request.Structure(new RouteHeader
            {
                Family = RoutingFamily.Of(route.Destination.BaseAddress),
                DestinationLength = (byte)route.Destination.PrefixLength,
                Table = (byte)RT_TABLE_MAIN,
                Protocol = route.IsOurs ? RTPROT_MESHNET : protocol,
                Scope = route.IsLocal ? RT_SCOPE_HOST : scope,
                Type = route.IsLocal ? RTN_LOCAL : RTN_UNICAST,
                Flags = route.OnLink ? RTNH_F_ONLINK : 0,
            });
            if (!route.IsDefault)
            {
                request.Attribute(RTA_DST, route.Destination.BaseAddress);
            }

            if (route.Table is { } table)
            {
                request.Attribute(RTA_TABLE, table);
            }

            if (route.Gateway is { } gateway)
            {
                request.Attribute(RTA_GATEWAY, gateway);
            }

            if (route.LinkIndex is { } index)
            {
                request.Attribute(RTA_OIF, index);
            }

            if (route.PreferredSource is { } source)
            {
                request.Attribute(RTA_PREFSRC, source);
            }

            if (route.Metric is { } metric)
            {
                request.Attribute(RTA_PRIORITY, metric);
            }

            if (route.Mtu is { } mtu)
            {
                using (request.Nested(RTA_METRICS))
                {
                    request.Attribute(RTAX_MTU, mtu);
                    if (route.LocksMtu)
                    {
                        request.Attribute(RTAX_LOCK, 1 << RTAX_MTU);
                    }
                }
            }
        }
    }

    public static bool TryRead(in NetlinkMessage message, [MaybeNullWhen(false)] out Route route) =>
        TryReadWithRefusals(message, out route) && route.Refusal is null;

    public static bool TryReadWithRefusals(in NetlinkMessage message, [MaybeNullWhen(false)] out Route route) =>
        TryRead(message, table => table == RT_TABLE_MAIN, out route);

    public static bool TryReadOfAnyTable(in NetlinkMessage message, [MaybeNullWhen(false)] out Route route) =>
        TryRead(message, table => table != RT_TABLE_LOCAL, out route) && route.Refusal is null;

    public static bool TryReadUnicast(in NetlinkMessage message, [MaybeNullWhen(false)] out Route route) =>
        TryRead(message, _ => true, out route) && route.Refusal is null;

    /// <summary>The kernel gives each link such routes when it comes up: to fe80::… and to ff00::/8.</summary>
    public static bool IsOfEveryLink(in NetlinkMessage message) =>
        TryReadAttributes(message, out _, out RouteAttributes attributes) && attributes.Destination is { IsIPv6LinkLocal: true } or { IsIPv6Multicast: true };

    private static bool TryRead(in NetlinkMessage message, Func<uint, bool> isWanted, [MaybeNullWhen(false)] out Route route)
    {
        route = null;
        if (!TryReadAttributes(message, out RouteHeader header, out RouteAttributes attributes))
        {
            return false;
        }

        string? refusal = header.Type switch
        {
            RTN_BLACKHOLE => "blackhole",
            RTN_UNREACHABLE => "unreachable",
            RTN_PROHIBIT => "prohibit",
            _ => null,
        };
        if (refusal is null && header.Type != RTN_UNICAST)
        {
            return false;
        }

        // An IPv6 dump also lists cached routes.
        if (!isWanted(attributes.Table) || (header.Flags & RTM_F_CLONED) != 0)
        {
            return false;
        }

        IPAddress any = header.Family == RoutingFamily.IPv6 ? IPAddress.IPv6Any : IPAddress.Any;
        route = new Route(new IPNetwork(attributes.Destination ?? any, header.DestinationLength))
        {
            Table = attributes.Table == RT_TABLE_MAIN ? null : attributes.Table,
            Gateway = attributes.Gateway,
            LinkIndex = attributes.LinkIndex,
            PreferredSource = attributes.Source,
            Metric = attributes.Metric,
            Mtu = attributes.Mtu,
            OnLink = (header.Flags & RTNH_F_ONLINK) != 0,
            IsOurs = header.Protocol == RTPROT_MESHNET,
            IsAdvertised = header.Protocol == RTPROT_RA,
            Refusal = refusal,
        };
        return true;
    }

    public static bool TryReadLookup(in NetlinkMessage message, [MaybeNullWhen(false)] out RouteLookup lookup)
    {
        lookup = null;
        if (!TryReadAttributes(message, out _, out RouteAttributes attributes))
        {
            return false;
        }

        if (attributes.LinkIndex is not { } index || attributes.Source is not { } source)
        {
            return false;
        }

        lookup = new RouteLookup(index, source, attributes.Gateway);
        return true;
    }

    private static bool TryReadAttributes(in NetlinkMessage message, out RouteHeader header, out RouteAttributes attributes)
    {
        header = default;
        attributes = default;
        if (message.Type is not (RTM_NEWROUTE or RTM_DELROUTE))
        {
            return false;
        }

        header = message.Structure<RouteHeader>();
        attributes.Table = header.Table;
        foreach (NetlinkAttribute attribute in message.AttributesAfter<RouteHeader>())
        {
            switch (attribute.Type)
            {
                case RTA_DST: attributes.Destination = attribute.AsIPAddress(); break;
                case RTA_GATEWAY: attributes.Gateway = attribute.AsIPAddress(); break;
                case RTA_OIF: attributes.LinkIndex = attribute.AsInt32(); break;
                case RTA_PREFSRC: attributes.Source = attribute.AsIPAddress(); break;
                case RTA_PRIORITY: attributes.Metric = attribute.AsUInt32(); break;
                case RTA_METRICS: attributes.Mtu = ReadMtu(attribute.Nested); break;
                case RTA_TABLE: attributes.Table = attribute.AsUInt32(); break;
            }
        }
        return true;
    }

    private static int? ReadMtu(AttributeReader metrics)
    {
        foreach (NetlinkAttribute metric in metrics)
        {
            if (metric.Type == RTAX_MTU)
            {
                return metric.AsInt32();
            }
        }

        return null;
    }

    private struct RouteAttributes
    {
        public IPAddress? Destination;
        public IPAddress? Gateway;
        public IPAddress? Source;
        public int? LinkIndex;
        public uint? Metric;
        public int? Mtu;
        public uint Table;
    }
}

/// <summary>struct rtmsg.</summary>
[StructLayout(LayoutKind.Sequential)]
internal struct RouteHeader
{
    public byte Family;
    public byte DestinationLength;
    public byte SourceLength;
    public byte TypeOfService;
    public byte Table;
    public byte Protocol;
    public byte Scope;
    public byte Type;
    public uint Flags;
}
