using MeshNet.Linux.Links;
using MeshNet.Linux.Names;
using MeshNet.Linux.Overlay;
using MeshNet.Linux.Plans;
using MeshNet.Linux.Routes;
using MeshNet.Linux.Transit;

namespace MeshNet.Linux.Bridges;

/// <summary>This host's routes to other hosts' exported bridges and to their containers on routed networks.</summary>
public sealed class BridgeRoutes(RoutingNetlink netlink)
{
    /// <summary>High enough that the kernel's connected route to the whole subnet wins while this host is the network's gateway.</summary>
    private const uint NetworkMetric = 1024;

    private const string NotInClear = "its advertised address is behind NAT, or not in meshnet.overlay.trusted-subnets";

    private readonly NextHops _hops = new(netlink);

    public void Ensure(BridgePlan plan, KernelResult result)
    {
        NodeRecord[] hosts =
            [.. plan.Others.Select(other => other.Host).Concat(plan.Networks.SelectMany(network => network.Parts, (_, part) => part.Host)).Distinct()];
        if (hosts.Length == 0)
        {
            Sync(plan, [], result);
            result.Edits.AddRange(plan.KeepsUnknown ? [] : _hops.Remove());
            return;
        }

        Segment segment = SegmentReader.Read(netlink, plan.Self, [.. hosts]);
        Dictionary<NodeRecord, string> detours = hosts.Zip(segment.Detours)
            .ToDictionary(pair => pair.First, pair => TransitTo(plan, pair.First) is not null ? "" : plan.Tunnelled.Contains(pair.First) ? NotInClear : pair.Second);
        int? link = segment.LinkName is { } name ? netlink.Links.Find(name)?.Index : null;
        if (link is { } index)
        {
            IEnumerable<NodeRecord> byIpv6 = plan.Networks.Where(network => network.Ipv6 is not null).SelectMany(network => network.Parts, (_, part) => part.Host);
            result.Edits.AddRange(_hops.Ensure(index, byIpv6.Except(plan.Tunnelled).DistinctBy(host => host.Vtep)));
        }

        Route[] routes = [.. ToBridges(plan, detours, result), .. ToNetworks(plan, detours, result)];
        int? transit = routes.Any(route => route.OnLink) ? netlink.Links.Get(OverlayNames.TunnelTransit).Index : null;
        Sync(plan, [.. routes.Select(path => path with { LinkIndex = path.OnLink ? transit : link })], result);
    }

    public void Remove(KernelResult result)
    {
        Sync(null, [], result);
        result.Edits.AddRange(_hops.Remove());
    }

    private static IEnumerable<Route> ToBridges(BridgePlan plan, Dictionary<NodeRecord, string> detours, KernelResult result)
    {
        List<Block> taken = [.. plan.Own.Select(own => own.Subnet)];
        foreach (RemoteBridge other in plan.Others)
        {
            Block subnet = other.Bridge.Subnet;
            string what = $"no route to {subnet}, bridge {other.Bridge.Name} of {other.Host.Name}";
            if (taken.Exists(subnet.Overlaps))
            {
                // Two hosts exported overlapping subnets concurrently.
                NoRoute(result, $"{subnet}", $"{what}: another exported bridge overlaps it. Give one of them another subnet");
            }
            else if (detours[other.Host] is { Length: > 0 } detour)
            {
                NoRoute(result, $"{subnet}", $"{what}: {detour}. Exported bridges need hosts on one segment; use a MeshNet network instead");
            }
            else
            {
                taken.Add(subnet);
                yield return To(subnet, other.Host, TransitTo(plan, other.Host));
            }
        }
    }

