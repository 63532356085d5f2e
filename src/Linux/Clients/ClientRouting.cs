using MeshNet.Linux.Addresses;
using MeshNet.Linux.Links;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Overlay;
using MeshNet.Linux.Routes;
using MeshNet.Linux.WireGuard;
using static MeshNet.Linux.Interop.RouteConstants;

namespace MeshNet.Linux.Clients;

/// <summary>
/// Addresses and policy routing in the clients' namespace. A client's veth has the client's address, so the kernel answers ARP and neighbour discovery and sends
/// ICMP errors as a container would. Packets marked by <see cref="ClientRules"/> skip the local table, and so are forwarded instead of delivered: by the main table
/// to a client, or by the client's own table to its veths.
/// </summary>
internal sealed class ClientRouting(NetworkNamespace inside, RoutingNetlink netlink, KernelResult result)
{
    public static readonly IPNetwork Resolvers = IPNetwork.Parse("169.254.53.0/24");

    /// <summary>After the kernel's rules for the main and default tables.</summary>
    private const uint ClientPriority = 40_000;

    /// <summary>Below the metric of the route that IPv6 adds for an address.</summary>
    private const uint Metric = 1;

    private static readonly (string Path, string Value)[] s_settings =
    [
        ("ipv4/ip_forward", "1"), ("ipv4/fwmark_reflect", "1"), ("ipv4/conf/all/accept_local", "1"), ("ipv4/conf/all/arp_ignore", "1"), ("ipv4/conf/all/rp_filter", "0"),
    ];

    private static readonly (string Path, string Value)[] s_ipv6Settings = [("ipv6/conf/all/forwarding", "1"), ("ipv6/fwmark_reflect", "1")];

    public void Ensure(ClientsPlan plan, int device)
    {
        ClientLink[] links = [.. plan.Clients.SelectMany(client => client.Links)];
        string[] withIpv6 = [.. links.Where(link => link.Network.Ipv6 is not null).Select(link => link.Name)];
        inside.Run(() => Configure([.. links.Select(link => link.Name), ClientGateway.Device], withIpv6.Length == 0 ? [] : [.. withIpv6, ClientGateway.Device]));
        foreach (Link down in netlink.Links.List().Where(link => !link.IsUp && (link.IsLoopback || links.Any(own => own.Index == link.Index))))
        {
            netlink.Links.Set(down.Index, new LinkChange { Up = true });
            result.Edited($"set {down.Name} up");
        }

        // The driver deletes the veths of removed clients, and their addresses and routes with them.
        IEnumerable<InterfaceAddress> addresses = links.SelectMany(link => link.Addresses, (link, address) => Whole(link.Index, address))
            .Concat(plan.Clients.Select(client => Whole(device, ClientGateway.ResolverAddress(client.Resolver))));
        Edit(addresses.Except(netlink.Addresses.List()), netlink.Addresses.Add, "added the address");
        EnsureRoutes(plan, device);
        EnsureRules(plan, AddressFamily.InterNetwork, [new(AddressFamily.InterNetwork, 1, RT_TABLE_MAIN) { Source = Resolvers }]);
        if (withIpv6.Length > 0)
        {
            EnsureRules(plan, AddressFamily.InterNetworkV6, []);
        }
    }

    private static InterfaceAddress Whole(int link, IPAddress address) => new(link, address, TunnelEnd.Whole(address).PrefixLength);

    /// <summary>A new namespace inherits the host's reverse path filter, which would drop what comes from a local address.</summary>
    private void Configure(string[] links, string[] withIpv6)
    {
        foreach ((string name, string value) in s_settings.Concat(withIpv6.Length > 0 ? s_ipv6Settings : []).Concat(links.Select(link => ($"ipv4/conf/{link}/rp_filter", "0"))))
        {
            string path = $"/proc/sys/net/{name}";
            if (File.ReadAllText(path).Trim() != value)
            {
                File.WriteAllText(path, value);
                result.Edited($"set {name} to {value}");
            }
        }

        Array.ForEach(withIpv6, InterfaceIpv6.Enable);
    }

    private static IEnumerable<Route> RoutesOf(PlannedClient client, int device) =>
    [
        .. from address in client.Addresses
           select new Route(TunnelEnd.Whole(address)) { LinkIndex = device, Table = RT_TABLE_MAIN },
        .. from link in client.Links
           from subnet in link.Network.Prefixes
           select new Route(subnet) { LinkIndex = link.Index, Table = client.Record.Number },
    ];

    private void EnsureRoutes(ClientsPlan plan, int device)
    {
        Route[] wanted =
        [
            .. from client in plan.Clients
               from route in RoutesOf(client, device)
               select route with { Metric = Metric, IsOurs = true },
        ];
        IReadOnlyList<Route> present = netlink.Routes.ListOwn();
        Edit(present.Except(wanted), netlink.Routes.Delete, "deleted the route");
        Edit(wanted.Except(present), netlink.Routes.Add, "added the route");
    }

    /// <param name="first">Rules before that for the local table: the DNS servers' replies are unmarked, and go to addresses that are local.</param>
    private void EnsureRules(ClientsPlan plan, AddressFamily family, PolicyRule[] first)
    {
        PolicyRule[] wanted =
        [
            .. first,
            new(family, 2, RT_TABLE_LOCAL) { Mark = 0 },
            .. plan.Clients.Select(client => new PolicyRule(family, ClientPriority, client.Record.Number) { Mark = client.Record.Number }),
        ];
        IReadOnlyList<PolicyRule> present = netlink.Rules.List(family);
        Edit(wanted.Except(present), netlink.Rules.Add, "added the rule");
        Edit(present.Where(rule => rule.Priority is 0 or ClientPriority).Except(wanted), netlink.Rules.Delete, "deleted the rule");
    }

    private void Edit<T>(IEnumerable<T> items, Action<T> edit, string done)
    {
        foreach (T item in items)
        {
            result.Try(KernelObject.Entry, $"{item}", () =>
            {
                edit(item);
                result.Edited($"{done} {item}");
            });
        }
    }
}
