using MeshNet.Linux.Dns;
using MeshNet.Protocol.Dns;
using MeshNet.Protocol.Expose;

namespace MeshNet.Linux.Expose;

/// <summary>The host's nftables rules for exposed networks.</summary>
public static class ExposeRules
{
    public const string Table = "inet meshnet_expose";
    public const string VirtualIpTable = "ip meshnet_expose_vips";

    private const string Links = $"\"{OverlayLinks.HostPrefix}*\"";

    /// <summary>The host is no router into or out of a network, and its containers reach it only at its address there.</summary>
    public static string Body(ImmutableArray<Exposure> exposures, ushort vxlanPort) => string.Create(CultureInfo.InvariantCulture, $$"""
        chain prerouting {
            type filter hook prerouting priority raw; policy accept;
            iifname {{Links}} fib daddr . iif type != { local, broadcast, multicast } drop
        }
        chain forward {
            type filter hook forward priority raw; policy accept;
            iifname {{Links}} drop
            oifname {{Links}} drop
        }
        chain own {
        {{string.Join('\n', exposures.SelectMany(MarkRules))}}
        }
        chain output {
            type filter hook output priority {{HookPriority.MarkBeforeRaw}}; policy accept;
            udp dport {{vxlanPort}} jump own
        }

        """);

    /// <summary>Only for the host's own connections: there is no rule for forwarded ones, unlike in a container.</summary>
    public static string VirtualIpBody(ImmutableArray<VirtualIp> addresses) => $$"""
        {{VirtualIpRules.Retries(addresses)}}
        chain connections {
            type nat hook output priority {{HookPriority.VirtualIp}}; policy accept;
        {{string.Join('\n', addresses.Select(VirtualIpRules.Rule))}}
        }

        """;

    /// <summary>
    /// Marks the VXLAN packets that the anti-spoofing filter would pass from the host's endpoint. Counted in bits from the UDP header, the VNI is at 96, the inner
    /// source MAC at 176, the EtherType at 224, and the source address at 336 for IPv4 and 304 for IPv6.
    /// </summary>
    private static IEnumerable<string> MarkRules(Exposure exposure) =>
        from own in exposure.Addresses
        let source = own.IsIpv6 ? "@th,224,16 0x86dd @th,304,128" : "@th,224,16 0x0800 @th,336,32"
        select string.Create(
            CultureInfo.InvariantCulture,
            $"@th,96,24 {exposure.Network.Vni} @th,176,48 0x{Convert.ToHexString(exposure.Link.Mac.ToArray())} {source} 0x{Convert.ToHexString(own.Address.GetAddressBytes())} "
                + $"meta mark set meta mark | {FirewallMark.OwnVxlan}");
}
