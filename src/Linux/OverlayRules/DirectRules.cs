using MeshNet.Linux.Names;
using MeshNet.Linux.Nftables;
using MeshNet.Linux.Paths;

namespace MeshNet.Linux.OverlayRules;

/// <summary>
/// The nftables rules that forward unencapsulated packets between an overlay's bridge and the segment, swapping container MACs for host MACs on the wire and
/// back. Like VXLAN's inner packets, they bypass the host's routes and firewall, so nothing there masquerades or drops them.
/// </summary>
internal static class DirectRules
{
    /// <summary>In the overlay's namespace.</summary>
    public const string HiddenTable = $"bridge {OverlayNames.DirectTable}";

    private const string Hosts = "hosts";
    private const string Peers = "peers";
    private const string Own = "own";
    private const string Senders = "senders";
    private const string Subnets = "subnets";

    /// <summary>IP versions, the suffixes of set and map names.</summary>
    private static readonly int[] s_families = [4, 6];

    /// <summary>
    /// Containers revalidate cached neighbours by unicast, and the VXLAN device's proxy replies. Broadcast these requests so that they reach that device
    /// instead of the direct port.
    /// </summary>
    public const string HiddenBody = """
        chain prerouting {
            type filter hook prerouting priority dstnat; policy accept;
            arp operation request ether daddr set ff:ff:ff:ff:ff:ff
            icmpv6 type nd-neighbor-solicit ether daddr set ff:ff:ff:ff:ff:ff
        }

        """;

    /// <summary>In the host's namespace.</summary>
    /// <param name="overlay">The host's end of the veth to the overlay's bridge.</param>
    /// <param name="segment">The host's interface on the segment.</param>
    /// <param name="mac">That interface's MAC.</param>
    public static string Body((string Name, int Index) overlay, (string Name, int Index) segment, MacAddress mac) => $$"""
        map {{Hosts}}4 {
            type ipv4_addr : ether_addr
        }
        map {{Hosts}}6 {
            type ipv6_addr : ether_addr
        }
        map {{Peers}}4 {
            type ipv4_addr : ether_addr
        }
        map {{Peers}}6 {
            type ipv6_addr : ether_addr
        }
        map {{Own}}4 {
            type ipv4_addr : ether_addr
        }
        map {{Own}}6 {
            type ipv6_addr : ether_addr
        }
        set {{Senders}}4 {
            type ether_addr . ipv4_addr
        }
        set {{Senders}}6 {
            type ether_addr . ipv6_addr
        }
        chain leave {
            type filter hook ingress device "{{overlay.Name}}" priority filter; policy drop;
            ether daddr set ip daddr map @{{Hosts}}4 ether saddr set {{mac}} fwd to {{segment.Index}}
            ether daddr set ip6 daddr map @{{Hosts}}6 ether saddr set {{mac}} fwd to {{segment.Index}}
        }
        # A container's source address is accepted only from the host that runs it.
        chain arrive {
            type filter hook ingress device "{{segment.Name}}" priority filter; policy accept;
            meta pkttype != host accept
            ether saddr . ip saddr @{{Senders}}4 ether daddr set ip daddr map @{{Own}}4 ether saddr set ip saddr map @{{Peers}}4 fwd to {{overlay.Index}}
            ether saddr . ip6 saddr @{{Senders}}6 ether daddr set ip6 daddr map @{{Own}}6 ether saddr set ip6 saddr map @{{Peers}}6 fwd to {{overlay.Index}}
            # A probe of this path has been seen by now, and must not be routed.
            udp sport {{ProbePackets.DirectPort}} udp dport {{ProbePackets.DirectPort}} drop
        }

        """;

    /// <summary>
    /// Anti-spoofing in the host's namespace. Other hosts trust this host with its containers' source addresses, so it must not route packets that forge one to
    /// another container. The containers' own egress traffic passes.
    /// </summary>
    public const string GuardBody = $$"""
        set {{Own}}4 {
            type ipv4_addr
        }
        set {{Own}}6 {
            type ipv6_addr
        }
        set {{Subnets}}4 {
            type ipv4_addr
            flags interval
        }
        set {{Subnets}}6 {
            type ipv6_addr
            flags interval
        }
        chain forward {
            type filter hook forward priority raw; policy accept;
            ip saddr @{{Own}}4 ip daddr @{{Subnets}}4 drop
            ip6 saddr @{{Own}}6 ip6 daddr @{{Subnets}}6 drop
        }

        """;

    /// <summary>The elements of the guard's sets: the addresses of this host's containers, and their subnets.</summary>
    public static Dictionary<string, ImmutableSortedSet<string>> GuardElements(OverlayPlan plan)
    {
        ILookup<int, SubnetAddress> own = plan.Locals.SelectMany(endpoint => plan.AddressesOf(endpoint.Address)).ToLookup(own => Family(own.Address));
        return s_families
            .SelectMany(family => new[]
            {
                (Set: $"{Own}{family}", Elements: NftablesTable.Elements(own[family].Select(one => $"{one.Address}"))),
                (Set: $"{Subnets}{family}", Elements: NftablesTable.Elements(own[family].Select(one => $"{one.Subnet}"))),
            })
            .ToDictionary(set => set.Set, set => set.Elements);
    }

    /// <summary>The elements, by set and map, that a plan calls for.</summary>
    public static Dictionary<string, ImmutableSortedSet<string>> Elements(OverlayPlan plan)
    {
        Dictionary<IPAddress, MacAddress> hosts = plan.Direct!.PeerMacs();
        ILookup<int, (IPAddress Address, MacAddress Mac, MacAddress Host)> peers = plan.Remotes.Values
            .Where(remote => hosts.ContainsKey(remote.Vtep))
            .SelectMany(remote => plan.AddressesOf(remote.Address), (remote, own) => (own.Address, remote.Mac, hosts[remote.Vtep]))
            .ToLookup(peer => Family(peer.Address));
        ILookup<int, (IPAddress Address, MacAddress Mac)> own = plan.Locals
            .SelectMany(endpoint => plan.AddressesOf(endpoint.Address), (endpoint, address) => (address.Address, endpoint.Mac))
            .ToLookup(one => Family(one.Address));
        Dictionary<string, ImmutableSortedSet<string>> elements = [];
        foreach (int family in s_families)
        {
            elements[$"{Hosts}{family}"] = NftablesTable.Elements(peers[family].Select(peer => $"{peer.Address} : {peer.Host}"));
            elements[$"{Peers}{family}"] = NftablesTable.Elements(peers[family].Select(peer => $"{peer.Address} : {peer.Mac}"));
            elements[$"{Senders}{family}"] = NftablesTable.Elements(peers[family].Select(peer => $"{peer.Host} . {peer.Address}"));
            elements[$"{Own}{family}"] = NftablesTable.Elements(own[family].Select(one => $"{one.Address} : {one.Mac}"));
        }

        return elements;
    }

    /// <summary>The key of a map element; the whole of a set element.</summary>
    public static string KeyOf(string element) => element.Split(" : ", 2)[0];

    private static int Family(IPAddress address) => address.AddressFamily == AddressFamily.InterNetworkV6 ? 6 : 4;
}
