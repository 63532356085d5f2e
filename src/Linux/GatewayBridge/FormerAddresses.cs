using MeshNet.Linux.Conntrack;
using MeshNet.Linux.Containers;
using MeshNet.Linux.Firewall;
using MeshNet.Linux.Plans;
using MeshNet.Linux.Routes;
using MeshNet.Linux.Transit;

namespace MeshNet.Linux.GatewayBridge;

/// <summary>
/// Keeps a container's outbound connections when Docker removes its link to docker_gwbridge, as it does once another
/// network has a gateway. The container keeps the address for its sockets, and translates it to its new one. The host
/// translates that as it did the old one, so the peer sees no change, and Docker can give the address away.
/// </summary>
/// <exception cref="IOException">From every operation, when the kernel refuses.</exception>
public static class FormerAddresses
{
    public const string Table = "ip meshnet_former";

    private const int Loopback = 1;

    /// <param name="former">The IPv4 addresses that the container has had on the gateway bridge.</param>
    public static void Keep(
        GatewayHost host, ContainerSide container, IEnumerable<EndpointId> endpoints, ImmutableArray<IPAddress> former)
    {
        IPAddress? gateway = container.Netlink.Routes.List()
            .Where(route => route.Destination == new IPNetwork(IPAddress.Any, 0))
            .MinBy(route => route.Metric ?? 0)?.Gateway;
        if (gateway is null)
        {
            return;
        }

        IPAddress own = container.Netlink.Routes.Lookup(gateway).Source;
        NatLink? translated = NatLink.Of(host, endpoints).FirstOrDefault(link => link.Inside.Own.Address.Equals(own));
        using ConntrackOperations inside = ConntrackOperations.Open(container.Namespace);
        ConntrackEntry[] flows = [.. List(inside, former).Where(flow => flow.TranslatedSource.Equals(flow.Source))];
        MoveOnHost(host, flows, former, translated?.Outside ?? own);
        Array.ForEach(flows, flow => inside.Replace(flow, flow with { TranslatedSource = own }));

        // The sockets can send again only now, when their packets find the entries.
        NamespacePlan plan = new() { Tables = [(Table, Body(former))], Routes = [.. former.Select(LocalRoute)] };
        PlanDiffer.Apply(container.Netlink, new(), plan);
    }

    /// <summary>A connected UDP socket keeps its address for longer than conntrack keeps its flow.</summary>
    public static string Body(IEnumerable<IPAddress> former) => $$"""
        chain postrouting {
            type nat hook postrouting priority {{HookPriority.FormerSource}}; policy accept;
            ip saddr { {{string.Join(", ", former)}} } oif != "lo" masquerade
        }

        """;

    private static void MoveOnHost(
        GatewayHost host, ConntrackEntry[] flows, ImmutableArray<IPAddress> former, IPAddress source)
    {
        using RoutingNetlink netlink = RoutingNetlink.Open(host.Namespace);
        using ConntrackOperations outside = ConntrackOperations.Open(host.Namespace);
        HashSet<IPAddress> local = [.. netlink.Addresses.List().Select(one => one.Address)];
        ILookup<object, ConntrackEntry> tracked = List(outside, former).ToLookup(KeyOf);
        foreach (ConntrackEntry flow in flows)
        {
            if (tracked[KeyOf(flow)].FirstOrDefault() is { } known)
            {
                outside.Replace(known, known with { Source = source });
            }
            else if (local.Contains(flow.Destination))
            {
                // Docker deletes the entries of flows to the host itself. Its firewall judges this one as new.
                outside.Replace(null, flow with { Source = source, IsAnswered = false, Mark = [], Zone = [] });
            }
        }

        static object KeyOf(ConntrackEntry flow) =>
            (flow.Protocol, flow.Source, flow.SourcePort, flow.Destination, flow.Port);
    }

    private static IEnumerable<ConntrackEntry> List(ConntrackOperations table, ImmutableArray<IPAddress> sources) =>
        table.ListFrom(sources).Where(flow => (ProtocolType)flow.Protocol is ProtocolType.Tcp or ProtocolType.Udp);

    private static Route LocalRoute(IPAddress address) =>
        TransitRoutes.To(address, Loopback) with { IsLocal = true };
}
