using System.Diagnostics.CodeAnalysis;
using static MeshNet.Linux.Interop.RouteConstants;

namespace MeshNet.Linux.Routes;

/// <summary>
/// An IPv4 route as dumped by the kernel, to be written back with only its MTU changed. Attributes that we do not parse, such as initcwnd, are preserved.
/// </summary>
internal sealed class RouteEcho
{
    /// <summary>The configurable flags. The others report link state, and the kernel rejects them in a request.</summary>
    private const uint Flags = RTNH_F_ONLINK | RTNH_F_PERVASIVE;

    private readonly RouteHeader _header;
    private readonly ImmutableArray<Part> _attributes;
    private readonly ImmutableArray<Part> _metrics;

    private RouteEcho(in NetlinkMessage message)
    {
        RouteHeader header = message.Structure<RouteHeader>();
        _header = header with { Flags = header.Flags & Flags };
        ImmutableArray<Part>.Builder attributes = ImmutableArray.CreateBuilder<Part>();
        ImmutableArray<Part>.Builder metrics = ImmutableArray.CreateBuilder<Part>();
        foreach (NetlinkAttribute attribute in message.AttributesAfter<RouteHeader>())
        {
            switch (attribute.Type)
            {
                case RTA_METRICS:
                    Mtu = ReadMetrics(attribute, metrics);
                    continue;
                case RTA_OIF:
                    LinkIndex = attribute.AsInt32();
                    break;
            }

            attributes.Add(Part.Of(attribute));
        }

        _attributes = attributes.ToImmutable();
        _metrics = metrics.ToImmutable();
    }

    /// <summary>Null for a multipath route.</summary>
    public int? LinkIndex { get; }

    /// <summary>The route's MTU in bytes; null: the link's.</summary>
    public int? Mtu { get; }

    /// <summary>Reads the unicast routes of the main table.</summary>
    public static bool TryRead(in NetlinkMessage message, [MaybeNullWhen(false)] out RouteEcho echo)
    {
        echo = null;
        if (!RouteCodec.TryRead(message, out _) || message.Structure<RouteHeader>().Family != RoutingFamily.IPv4)
        {
            return false;
        }

        echo = new(message);
        return true;
    }

    public void Write(NetlinkWriter request, ushort type, int flags, int? mtu)
    {
        using (request.Message(type, flags))
        {
            request.Structure(_header);
            foreach (Part attribute in _attributes)
            {
                request.Attribute(attribute.Type, attribute.Data);
            }

            using (request.Nested(RTA_METRICS))
            {
                foreach (Part metric in _metrics)
                {
                    request.Attribute(metric.Type, metric.Data);
                }

                if (mtu is { } limit)
                {
                    request.Attribute(RTAX_MTU, limit);
                }
            }
        }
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

    private readonly record struct Part(ushort Type, byte[] Data)
    {
        public static Part Of(in NetlinkAttribute attribute) => new(attribute.Type, attribute.Data.ToArray());
    }
}
