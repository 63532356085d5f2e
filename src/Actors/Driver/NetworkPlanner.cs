using MeshNet.Protocol.Endpoints;

namespace MeshNet.Actors.Driver;

/// <summary>
/// Builds one network's plans from the replica. It caches the last inputs, so the cost is proportional to the change; a new planner gives the same plan for the same
/// view.
/// </summary>
public sealed class NetworkPlanner
{
    private readonly RemoteEndpoints _remotes = new();
    private readonly LocalPorts _localPorts = new();

    /// <param name="locals">The endpoints whose veths belong on this host.</param>
    /// <param name="claimed">Those of them that Docker has asked for, whether the replica has them or not.</param>
    /// <param name="readSegment">Looks up routes to other hosts for direct mode; null if the result is not needed.</param>
    /// <returns>Null until this host has announced its VTEP.</returns>
    public OverlayPlan? Plan(
        MeshView view,
        NetworkView network,
        ImmutableSortedSet<EndpointId> locals,
        ImmutableSortedDictionary<EndpointId, OverlayLink>? claimed = null,
        Func<NodeRecord, ImmutableArray<NodeRecord>, Segment>? readSegment = null)
    {
        if (!view.Nodes.TryGetValue(view.Self, out NodeRecord? self))
        {
            return null;
        }

        DriverOptions options = network.Record.DriverOptions;
        _remotes.Follow(view, network);
        _localPorts.Follow(network, locals, claimed ?? ImmutableSortedDictionary<EndpointId, OverlayLink>.Empty);
        ImmutableArray<ReachedHost> hosts = _remotes.Hosts;
        ILookup<bool, NodeRecord> byTunnel = hosts.ToLookup(host => host.IsTunnelled, host => host.Record);
        return new(network.Id, network.Record.Name, network.Record.Ipv4Subnets, network.Record.Vni, self.Vtep, Mtu(view, network))
        {
            Locals = _localPorts.Links,
            Host = _localPorts.Host,
            Clients = _localPorts.Clients,
            Remotes = _remotes.Reached,
            Withheld = _remotes.Withheld,
            TunnelSource = _remotes.TunnelSource,
            OtherSource = _remotes.OtherSource,

            // Floating IPs need ARP flooded to every host.
            FloodVteps = options.Multicast || options.AllowsSpoofing ? [.. hosts.Select(host => host.Record.Vtep).Distinct().Order(AddressOrder.Instance)] : [],
            Ipv6 = network.Record.Ipv6,
            HasIpv4 = network.Record.HasIpv4,
            Gateways = options.AllowsSpoofing ? [] : [.. network.Record.Parts.Select(part => part.Gateway)],
            GatewayMac = DerivedMac.Of(network.Id, network.Record.Gateway),
            KeepsUnknown = view.KeepsUnknown,
            AllowsSpoofing = options.AllowsSpoofing,
            IsDirect = options.IsDirect,
            HasNatGateway = network.Record.HasNatGateway,
            IsRouted = options.IsRouted,
            IsEncrypted = network.IsEncrypted,
            Direct = options.IsDirect && readSegment is not null ? DirectMode.Of(self, byTunnel[false], byTunnel[true], readSegment) : null,
            Snoops = options.Multicast,
            Groups = options.Multicast ? Groups(network, hosts) : ImmutableSortedDictionary<MacAddress, ImmutableArray<IPAddress>>.Empty,
        };
    }

    /// <summary>
    /// Direct mode bypasses the routes that limit narrow paths, so it takes the smallest MTU. The kernel answers oversized packets that fall back to VXLAN with
    /// "packet too big".
    /// </summary>
    public static int Mtu(MeshView view, NetworkView network)
    {
        int most = network.Record.DriverOptions.IsDirect ? new MeshMtus(view).Smallest
            : network.IsEncrypted ? MtuOver(view) - OverlayPlan.TunnelOverhead : MtuOver(view);
        return network.Record.Mtu > 0 ? Math.Min(network.Record.Mtu, most) : most;
    }

    /// <summary>The containers' MTU on a network without options.</summary>
    public static int MtuOver(MeshView view) => new MeshMtus(view).Common - OverlayPlan.Overhead(view.Nodes[view.Self].Vtep);

