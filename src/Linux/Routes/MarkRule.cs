using System.Diagnostics.CodeAnalysis;
using static MeshNet.Linux.Interop.NetlinkConstants;
using static MeshNet.Linux.Interop.RouteConstants;

namespace MeshNet.Linux.Routes;

/// <summary>
/// A policy routing rule: packets with a mark try the table of the same number first. It lacks MeshNet's protocol number, because 0.2.0 takes every rule with
/// that for a <see cref="RoutingRule"/>.
/// </summary>
internal sealed record MarkRule(uint Mark, bool IsIpv6)
{
    private const uint Priority = 2;

    public static bool TryRead(in NetlinkMessage message, [MaybeNullWhen(false)] out MarkRule rule)
    {
        (uint priority, uint table, uint mark) = (0, 0, 0);
        foreach (NetlinkAttribute attribute in message.AttributesAfter<RouteHeader>())
        {
            switch (attribute.Type)
            {
                case FRA_PRIORITY: priority = attribute.AsUInt32(); break;
                case FRA_TABLE: table = attribute.AsUInt32(); break;
                case FRA_FWMARK: mark = attribute.AsUInt32(); break;
            }
        }

        rule = priority == Priority && table == mark ? new(mark, message.Structure<RouteHeader>().Family == RoutingFamily.IPv6) : null;
        return rule is not null;
    }

    public void Write(NetlinkWriter request, ushort type)
    {
        using (request.Message(type, type == RTM_NEWRULE ? NLM_F_CREATE | NLM_F_EXCL : 0))
        {
            request.Structure(new RouteHeader { Family = IsIpv6 ? RoutingFamily.IPv6 : RoutingFamily.IPv4, Type = FR_ACT_TO_TBL });
            request.Attribute(FRA_PRIORITY, Priority);
            request.Attribute(FRA_TABLE, Mark);
            request.Attribute(FRA_FWMARK, Mark);
        }
    }

    public override string ToString() => $"the {(IsIpv6 ? "IPv6 " : "")}routing rule for mark 0x{Mark:x}";
}
