using MeshNet.Linux.Names;
using MeshNet.Linux.Nftables;

namespace MeshNet.Linux.OverlayRules;

/// <summary>
/// The anti-spoofing rules between the containers and an overlay's bridge: a port passes only its own MAC and addresses. They match a port's name, not its
/// index, so that they can exist before the port.
/// </summary>
internal static class SpoofingRules
{
    public const string Table = $"bridge {OverlayNames.SpoofingTable}";
    public const string Spoofed = "spoofed";

    /// <summary>The ports that had a frame dropped within the last minute. The kernel maintains it.</summary>
    public const string Spoofers = "spoofers";

    /// <summary>That of <see cref="Spoofers"/> in <see cref="Body"/>.</summary>
    public static readonly TimeSpan SpoofersTimeout = TimeSpan.FromMinutes(1);

    private const string Ports = "ports";
    private const string Macs = "macs";
    private const string IPv4 = "stations";
    private const string IPv6 = "stations6";

    /// <summary>No container may act as a router or DHCP server. A VLAN tag (0x8100, 0x88a8) would hide a frame's contents from these rules.</summary>
    public const string Body = $$"""
        set {{Ports}} {
            type ifname
        }
        set {{Macs}} {
            type ifname . ether_addr
        }
        set {{IPv4}} {
            type ifname . ether_addr . ipv4_addr
        }
        set {{IPv6}} {
            type ifname . ipv6_addr
        }
        set {{Spoofers}} {
            type ifname
            size 2048
            flags dynamic,timeout
            timeout 1m
        }
        chain refuse {
            update @{{Spoofers}} { iifname }
            counter name {{Spoofed}} drop
        }
        # The target of a neighbour advertisement must be the sender's own address. nftables before 1.0.9 has no name for that field, and before
        # 1.0.3 accepts no raw payload in a concatenation. So the target is copied to the source address, which Linux sets to it anyway, and checked there.
        # From 1.1 on only raw payload can be set from raw payload. That leaves the checksum, so receivers drop a packet whose source differed.
        chain advertisement {
            iifname . ip6 saddr != @{{IPv6}} goto refuse
            @nh,64,128 set @th,64,128
            iifname . ip6 saddr != @{{IPv6}} goto refuse
        }
        chain dhcp {
            udp sport 67 udp dport 68 goto refuse
            udp sport 547 udp dport 546 goto refuse
        }
        chain station {
            jump dhcp
            ether type 0x8100 goto refuse
            ether type 0x88a8 goto refuse
            iifname . ether saddr != @{{Macs}} goto refuse
            iifname . arp saddr ether . arp saddr ip @{{IPv4}} accept
            arp operation request arp saddr ip 0.0.0.0 iifname . arp saddr ether @{{Macs}} accept
            ether type arp goto refuse
            ip saddr 0.0.0.0 udp sport 68 udp dport 67 accept
            ip saddr 0.0.0.0 ip protocol igmp accept
            ether type ip goto refuse
            icmpv6 type nd-redirect goto refuse
            icmpv6 type nd-neighbor-advert jump advertisement
            ip6 saddr :: meta l4proto ipv6-icmp accept
            iifname . ip6 saddr @{{IPv6}} accept
            ether type ip6 goto refuse
        }
        chain prerouting {
            type filter hook prerouting priority dstnat; policy accept;
            # Most frames end at one of the first two rules.
            iifname "{{OverlayNames.Vxlan}}" ether type ip accept
            iifname . ether saddr . ip saddr @{{IPv4}} goto dhcp
            icmpv6 type nd-router-advert goto refuse
            iifname "{{OverlayNames.Vxlan}}" accept
            iifname @{{Ports}} goto station
        }

        """;

    /// <summary>The elements, by set, that allow these endpoints' source addresses.</summary>
    public static Dictionary<string, ImmutableSortedSet<string>> Elements(OverlayPlan plan, ImmutableArray<OverlayLink> all)
    {
        ILookup<bool, (OverlayLink Endpoint, IPAddress Address)> byFamily = all
            .SelectMany(endpoint => plan.AddressesOf(endpoint.Address), (endpoint, address) => (endpoint, address.Address))
            .ToLookup(pair => pair.Address.AddressFamily == AddressFamily.InterNetworkV6);
        return new()
        {
            [Ports] = NftablesTable.Elements(all.Select(endpoint => endpoint.Name)),
            [Macs] = NftablesTable.Elements(all.Select(endpoint => $"{endpoint.Name} . {endpoint.Mac}")),
            [IPv4] = NftablesTable.Elements(byFamily[false].Select(pair => $"{pair.Endpoint.Name} . {pair.Endpoint.Mac} . {pair.Address}")),
            [IPv6] = NftablesTable.Elements(byFamily[true].Concat(all.Select(endpoint => (Endpoint: endpoint, Address: LinkLocal(endpoint.Mac))))
                .Select(pair => $"{pair.Endpoint.Name} . {pair.Address}")),
        };
    }

    /// <summary>The address that a kernel gives itself, made from the MAC (RFC 4291, appendix A).</summary>
    private static IPAddress LinkLocal(MacAddress mac)
    {
        byte[] from = mac.ToArray();
        return new([0xfe, 0x80, 0, 0, 0, 0, 0, 0, (byte)(from[0] ^ 2), from[1], from[2], 0xff, 0xfe, from[3], from[4], from[5]]);
    }
}
