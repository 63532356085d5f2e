using MeshNet.Linux.Addresses;
using MeshNet.Linux.Plans;
using MeshNet.Linux.Routes;

namespace MeshNet.Linux.GatewayBridge;

/// <summary>
/// In a container with several gateways, sends a packet to the gateway of its source address. A connection keeps its
/// source when Docker moves the default route, and a single-interface network carries only its own addresses. Only a
/// packet that is already routed to one of these gateways is moved, so nothing leaves a VPN's tunnel or passes its
/// kill switch.
/// </summary>
/// <exception cref="IOException">From every operation, when the kernel refuses.</exception>
public static class SourceRoutes
{
    public const string Table = "inet meshnet_sources";

    /// <summary>Just before the main table, and so after the rules of any VPN.</summary>
    private const uint Priority = 32_765;

    private static readonly AddressFamily[] s_families = [AddressFamily.InterNetwork, AddressFamily.InterNetworkV6];

    /// <param name="gateways">Those of the container's networks; none to remove everything.</param>
    public static void Ensure(RoutingNetlink inside, IReadOnlyList<IPAddress> gateways)
    {
        if (gateways.Count == 0 && !s_families.SelectMany(inside.Rules.List).Any(rule => IsOurs(rule.Table)))
        {
            return;
        }

        (InterfaceAddress Own, IPAddress Gateway)[] all =
        [
            .. from own in inside.Addresses.List()
               from gateway in gateways
               where !own.Address.IsIPv6LinkLocal
               where new SubnetAddress(own.Address, own.PrefixLength).Subnet.Contains(gateway)
               select (own, gateway),
        ];
        Source[] sources =
        [
            .. from numbered in all.Take(RoutingTable.SourcesMax).Index()
               let own = numbered.Item.Own
               let gateway = numbered.Item.Gateway
               let others = all.Select(one => one.Gateway).Where(one => one.AddressFamily == gateway.AddressFamily)
               let table = RoutingTable.Sources + (uint)numbered.Index
               select new Source(own.Address, own.LinkIndex, gateway, table, [.. others.Except([gateway])]),
        ];
        Apply(inside, [.. sources.Where(source => source.Others.Length > 0)]);
    }

    public static string Body(IEnumerable<string> rules) => $$"""
        chain output {
            type route hook output priority {{HookPriority.SourceRouting}}; policy accept;
            meta mark != 0 accept
            {{string.Join('\n', rules)}}
        }

        """;

    private static bool IsOurs(uint? table) => table - RoutingTable.Sources < RoutingTable.SourcesMax;

    private static void Apply(RoutingNetlink inside, Source[] sources) => PlanDiffer.Apply(inside, new(), new()
    {
        Tables = [(Table, sources.Length == 0 ? null : Body(sources.Select(source => source.Marking)))],
        Routes = [.. sources.Select(source => source.Route)],
        PrunesRoute = route => IsOurs(route.Table),
        Rules = [.. sources.Select(one => one.Rule)],
        PrunesRule = rule => IsOurs(rule.Table),
    });

    /// <param name="Number">Its routing table, and the packet mark that selects it.</param>
    /// <param name="Others">The container's other gateways of this address family.</param>
    private sealed record Source(IPAddress Address, int Link, IPAddress Gateway, uint Number, IPAddress[] Others)
    {
        public PolicyRule Rule => new(Address.AddressFamily, Priority, Number) { Mark = Number };

        public Route Route => new(new(OverlayPlan.AnyAddressLike(Gateway), 0))
        {
            Table = Number,
            Gateway = Gateway,
            LinkIndex = Link,
            IsOurs = true,
        };

        public string Marking =>
            $"{Ip} saddr {Address} rt {Ip} nexthop {{ {string.Join(", ", Others.AsEnumerable())} }} "
            + $"meta mark set {Number}";

        private string Ip => TransitAddresses.For(Address).Keyword;
    }
}
