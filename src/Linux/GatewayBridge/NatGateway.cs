using MeshNet.Linux.Conntrack;
using MeshNet.Linux.Containers;
using MeshNet.Linux.Devices;
using MeshNet.Linux.FastPath;
using MeshNet.Linux.Firewall;
using MeshNet.Linux.Links;
using MeshNet.Linux.Names;
using MeshNet.Linux.Neighbours;
using MeshNet.Linux.Nftables;
using MeshNet.Linux.Plans;
using MeshNet.Linux.Routes;

namespace MeshNet.Linux.GatewayBridge;

/// <summary>
/// Connects the containers of single-interface networks to the gateway bridge. Each has its own veth from its overlay's
/// namespace, so the host treats it like any other container (docs/internals/design/egress.md).
/// </summary>
/// <exception cref="IOException">From every operation, when the kernel refuses.</exception>
public sealed class NatGateway(GatewayHost host, GatewayPlan plan)
{
    // The priorities of the routing rules.
    private const uint BySource = 1000;
    private const uint Unmarked = 1001;
    private const uint ByMark = 1002;

    private const uint MainTable = 254;

    /// <summary>Makes or repairs one lease's veth, with its addresses and routes.</summary>
    /// <param name="port">The host's end of the veth, if there is one.</param>
    public void EnsureLink(GatewayLease lease, NatEndpoint nat, int bridge, Link? port, KernelResult result)
    {
        using MountedNamespace? overlay = MountedNamespace.TryOpen(host.OverlayPath(nat.Network));
        if (overlay is null)
        {
            // The network's last container has left, and its lease is about to end.
            return;
        }

        string name = GatewayLinks.NatEndOf(lease.Endpoint);
        Link end = new GatewayDevices(host).EnsureVeth(lease, bridge, port, overlay.Netlink, () => name, result);
        if (port is null)
        {
            new NatFastPath(overlay).AttachToNew(end);
        }

        (IPAddress Own, IPAddress Gateway)[] outside = [.. nat.Addresses.Select(one => plan.OutsideOf(lease, one))];
        PlannedLink link = new(name)
        {
            Addresses = [.. outside.Select(one => PlannedLink.Alone(one.Own))],
            Routes = [.. outside.SelectMany(one => RoutesOf(lease, one.Gateway))],
        };
        ImmutableArray<(string, string)> ipv6 =
            plan.HasIpv6(lease) ? InterfaceIpv6.On(name) : [InterfaceIpv6.Off(name)];
        PlanDiffer.Apply(overlay.Netlink, result, new() { Links = [link], Sysctls = ipv6 });
        MacAddress bridgeMac = GatewayDevices.MacOf(plan.Gateway);
        EnsureNeighbours(overlay, name, outside.Select(one => (one.Gateway, bridgeMac)), result);
        if (lease.Kind is LabelLease { Role: LeaseRole.DefaultRoute } kind && nat.Ipv4Address is { } inside)
        {
            RouteInContainer(lease.Endpoint, kind, inside.Gateway, result);
        }
    }

    /// <summary>Makes a network's translations, routing rules and neighbours those of its leases.</summary>
    public void EnsureNetwork(NetworkId network, KernelResult result)
    {
        using MountedNamespace? overlay = MountedNamespace.TryOpen(host.OverlayPath(network));
        if (overlay?.Netlink.Links.Find(OverlayNames.Bridge) is not { } bridge)
        {
            return;
        }

        (GatewayLease Lease, MacAddress Mac, IPAddress Inside)[] all =
        [
            .. from one in plan.Translated
               where one.Nat.Network == network
               from address in one.Nat.Addresses
               select (one.Lease, one.Nat.Mac, address.Own.Address),
        ];
        PolicyRule[] rules = [.. all.SelectMany(one => RulesOf(one.Lease, one.Inside)).Distinct()];
        IPAddress[] ended =
            [.. ListRules(overlay).Except(rules).Select(rule => rule.Source?.BaseAddress).OfType<IPAddress>()];
        PlanDiffer.Apply(overlay.Netlink, result, new() { Rules = [.. rules], PrunesRule = IsOfLease });
        NftablesTable table = new(NatRules.Table, [], NatRules.Body, overlay.Namespace);
        result.Edited(table.Ensure(NatRules.Elements(plan, network)));
        EnsureNeighbours(overlay, OverlayNames.Bridge, all.Select(one => (one.Inside, one.Mac)), result);
        ForgetFlows(overlay, ended);
        new NatFastPath(overlay).Ensure([.. FindFastSides(overlay, bridge, network)]);
    }

