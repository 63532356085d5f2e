using MeshNet.Linux.Plans;
using MeshNet.Linux.Routes;
using MeshNet.Linux.WireGuard;
using static MeshNet.Linux.Interop.RouteConstants;

namespace MeshNet.Linux.Clients;

/// <summary>
/// Addresses and policy routing in the clients' namespace. A client's veth has the client's address, so the kernel answers ARP and neighbour discovery and sends
/// ICMP errors as a container would. Packets marked by <see cref="ClientRules"/> skip the local table, and so are forwarded instead of delivered: by the main table
/// to a client, or by the client's own table to its veths.
/// </summary>
internal static class ClientRouting
{
    /// <summary>The clients' rules come after the kernel's rules for the main and default tables.</summary>
    private const uint ClientPriority = 40_000;

    /// <summary>The routes' metric is below that of the route that IPv6 adds for an address.</summary>
    private const uint Metric = 1;

    private static readonly (string, string)[] s_settings =
    [
        ("ipv4/ip_forward", "1"),
        ("ipv4/fwmark_reflect", "1"),
        ("ipv4/conf/all/accept_local", "1"),
        ("ipv4/conf/all/arp_ignore", "1"),
    ];

    /// <summary>The driver deletes the veths of removed clients, and their addresses and routes with them.</summary>
    public static NamespacePlan Plan(ClientsPlan plan)
    {
        ClientLink[] links = [.. plan.Clients.SelectMany(client => client.Links)];
        string[] withIpv6 = [.. links.Where(link => link.Network.Ipv6 is not null).Select(link => link.Name)];
        AddressFamily[] families = withIpv6.Length > 0
            ? [AddressFamily.InterNetwork, AddressFamily.InterNetworkV6]
            : [AddressFamily.InterNetwork];
        IEnumerable<IPAddress> resolvers =
            plan.Clients.Select(client => ClientGateway.ResolverAddress(client.Resolver));
        PlannedLink device = new(ClientGateway.Device)
        {
            Addresses = [.. resolvers.Select(PlannedLink.Alone)],
            Routes =
                [.. plan.Clients.SelectMany(client => client.Addresses).Select(own => To(TunnelEnd.Whole(own), null))],
        };
        IEnumerable<PlannedLink> veths =
            from client in plan.Clients
            from link in client.Links
            select new PlannedLink(link.Name)
            {
                Addresses = [.. link.Addresses.Select(PlannedLink.Alone)],
                Routes = [.. link.Network.Prefixes.Select(subnet => To(subnet, client.Record.Number))],
            };

        // A new namespace inherits the host's reverse path filter, which would drop what comes from a local address.
        string[] unfiltered = ["all", ClientGateway.Device, .. links.Select(link => link.Name)];
        return new()
        {
            Links = [new("lo"), device, .. veths],
            Sysctls =
            [
                .. s_settings,
                .. unfiltered.Select(link => ($"ipv4/conf/{link}/rp_filter", "0")),
                .. Ipv6Settings(withIpv6),
            ],
            PrunesRoute = route => route.IsOurs,
            Rules =
            [
                // The DNS servers' replies are unmarked, and go to addresses that are local.
                new(AddressFamily.InterNetwork, 1, RT_TABLE_MAIN) { Source = ReservedRange.ClientResolvers },
                .. families.SelectMany(family => Rules(plan, family)),
            ],
            PrunesRule = rule => families.Contains(rule.Family) && rule.Priority is 0 or ClientPriority,
        };
    }

    private static Route To(IPNetwork destination, uint? table) =>
        new(destination) { Table = table, Metric = Metric, IsOurs = true };

    private static (string, string)[] Ipv6Settings(string[] links) => links.Length == 0 ? [] :
    [
        ("ipv6/conf/all/forwarding", "1"),
        ("ipv6/fwmark_reflect", "1"),
        .. links.Append(ClientGateway.Device).SelectMany(link => InterfaceIpv6.On(link)),
    ];

    private static IEnumerable<PolicyRule> Rules(ClientsPlan plan, AddressFamily family) => plan.Clients
        .Select(client => new PolicyRule(family, ClientPriority, client.Record.Number) { Mark = client.Record.Number })
        .Prepend(new(family, 2, RT_TABLE_LOCAL) { Mark = 0 });
}
