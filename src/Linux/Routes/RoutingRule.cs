using System.Diagnostics.CodeAnalysis;
using static MeshNet.Linux.Interop.NetlinkConstants;
using static MeshNet.Linux.Interop.RouteConstants;
using static Tmds.Linux.LibC;

namespace MeshNet.Linux.Routes;

/// <summary>
/// A policy routing rule of MeshNet's: the unmarked IPv4 datagrams that this host sends to a UDP port try a table first. It does not match source port 0, so a lookup
/// with that port finds the route that they would take without it.
/// </summary>
internal sealed record RoutingRule(uint Table, ushort UdpPort)
{
    /// <summary>Right after the local table.</summary>
    private const uint Priority = 1;

    /// <summary>The range must exclude both 0 and 65535.</summary>
    private static readonly RulePorts s_anySource = new(1, ushort.MaxValue - 1);

    /// <summary>Reads only MeshNet's rules.</summary>
    public static bool TryRead(in NetlinkMessage message, [MaybeNullWhen(false)] out RoutingRule rule)
    {
        (bool isOurs, uint table, ushort port) = (false, 0, 0);
        foreach (NetlinkAttribute attribute in message.AttributesAfter<RouteHeader>())
        {
            switch (attribute.Type)
            {
                case FRA_PROTOCOL: isOurs = attribute.As<byte>() == RTPROT_MESHNET; break;
                case FRA_TABLE: table = attribute.AsUInt32(); break;
                case FRA_DPORT_RANGE: port = attribute.As<RulePorts>().First; break;
            }
        }

        rule = isOurs ? new(table, port) : null;
        return isOurs;
    }

    public void Write(NetlinkWriter request, ushort type)
    {
        using (request.Message(type, type == RTM_NEWRULE ? NLM_F_CREATE | NLM_F_EXCL : 0))
        {
            // struct fib_rule_hdr has the layout of struct rtmsg, with the action in place of the type.
            request.Structure(new RouteHeader { Family = RoutingFamily.IPv4, Type = FR_ACT_TO_TBL });
            request.Attribute(FRA_PRIORITY, Priority);
            request.Attribute(FRA_PROTOCOL, RTPROT_MESHNET);
            request.Attribute(FRA_TABLE, Table);
            request.Attribute(FRA_IIFNAME, "lo");
            request.Attribute(FRA_FWMARK, 0u);
            request.Attribute(FRA_FWMASK, uint.MaxValue);
            request.Attribute(FRA_IP_PROTO, (byte)IPPROTO_UDP);
            request.Attribute(FRA_SPORT_RANGE, MemoryMarshal.AsBytes([s_anySource]));
            request.Attribute(FRA_DPORT_RANGE, MemoryMarshal.AsBytes([new RulePorts(UdpPort, UdpPort)]));
        }
    }

    public override string ToString() => $"the routing rule from UDP port {UdpPort} to table {Table}";
}