    /// <summary>The VTEPs with listeners, by multicast group.</summary>
    private static ImmutableSortedDictionary<MacAddress, ImmutableArray<IPAddress>> Groups(NetworkView network, ImmutableArray<ReachedHost> reached) =>
        reached.SelectMany(host => network.Listening.GetValueOrDefault(host.Id, []), (host, group) => (Group: group, host.Record.Vtep))
            .GroupBy(pair => pair.Group, pair => pair.Vtep)
            .ToImmutableSortedDictionary(group => group.Key, group => group.Distinct().Order(AddressOrder.Instance).ToImmutableArray());
}

/// <summary>IP addresses by their bytes, IPv4 first: the same order on every host and in every run.</summary>
internal sealed class AddressOrder : IComparer<IPAddress>
{
    public static readonly AddressOrder Instance = new();

    public int Compare(IPAddress? x, IPAddress? y)
    {
        ReadOnlySpan<byte> left = BytesOf(x, stackalloc byte[16]);
        ReadOnlySpan<byte> right = BytesOf(y, stackalloc byte[16]);
        return left.Length != right.Length ? left.Length.CompareTo(right.Length) : left.SequenceCompareTo(right);
    }

    private static Span<byte> BytesOf(IPAddress? address, Span<byte> room) => address is not null && address.TryWriteBytes(room, out int length) ? room[..length] : [];
}

/// <summary>
/// Decides which remote endpoints are programmed into the kernel, and why the others are not. Each is evaluated independently, so a view costs only its changes.
/// </summary>
internal sealed class RemoteEndpoints
{
    private readonly SortedDictionary<NodeId, int> _reachedOn = [];
    private readonly SortedDictionary<NodeId, VxlanRoute> _pathTo = [];
    private MeshView? _view;
    private HostPaths? _paths;
    private NetworkView? _network;

    /// <summary>By address, with no MAC twice.</summary>
    public SharedDictionary<uint, RemoteEndpoint> Reached { get; private set; } = RemoteEndpoint.None;

    /// <summary>Endpoints that are not programmed, with the reason.</summary>
    public ImmutableSortedDictionary<EndpointId, string> Withheld { get; private set; } = ImmutableSortedDictionary<EndpointId, string>.Empty;

    /// <summary>The hosts of the programmed endpoints, sorted by id.</summary>
    public ImmutableArray<ReachedHost> Hosts =>
        [.. _reachedOn.Keys.Select(host => new ReachedHost(host, _view!.Nodes[host] with { Vtep = VtepOf(_pathTo[host]) }, _pathTo[host] is VxlanRoute.Tunnelled))];

    /// <summary>Null unless some pair of hosts is tunnelled and this host has WireGuard.</summary>
    public IPAddress? TunnelSource { get; private set; }

    /// <inheritdoc cref="HostPaths.OtherSource"/>
    public IPAddress? OtherSource { get; private set; }

    public void Follow(MeshView view, NetworkView network)
    {
        if (_view is null || !HostPaths.AreSame(_view, view) || !ReferenceEquals(_network?.Record, network.Record))
        {
            // An input shared by all endpoints has changed, so start over.
            _reachedOn.Clear();
            Reached = RemoteEndpoint.None;
            Withheld = Withheld.Clear();
            _network = null;
            _pathTo.Clear();
            _paths = new(view);
            bool hasWireGuard = view.Tunnels.GetValueOrDefault(view.Self) is not { Error.Length: > 0 };
            (TunnelSource, OtherSource) = (_paths.NeedsTunnel && hasWireGuard ? _paths.AddressesOf(view.Self).Source : null, _paths.OtherSource);
        }

        IReadOnlyList<ItemChange<EndpointId, EndpointView>> changes = NetworkView.EndpointChanges(_network, network);
        (_view, _network) = (view, network);
        // Removals first: an address may have been reused.
        foreach (EndpointView former in changes.Select(change => change.Old).OfType<EndpointView>())
        {
            Forget(former);
        }

        foreach (EndpointView endpoint in changes.Select(change => change.New).OfType<EndpointView>())
        {
            Add(view, network, endpoint);
        }
    }

