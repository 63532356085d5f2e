using System.Diagnostics.CodeAnalysis;
using static MeshNet.Linux.Interop.NetlinkConstants;
using static MeshNet.Linux.Interop.RouteConstants;
using static Tmds.Linux.LibC;

namespace MeshNet.Linux.Routes;

/// <summary>Lists and edits the policy routing rules.</summary>
/// <exception cref="NetlinkException">From every operation, when the kernel refuses.</exception>
internal sealed class RuleOperations(NetlinkSocket socket)
{
    /// <summary>The kernel requires a range to exclude both 0 and 65535.</summary>
    private static readonly RulePorts s_anySource = new(1, ushort.MaxValue - 1);

    /// <summary>The rules in the order in which they apply; none on a kernel without policy routing.</summary>
    public IReadOnlyList<PolicyRule> List(AddressFamily family)
    {
        NetlinkWriter request = new();
        using (request.Message(RTM_GETRULE, 0))
        {
            request.Structure(new RouteHeader { Family = NumberOf(family) });
        }

        try
        {
            return socket.Dump<PolicyRule>(request, "list routing rules", TryRead);
        }
        catch (NetlinkException refusal) when (refusal.Errno == EOPNOTSUPP || refusal.Errno == EAFNOSUPPORT)
        {
            return [];
        }
    }

    public void Add(PolicyRule rule) => Execute(RTM_NEWRULE, NLM_F_CREATE | NLM_F_EXCL, rule, "add");

    public void Delete(PolicyRule rule) => Execute(RTM_DELRULE, 0, rule, "delete");

    private static byte NumberOf(AddressFamily family) => family == AddressFamily.InterNetworkV6 ? RoutingFamily.IPv6 : RoutingFamily.IPv4;

    /// <summary>The kernel leaves out a priority or a mark of 0.</summary>
    internal static bool TryRead(in NetlinkMessage message, [MaybeNullWhen(false)] out PolicyRule rule)
    {
        RouteHeader header = message.Structure<RouteHeader>();
        rule = new(header.Family == RoutingFamily.IPv6 ? AddressFamily.InterNetworkV6 : AddressFamily.InterNetwork, 0, header.Table);
        foreach (NetlinkAttribute attribute in message.AttributesAfter<RouteHeader>())
        {
            rule = attribute.Type switch
            {
                FRA_PRIORITY => rule with { Priority = attribute.AsUInt32() },
                FRA_TABLE => rule with { Table = attribute.AsUInt32() },
                FRA_FWMARK => rule with { Mark = attribute.AsUInt32() },
                FRA_FWMASK => rule with { Mark = rule.Mark ?? 0 },
                FRA_SRC => rule with { Source = SourceOf(attribute.AsIPAddress(), header.SourceLength) },
                FRA_SPORT_RANGE => rule with { IsForOwnDatagrams = attribute.As<RulePorts>() == s_anySource },
                FRA_DPORT_RANGE => rule with { UdpPorts = (attribute.As<RulePorts>().First, attribute.As<RulePorts>().Last) },
                _ => rule,
            };
        }

        return true;
    }

    private static IPNetwork SourceOf(IPAddress address, int bits) =>
        new(address, Math.Min(bits, address.GetAddressBytes().Length * 8));

    private void Execute(ushort type, int flags, PolicyRule rule, string verb)
    {
        NetlinkWriter request = new();
        using (request.Message(type, flags))
        {
            // struct fib_rule_hdr has the layout of struct rtmsg, with the action in place of the type.
            request.Structure(new RouteHeader { Family = NumberOf(rule.Family), SourceLength = (byte)(rule.Source?.PrefixLength ?? 0), Type = FR_ACT_TO_TBL });
            request.Attribute(FRA_PRIORITY, rule.Priority);
            request.Attribute(FRA_TABLE, rule.Table);
            if (rule.Mark is { } mark)
            {
                request.Attribute(FRA_FWMARK, mark);
                request.Attribute(FRA_FWMASK, uint.MaxValue);
            }

            if (rule.Source is { } source)
            {
                request.Attribute(FRA_SRC, source.BaseAddress);
            }

            if (rule.IsForOwnDatagrams)
            {
                request.Attribute(FRA_IIFNAME, "lo");
                request.Attribute(FRA_SPORT_RANGE, MemoryMarshal.AsBytes([s_anySource]));
            }

            if (rule.UdpPorts is { } ports)
            {
                request.Attribute(FRA_IP_PROTO, (byte)IPPROTO_UDP);
                request.Attribute(FRA_DPORT_RANGE, MemoryMarshal.AsBytes([new RulePorts(ports.First, ports.Last)]));
            }
        }

        socket.Execute(request, $"{verb} routing rule {rule}");
    }
}

/// <summary>A rule that looks up a table for the packets with a firewall mark, a source or a UDP destination port.</summary>
public sealed record PolicyRule(AddressFamily Family, uint Priority, uint Table)
{
    public uint? Mark { get; init; }

    public IPNetwork? Source { get; init; }

    public (ushort First, ushort Last)? UdpPorts { get; init; }

    /// <summary>
    /// The rule matches only what this namespace sends from a port. A lookup with source port 0 therefore finds the
    /// route that would apply without the rule.
    /// </summary>
    public bool IsForOwnDatagrams { get; init; }

    /// <summary>In ip-rule syntax.</summary>
    public override string ToString() => $"{Priority}: from {Source?.ToString() ?? "all"}{(Mark is null ? "" : $" fwmark {Mark}")}"
        + $"{(UdpPorts is { } ports ? $" ipproto udp dport {ports.First}-{ports.Last}" : "")} lookup {Table}";
}

/// <summary>struct fib_rule_port_range.</summary>
[StructLayout(LayoutKind.Sequential)]
internal readonly record struct RulePorts(ushort First, ushort Last);
