using MeshNet.Linux.Addresses;
using MeshNet.Linux.Plans;
using MeshNet.Linux.Routes;

namespace MeshNet.Linux.Containers;

/// <summary>Keeps the <see cref="MulticastRoutes"/> of a container on the network that should have them.</summary>
/// <exception cref="IOException">From every operation, when the kernel refuses.</exception>
public static class ContainerMulticast
{
    public static void Ensure(RoutingNetlink inside, IReadOnlyList<NetworkRecord> networks, ForeignGateway gateway)
    {
        IReadOnlyList<InterfaceAddress> addresses = inside.Addresses.List();
        NetworkRecord? chosen = MulticastRoutes.Choose(networks, gateway);
        (int? Link, IPNetwork Prefix)[] wanted = chosen is null ? [] : [.. PossibleRoutes(chosen)];
        HashSet<(int?, IPNetwork)> unwanted = [.. networks.SelectMany(PossibleRoutes).Except(wanted)];
        IEnumerable<Route> missing =
            from one in wanted.Except(inside.Routes.List().Select(KeyOf))
            select new Route(one.Item2) { LinkIndex = one.Item1, Metric = ContainerSide.RouteMetric };
        NamespacePlan plan = new() { Routes = [.. missing], PrunesRoute = route => unwanted.Contains(KeyOf(route)) };
        PlanDiffer.Apply(inside, new(), plan);

        IEnumerable<(int?, IPNetwork)> PossibleRoutes(NetworkRecord network) =>
            from own in addresses
            where own.Address.AddressFamily == AddressFamily.InterNetwork
            where network.Prefixes.Any(prefix => prefix.Contains(own.Address))
            from prefix in MulticastRoutes.Of(network.DriverOptions.Multicast)
            select ((int?)own.LinkIndex, prefix);
    }

    /// <summary>The routes for a link that is added by label, while the other networks are unknown.</summary>
    internal static ImmutableArray<IPNetwork> ForNewLink(
        RoutingNetlink inside, IReadOnlyList<Route> present, OverlayPlan plan)
    {
        if (!plan.Snoops && present.Any(route => MulticastRoutes.Has(route.Destination.BaseAddress)))
        {
            return [];
        }

        int? foreign = present
            .Where(route => route.Destination == new IPNetwork(IPAddress.Any, 0))
            .FirstOrDefault(route => route.Metric != ContainerSide.RouteMetric)
            ?.LinkIndex;
        ForeignGateway gateway = (foreign is { } index ? inside.Links.Find(index)?.Kind : null) switch
        {
            null => ForeignGateway.None,
            "macvlan" or "ipvlan" => ForeignGateway.Lan,
            _ => ForeignGateway.Bridge,
        };
        return MulticastRoutes.MayTake(plan.Snoops, gateway) ? MulticastRoutes.Of(plan.Snoops) : [];
    }

    private static (int?, IPNetwork) KeyOf(Route route) => (route.LinkIndex, route.Destination);
}
