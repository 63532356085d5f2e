using System.Diagnostics.CodeAnalysis;
using static MeshNet.Linux.Interop.RouteConstants;

namespace MeshNet.Linux.Routes;

/// <summary>
/// An IPv4 route as dumped by the kernel, to be written back with another MTU. Attributes that we do not parse, such as initcwnd or an IPv6 next hop, are preserved.
/// </summary>
internal sealed class RouteEcho
{
    /// <summary>The configurable flags. The others report link state, and the kernel rejects them in a request.</summary>
    private const uint Flags = RTNH_F_ONLINK | RTNH_F_PERVASIVE;

    /// <summary>The size of struct rtnexthop, which has two bytes of length, one of flags, one of weight and four of link index.</summary>
    private const int NextHopBytes = 8;

    private readonly RouteHeader _header;
    private readonly ImmutableArray<Part> _attributes;
    private readonly ImmutableArray<Part> _metrics;

    private RouteEcho(RouteHeader header, ImmutableArray<Part> attributes, ImmutableArray<Part> metrics, int? mtu) =>
        (_header, _attributes, _metrics, Mtu) = (header, attributes, metrics, mtu);

    public IPAddress Destination => Find(RTA_DST) is { } address ? new(address) : IPAddress.Any;

    /// <summary>Null for a multipath route.</summary>
    public int? LinkIndex => Find(RTA_OIF) is { } index ? BitConverter.ToInt32(index) : null;

    /// <summary>The route's MTU in bytes; null: the link's.</summary>
    public int? Mtu { get; }

    public uint Table => Find(RTA_TABLE) is { } table ? BitConverter.ToUInt32(table) : _header.Table;

    public bool IsUnicast => _header.Type == RTN_UNICAST;

    /// <inheritdoc cref="Route.IsOurs"/>
    public bool IsOurs => _header.Protocol == RTPROT_MESHNET;

    /// <summary>Reads the IPv4 routes of all tables, but not the cached exceptions to them.</summary>
    public static bool TryRead(in NetlinkMessage message, [MaybeNullWhen(false)] out RouteEcho echo)
    {
        echo = null;
        RouteHeader header = message.Structure<RouteHeader>();
        if (header.Family != RoutingFamily.IPv4 || (header.Flags & RTM_F_CLONED) != 0)
        {
            return false;
        }

        ImmutableArray<Part>.Builder attributes = ImmutableArray.CreateBuilder<Part>();
        ImmutableArray<Part>.Builder metrics = ImmutableArray.CreateBuilder<Part>();
        int? mtu = null;
        foreach (NetlinkAttribute attribute in message.AttributesAfter<RouteHeader>())
        {
            if (attribute.Type == RTA_METRICS)
            {
                mtu = ReadMetrics(attribute, metrics);
            }
            else
            {
                attributes.Add(Part.Of(attribute));
            }
        }

        echo = new(header with { Flags = header.Flags & Flags }, attributes.ToImmutable(), metrics.ToImmutable(), mtu);
        return true;
    }

    /// <summary>
    /// A route of MeshNet's to one address, with the live next hops of this one. It does not refer to this one's nexthop object: the kernel caches one MTU for all routes
    /// that share it.
    /// </summary>
    public RouteEcho CopyFor(IPAddress destination, uint table, int mtu)
    {
        RouteHeader header = _header with { DestinationLength = 32, Table = 0, Protocol = RTPROT_MESHNET };
        List<Part> parts =
        [
            new(RTA_TABLE, [.. BitConverter.GetBytes(table)]),
            new(RTA_DST, [.. destination.GetAddressBytes()]),
            .. _attributes.Where(part => part.Type is not (RTA_TABLE or RTA_DST or RTA_PRIORITY or RTA_NH_ID or RTA_MULTIPATH)),
        ];
        List<byte[]> hops = LiveNextHops(Find(RTA_MULTIPATH));
        if (hops is [var only])
        {
            // The kernel lists a route with one next hop in this form.
            header.Flags = only[2];
            parts.Add(new(RTA_OIF, [.. only[4..NextHopBytes]]));
            foreach (NetlinkAttribute attribute in new AttributeReader(only.AsSpan(NextHopBytes)))
            {
                parts.Add(Part.Of(attribute));
            }
        }
        else if (hops.Count > 0)
        {
            parts.Add(new(RTA_MULTIPATH, [.. hops.SelectMany(hop => hop)]));
        }

        return new(header, [.. parts.OrderBy(part => part.Type)], _metrics, mtu);
    }

    /// <summary>Whether this route, as dumped, is what writing the copy would make it.</summary>
    public bool IsSame(RouteEcho copy)
    {
        RouteEcho own = CopyFor(Destination, Table, Mtu ?? 0);
        return (own.Mtu, own._header.Flags) == (copy.Mtu, copy._header.Flags) && own._attributes.SequenceEqual(copy._attributes) && _metrics.SequenceEqual(copy._metrics);
    }

    public void Write(NetlinkWriter request, ushort type, int flags, int? mtu)
    {
        using (request.Message(type, flags))
        {
            request.Structure(_header);
            foreach (Part attribute in _attributes)
            {
                request.Attribute(attribute.Type, attribute.Data.AsSpan());
            }

            using (request.Nested(RTA_METRICS))
            {
                foreach (Part metric in _metrics)
                {
                    request.Attribute(metric.Type, metric.Data.AsSpan());
                }

                if (mtu is { } limit)
                {
                    request.Attribute(RTAX_MTU, limit);
                }
            }
        }
    }

    /// <summary>The kernel refuses a next hop whose link is down.</summary>
    private static List<byte[]> LiveNextHops(ReadOnlySpan<byte> hops)
    {
        List<byte[]> live = [];
        while (hops.Length >= NextHopBytes)
        {
            ReadOnlySpan<byte> hop = hops[..Math.Clamp(BitConverter.ToUInt16(hops), NextHopBytes, hops.Length)];
            if ((hop[2] & RTNH_F_DEAD) == 0)
            {
                live.Add([hop[0], hop[1], (byte)(hop[2] & Flags), .. hop[3..]]);
            }

            hops = hops[hop.Length..];
        }

        return live;
    }

    private static int? ReadMetrics(in NetlinkAttribute metrics, ImmutableArray<Part>.Builder others)
    {
        int? mtu = null;
        foreach (NetlinkAttribute metric in metrics.Nested)
        {
            if (metric.Type == RTAX_MTU)
            {
                mtu = metric.AsInt32();
            }
            else
            {
                others.Add(Part.Of(metric));
            }
        }

        return mtu;
    }

    private byte[]? Find(ushort type) =>
        _attributes.Where(part => part.Type == type).Select(part => part.Data.ToArray()).FirstOrDefault();

    private readonly record struct Part(ushort Type, ValueArray<byte> Data)
    {
        public static Part Of(in NetlinkAttribute attribute) => new(attribute.Type, [.. attribute.Data]);
    }
}