    /// <summary>The fast path keeps packets out of only one subnet, so a network with more has none.</summary>
    private IEnumerable<(NatSide, NatSide, IPNetwork)> FindFastSides(
        MountedNamespace overlay, Link bridge, NetworkId network)
    {
        int subnets = overlay.Netlink.Addresses.ListOf(bridge.Index)
            .Count(own => own.Address.AddressFamily == AddressFamily.InterNetwork);
        if (subnets != 1 || bridge.Mac is not { } gatewayMac)
        {
            return [];
        }

        Dictionary<string, Link> links = overlay.Netlink.Links.List().ToDictionary(link => link.Name);
        MacAddress hostMac = GatewayDevices.MacOf(plan.Gateway);
        return from one in plan.Translated
               where one.Nat.Network == network
               let inside = one.Nat.Ipv4Address
               let port = links.GetValueOrDefault(OverlayLinks.NameOf(one.Lease.Endpoint))
               let end = links.GetValueOrDefault(GatewayLinks.NatEndOf(one.Lease.Endpoint))
               where inside is not null && port is not null && end is not null
               let outside = plan.OutsideOf(one.Lease, inside)
               select (
                   new NatSide(port, inside.Own.Address, one.Nat.Mac, inside.Gateway, gatewayMac),
                   new NatSide(end, outside.Own, GatewayDevices.MacOf(one.Lease.Address), outside.Gateway, hostMac),
                   inside.Own.Subnet);
    }

    private void RouteInContainer(EndpointId endpoint, LabelLease lease, IPAddress gateway, KernelResult result) =>
        new GivenGateways(host.Netlink.Links, endpoint, lease).Once(gateway, () =>
        {
            using ContainerSide container = ContainerSide.Open(lease.ProcessId);
            Route route =
                new(new(IPAddress.Any, 0)) { Gateway = gateway, Metric = ContainerSide.RouteMetric };
            PlanDiffer.Apply(container.Netlink, result, new() { Routes = [route] });
            return true;
        });

    private static bool IsOfLease(PolicyRule rule) => rule.Priority is BySource or Unmarked or ByMark;

    private static IEnumerable<PolicyRule> ListRules(MountedNamespace overlay) =>
        new[] { AddressFamily.InterNetwork, AddressFamily.InterNetworkV6 }
            .SelectMany(overlay.Netlink.Rules.List)
            .Where(IsOfLease);

    /// <summary>Only the namespace's own packets have a mark. The rest skip the rules for marks.</summary>
    private static PolicyRule[] RulesOf(GatewayLease lease, IPAddress inside) =>
    [
        new(inside.AddressFamily, BySource, lease.Address) { Source = PlannedLink.Alone(inside).Subnet },
        new(inside.AddressFamily, Unmarked, MainTable) { Mark = 0 },
        new(inside.AddressFamily, ByMark, lease.Address) { Mark = lease.Address },
    ];

    /// <summary>
    /// The namespace's own packets need a route in the main table before <see cref="NatRules"/> can choose their link.
    /// </summary>
    private static Route[] RoutesOf(GatewayLease lease, IPAddress gateway)
    {
        Route route = new(new(OverlayPlan.AnyAddressLike(gateway), 0)) { Gateway = gateway, OnLink = true };
        return [route with { Table = lease.Address }, route with { Metric = lease.Address }];
    }

    /// <summary>The gateway's ARP requests would reach other hosts, where its MAC is another gateway's.</summary>
    private static void EnsureNeighbours(
        MountedNamespace overlay, string name, IEnumerable<(IPAddress Ip, MacAddress Mac)> all, KernelResult result)
    {
        int link = overlay.Netlink.Links.Get(name).Index;
        NeighbourEntry[] wanted = [.. all.Select(one => new NeighbourEntry(one.Ip, one.Mac, IsPermanent: true))];
        OverlayEdits edits = OverlayEdits.ForNeighbours(overlay.Netlink.Neighbours.List(link), wanted);
        edits.Add(overlay.Netlink, link, result);
        edits.Remove(overlay.Netlink, link, result);
    }

    /// <summary>The next container with one of these addresses may have another lease.</summary>
    private static void ForgetFlows(MountedNamespace overlay, IPAddress[] ended)
    {
        if (ended.Length > 0)
        {
            using ConntrackOperations connections = ConntrackOperations.Open(overlay.Namespace);
            connections.DeleteOf(ended.ToHashSet());
        }
    }
}