    private IEnumerable<Route> ToNetworks(BridgePlan plan, Dictionary<NodeRecord, string> detours, KernelResult result)
    {
        bool tunnelsIpv6 = netlink.Links.Find(OverlayNames.TunnelTransit) is { } tunnel && TransitLinks.CarriesIpv6(netlink, tunnel);
        foreach (RoutedNetwork network in plan.Networks.Where(network => !network.Parts.IsEmpty))
        {
            string what = $"this host cannot reach containers of network {network.Name}";
            if (network.HasIpv4 && Conflict(network.Subnet) is { } conflict)
            {
                NoRoute(result, $"{network.Subnet}", $"{what} on other hosts: it has the route {conflict}, which overlaps {network.Subnet}. Remove the route, or the network");
                continue;
            }

            foreach (IGrouping<NodeRecord, RoutedPart> parts in network.Parts.GroupBy(part => part.Host))
            {
                string subject = $"{network.Name} {parts.Key.Name}";
                if (detours[parts.Key] is { Length: > 0 } detour)
                {
                    NoRoute(result, subject, $"{what} on {parts.Key.Name}: {detour}. Routes need hosts on one segment. The containers can still reach each other");
                    continue;
                }

                IPAddress? transit = TransitTo(plan, parts.Key);
                if (transit is not null && network.Ipv6 is not null && !tunnelsIpv6)
                {
                    NoRoute(result, subject, $"{what} on {parts.Key.Name} over IPv6: the tunnel carries it only with IPv6 forwarding on, and with room for packets of 1280 bytes. "
                        + "The containers can still reach each other");
                }
                else if (transit is null && network.HasIpv4 && parts.Key.Vtep.AddressFamily != AddressFamily.InterNetwork)
                {
                    NoRoute(result, subject, $"{what} on {parts.Key.Name} over IPv4: the underlay is IPv6 only. Use the containers' IPv6 addresses");
                }

                foreach (Route route in parts.SelectMany(part => To(network, part, transit, tunnelsIpv6)))
                {
                    yield return route;
                }
            }
        }
    }

    private static IEnumerable<Route> To(RoutedNetwork network, RoutedPart part, IPAddress? transit, bool tunnelsIpv6)
    {
        if (network.HasIpv4 && (transit ?? part.Host.Vtep).AddressFamily == AddressFamily.InterNetwork)
        {
            yield return To(part.Block, part.Host, transit) with { Metric = NetworkMetric };
        }

        if (part.Ipv6 is { } ipv6 && (transit is not null ? tunnelsIpv6 : part.Host.Mac is not null || part.Host.Vtep.AddressFamily == AddressFamily.InterNetworkV6))
        {
            yield return new Route(ipv6.ToNetwork())
            {
                Gateway = transit is null ? NextHops.Of(part.Host) : TransitPlan.Ipv6Of(transit),
                OnLink = transit is not null,
                Metric = NetworkMetric,
                IsOurs = true,
            };
        }
    }

    private static Route To(Block subnet, NodeRecord host, IPAddress? transit) =>
        new(subnet.ToNetwork()) { Gateway = transit ?? host.Vtep, OnLink = transit is not null, IsOurs = true };

    /// <summary>Null unless the routes to the host take the tunnel's transit link.</summary>
    private static IPAddress? TransitTo(BridgePlan plan, NodeRecord host) => plan.Transit.FirstOrDefault(peer => peer.Host == host).Address;

    /// <summary>Finds a foreign route that overlaps the subnet; our routes would hijack its traffic.</summary>
    private Route? Conflict(Block subnet)
    {
        Dictionary<int, Link> links = netlink.Links.List().ToDictionary(link => link.Index);
        return netlink.Routes.List().FirstOrDefault(route =>
            route.TakesIpv4Subnet
            && !OverlayNames.IsOurs(route, links)
            && subnet.Overlaps(Block.Of(route.Destination)));
    }

    private void Sync(BridgePlan? plan, ImmutableArray<Route> wanted, KernelResult result) =>
        PlanDiffer.Apply(netlink, result, new()
        {
            Routes = wanted,
            PrunesRoute = route => route is { IsOurs: true, Table: null } && !MayBeUnknown(plan, route),
            OnRouteRefused = (route, refusal) => NoRoute(result, $"{route.Destination}", refusal.Message),
        });

    /// <summary>Whether a route leads, by a member's present path, to something that the view may not have yet.</summary>
    private static bool MayBeUnknown(BridgePlan? plan, Route route) => plan is { KeepsUnknown: true }
        && plan.Hosts.Concat(plan.Transit.Select(peer => peer.Address)).Contains(route.Gateway);

    private static void NoRoute(KernelResult result, string subject, string reason) => result.Failed(KernelObject.Entry, BridgeProblems.NoRoute.Raise(subject, reason));
}
