using MeshNet.Linux.Devices;
using MeshNet.Linux.Links;
using MeshNet.Linux.Names;
using MeshNet.Linux.Plans;

namespace MeshNet.Linux.Overlay;

/// <summary>A network's anycast gateway. Every host with containers on the network serves it to them with the same MAC, so any host will do.</summary>
public static class OverlayGateway
{
    /// <summary>The metric of a container's default route via the gateway: any other default route wins.</summary>
    public const uint LastMetric = 4096;

    internal const string GuardTable = "bridge meshnet_gateway";

    /// <summary>
    /// A namespace inherits the host's forwarding, and packets routed by an overlay's bridge would bypass the rules
    /// between containers.
    /// </summary>
    private static readonly (string, string)[] s_noForwarding =
        [("ipv4/conf/all/forwarding", "0"), ("ipv6/conf/all/forwarding", "0")];

    /// <summary>
    /// The containers' veths to the gateway bridge share one segment, so each answers ARP only for its own address.
    /// Frames between containers must not pass the gateway's conntrack.
    /// </summary>
    private static readonly (string, string)[] s_forwarding =
    [
        ("ipv4/conf/all/forwarding", "1"), ("ipv6/conf/all/forwarding", "1"), ("ipv4/conf/all/arp_ignore", "1"),
        ("ipv4/conf/all/rp_filter", "2"), ("bridge/bridge-nf-call-iptables", "0"),
        ("bridge/bridge-nf-call-ip6tables", "0"),
    ];

    /// <summary>
    /// Keeps a forwarding gateway from routing between containers, which would bypass their policies.
    /// </summary>
    internal static string Guard(IEnumerable<SubnetAddress> gateways) => $$"""
        chain input {
            type filter hook input priority filter; policy accept;
            {{string.Concat(gateways.Select(one => $"{DestinationOf(one)} {one.Address} accept\n"))}}
            {{string.Concat(gateways.Select(one => $"{DestinationOf(one)} {one.Subnet} drop\n"))}}
        }

        """;

    internal static void EnsureOnBridge(OverlayNamespace hidden, OverlayPlan plan, KernelResult result)
    {
        if (plan.HasNatGateway)
        {
            string guard = Guard(plan.Gateways.SelectMany(plan.AddressesOf));
            PlanDiffer.Apply(hidden.Netlink, result, new() { Tables = [(GuardTable, guard)] });
        }

        (string, string)[] sysctls = plan.HasNatGateway ? s_forwarding : s_noForwarding;
        PlanDiffer.Apply(hidden.Netlink, new(), new() { Sysctls = [.. sysctls] });
        EnsureAddresses(plan, hidden.Netlink, OverlayNames.Bridge, result);
    }

    /// <summary>
    /// Makes this host the gateway of a routed network: a veth end in its namespace has the addresses, so the host, and traffic that it forwards, can reach the
    /// local containers. A failure does not affect traffic between containers.
    /// </summary>
    internal static void EnsureOnHost(OverlayHost host, OverlayNamespace hidden, string network, OverlayPlan plan, KernelResult result)
    {
        string name = OverlayNames.GatewayLinkPrefix + OverlayNames.DigitsOf(network);
        try
        {
            // Every host uses the same gateway MAC, so its frames must not reach other hosts.
            LinkOperations links = hidden.Netlink.Links;
            if (links.Get(OverlayNames.Vxlan) is { IsIsolated: not true } vxlan)
            {
                links.Set(vxlan.Index, new LinkChange { Isolated = true });
                result.Edited($"set {vxlan.Name} isolated");
            }

            (_, Link end) = new HostLink(host, links, OverlayNames.GatewayPort, name).Ensure(plan, plan.GatewayMac, result);
            EnsureAddresses(plan, host.Netlink, end.Name, result);
        }
        catch (IOException refusal)
        {
            result.Failed(KernelObject.Link, name, $"this host cannot reach its containers: {refusal.Message}");
        }
    }

    private static string DestinationOf(SubnetAddress address) => address.IsIpv6 ? "ip6 daddr" : "ip daddr";

    /// <summary>Gives a link the gateway's addresses and no others.</summary>
    private static void EnsureAddresses(OverlayPlan plan, RoutingNetlink netlink, string link, KernelResult result)
    {
        ImmutableArray<SubnetAddress> addresses = [.. plan.Gateways.SelectMany(plan.AddressesOf)];
        PlanDiffer.Apply(netlink, result, new()
        {
            Links = [new PlannedLink(link) { Addresses = addresses, PrunesAddress = _ => true }.WithSubnetRoutes()],
            Sysctls = addresses.Any(own => own.IsIpv6) ? InterfaceIpv6.On(link) : [],
        });
    }
}
