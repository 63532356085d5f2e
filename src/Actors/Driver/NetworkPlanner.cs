using System.Net.Sockets;
using MeshNet.Protocol.Endpoints;

namespace MeshNet.Actors.Driver;

/// <summary>
/// Builds one network's plans from the replica. It caches the last inputs, so the cost is proportional to the change; a new planner gives the same plan for the same
/// view.
/// </summary>
public sealed class NetworkPlanner
{
    /// <summary>RFC 7348: outer IPv4 header 20, UDP 8, VXLAN 8, inner Ethernet header 14.</summary>
    private const int OverheadIPv4 = 50;

    /// <summary>The same with an outer IPv6 header of 40 bytes.</summary>
    private const int OverheadIPv6 = 70;

    /// <summary>Outer IPv6 header 40, UDP 8, WireGuard's header 16 and tag 16. Over IPv4 it is 20 less; the kernel's own devices leave room for this.</summary>
    public const int TunnelOverhead = 80;

    private readonly RemoteEndpoints _remotes = new();
    private readonly LocalPorts _localPorts = new();

    /// <param name="locals">The endpoints whose veths belong on this host.</param>
    /// <param name="claimed">Those of them that Docker has asked for, whether the replica has them or not.</param>
    /// <param name="survey">Looks up routes to other hosts for direct mode; null if the result is not needed.</param>
    /// <returns>Null until this host has announced its VTEP.</returns>
    public NetworkPlan? Plan(
        MeshView view,
        NetworkView network,
        ImmutableSortedSet<EndpointId> locals,
        ImmutableSortedDictionary<EndpointId, OverlayLink>? claimed = null,
        Func<NodeRecord, ImmutableArray<NodeRecord>, Segment>? survey = null)
    {
        if (!view.Nodes.TryGetValue(view.Self, out NodeRecord? self))
        {
            return null;
        }

        DriverOptions options = network.Record.DriverOptions;
        _remotes.Follow(view, network);
        _localPorts.Follow(network, locals, claimed ?? ImmutableSortedDictionary<EndpointId, OverlayLink>.Empty);
        ImmutableArray<NodeRecord> hosts = _remotes.Hosts;
        return new NetworkPlan(
            network.Id,
            network.Record.Name,
            network.Record.Subnet,
            network.Record.Vni,
            self.Vtep,
            Mtu(view, network, options),
            locals,
            _remotes.Reached,
            // Floating IPs need ARP flooded to every host.
            options.Multicast || options.AllowsSpoofing ? [.. hosts.Select(host => host.Vtep).Distinct().Order(AddressOrder.Instance)] : [],
            _remotes.Withheld)
        {
            Further = network.Record.Further,
            Ipv6 = network.Record.Ipv6,
            HasIpv4 = network.Record.HasIpv4,
            Gateways = options.AllowsSpoofing ? [] : [.. network.Record.Parts.Select(part => part.Gateway)],
            GatewayMac = DerivedMac.Of(network.Id, network.Record.Gateway),
            KeepsUnknownRemotes = !view.IsSynced,
            AllowsSpoofing = options.AllowsSpoofing,
            IsDirect = options.IsDirect,
            IsRouted = options.IsRouted,
            IsEncrypted = network.IsEncrypted,
            Direct = options.IsDirect && survey is not null ? DirectMode.Of(self, hosts, survey) : null,
            Snoops = options.Multicast,
            Groups = options.Multicast ? Groups(view, network, hosts) : ImmutableSortedDictionary<MacAddress, ImmutableArray<IPAddress>>.Empty,
            EndpointPorts = _localPorts.Links,
            AllowEntries = _localPorts.AllowEntries,
        };
    }

    /// <summary>In direct mode, the kernel answers oversized packets that fall back to VXLAN with "packet too big".</summary>
    private static int Mtu(MeshView view, NetworkView network, DriverOptions options)
    {
        int most = options.IsDirect ? UnderlayMtu(view) : network.IsEncrypted ? MtuOver(view) - TunnelOverhead : MtuOver(view);
        return network.Record.Mtu > 0 ? Math.Min(network.Record.Mtu, most) : most;
    }

    /// <summary>The MTU of the WireGuard tunnels of encrypted networks.</summary>
    public static int TunnelMtuOver(MeshView view) => UnderlayMtu(view) - TunnelOverhead;

    private static int UnderlayMtu(MeshView view) => view.Nodes.Values.Min(node => node.UnderlayMtu);

    /// <summary>The smallest underlay MTU applies to all hosts: VXLAN is not fragmented in transit (RFC 7348, 4.3), so a larger MTU would lose packets.</summary>
    public static int MtuOver(MeshView view) =>
        UnderlayMtu(view) - Overhead(view.Nodes[view.Self].Vtep);

    /// <summary>What VXLAN adds to each packet, in bytes.</summary>
    public static int Overhead(IPAddress vtep)
    {
        ArgumentNullException.ThrowIfNull(vtep);
        return vtep.AddressFamily == AddressFamily.InterNetworkV6 ? OverheadIPv6 : OverheadIPv4;
    }

    /// <summary>The VTEPs with listeners, by multicast group.</summary>
    private static ImmutableSortedDictionary<MacAddress, ImmutableArray<IPAddress>> Groups(
        MeshView view, NetworkView network, ImmutableArray<NodeRecord> reached) =>
        network.Listening
            .Where(host => host.Key != view.Self && view.Nodes.ContainsKey(host.Key))
            .SelectMany(host => host.Value, (host, group) => (Group: group, view.Nodes[host.Key].Vtep))
            .Where(pair => reached.Any(host => host.Vtep.Equals(pair.Vtep)))
            .GroupBy(pair => pair.Group, pair => pair.Vtep)
            .ToImmutableSortedDictionary(group => group.Key, group => group.Distinct().Order(AddressOrder.Instance).ToImmutableArray());
}

/// <summary>IP addresses by their bytes, IPv4 first: the same order on every host and in every run.</summary>
internal sealed class AddressOrder : IComparer<IPAddress>
{
    public static readonly AddressOrder Instance = new();

    public int Compare(IPAddress? x, IPAddress? y)
    {
        byte[] left = x?.GetAddressBytes() ?? [];
        byte[] right = y?.GetAddressBytes() ?? [];
        return left.Length != right.Length ? left.Length.CompareTo(right.Length) : left.AsSpan().SequenceCompareTo(right);
    }
}