    private void Forget(EndpointView former)
    {
        Withheld = Withheld.Remove(former.Id);
        if (Reached.GetValueOrDefault(former.Address) is { } remote && remote.Endpoint == former.Id)
        {
            Reached = Reached.Remove(former.Address);
            if (--_reachedOn[former.Owner] == 0)
            {
                _reachedOn.Remove(former.Owner);
            }
        }
    }

    private void Add(MeshView view, NetworkView network, EndpointView endpoint)
    {
        bool isOwn = endpoint.Owner == view.Self;
        VxlanRoute? path = isOwn ? null : PathTo(view, network, endpoint.Owner);
        if ((Conflict(network, endpoint) ?? (path is null ? null : (path as VxlanRoute.None)?.Reason ?? Error(network, endpoint))) is { } error)
        {
            Withheld = Withheld.SetItem(endpoint.Id, error);
        }
        else if (path is not null)
        {
            Reached = Reached.Put(new(endpoint.Address, endpoint.Id, endpoint.Mac, VtepOf(path)));
            _reachedOn[endpoint.Owner] = _reachedOn.GetValueOrDefault(endpoint.Owner) + 1;
        }
    }

    private static IPAddress VtepOf(VxlanRoute path) => path is VxlanRoute.Plain plain ? plain.Vtep : ((VxlanRoute.Tunnelled)path).Vtep;

    private VxlanRoute PathTo(MeshView view, NetworkView network, NodeId host)
    {
        if (!view.Nodes.TryGetValue(host, out NodeRecord? owner))
        {
            string id = host.ToShortString();
            return new VxlanRoute.None(view.RejoinedFrom(host) is { Name: var name }
                ? $"it belongs to the former id of {name}: run 'meshnet rejoin' on that host"
                : $"its host {id} has not announced its address yet, or another host has taken it: "
                    + $"if {id} was reset or is gone for good, run 'meshnet node rm {id} --assert-off'");
        }

        IPAddress own = view.Nodes[view.Self].Vtep;
        VxlanRoute path = _pathTo.GetValueOrDefault(host) ?? _paths!.To(host, network.IsEncrypted) switch
        {
            VxlanRoute.Plain { Vtep: var vtep } when vtep.AddressFamily != own.AddressFamily =>
                new VxlanRoute.None($"its host {owner.Name} has the VXLAN address {vtep}, and this one has {own}: all hosts need IPv4, or all IPv6"),
            VxlanRoute.Plain { Vtep: var vtep } when vtep.Equals(own) && owner.Name == view.Nodes[view.Self].Name =>
                new VxlanRoute.None($"its host {host.ToShortString()} has this host's name and address: if this host "
                    + "was reset, remove that former identity; otherwise set 'advertise' to another address"),
            VxlanRoute.Plain { Vtep: var vtep } when vtep.Equals(own) =>
                new VxlanRoute.None($"its host {owner.Name} has the same VXLAN address as this one, {own}: set 'advertise' to a different address on each"),
            VxlanRoute.Tunnelled when TunnelSource is null => new VxlanRoute.None($"the tunnel to its host {owner.Name} is not set up yet"),
            var other => other,
        };
        _pathTo[host] = path;
        return path;
    }

    private static string? Conflict(NetworkView network, EndpointView endpoint)
    {
        if (endpoint.Rival is not { } rival)
        {
            return null;
        }

        string what = rival.HasAddress ? $"address {network.Record.TextOf(endpoint.Address)}" : $"MAC {endpoint.Mac}";
        return $"its {what} belongs to endpoint {rival.Title}: restart this container to give it another";
    }

    private static string? Error(NetworkView network, EndpointView endpoint) => network.Record.Ipv4Subnets.Holding(endpoint.Address) is not null
        ? null
        : $"its address {network.Record.TextOf(endpoint.Address)} is outside {network.Record.Subnets}, the subnet of the network";
}

/// <summary>A host with programmed endpoints.</summary>
/// <param name="Record">With the VTEP of the path to it.</param>
internal sealed record ReachedHost(NodeId Id, NodeRecord Record, bool IsTunnelled);
