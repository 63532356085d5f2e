using MeshNet.Linux.Devices;
using MeshNet.Linux.FastPath;
using MeshNet.Linux.Links;
using MeshNet.Linux.Monitoring;
using MeshNet.Linux.Names;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Neighbours;
using MeshNet.Linux.OverlayRules;
using MeshNet.Protocol.Policy;

namespace MeshNet.Linux.Overlay;

/// <summary>
/// The data path of one overlay on this host: a hidden namespace with a bridge, a VXLAN and one veth per container. Every operation is idempotent and leaves
/// correct state untouched. Operations may come from any thread and are serialized.
/// </summary>
/// <exception cref="NetlinkException">From every operation, when the kernel refuses to make or change a link.</exception>
/// <exception cref="SystemCallException">From every operation, when the namespace cannot be made or opened.</exception>
public sealed class OverlayNetwork : IDisposable
{
    private readonly OverlayHost _host;
    private readonly string _path;
    private readonly Lock _lock = new();

    /// <summary>The MACs of the plan's remote endpoints, to tell whether a removed FDB entry is still wanted.</summary>
    private readonly HashSet<MacAddress> _remoteMacs = [];
    private OverlayNamespace? _hidden;
    private OverlayWatch? _watch;
    private VxlanPorts? _vxlans;
    private int _bridgeIndex;

    internal OverlayNetwork(OverlayHost host, string name)
    {
        OverlayNames.CheckNetwork(name);
        _host = host;
        Name = name;
        _path = Path.Combine(host.NamespaceDirectory, name);
    }

    public string Name { get; }

    /// <summary>The last plan that was applied at least as far as the devices; null until containers can be attached.</summary>
    public OverlayPlan? Plan { get; private set; }

    public bool Exists => Read(_ => true, absent: false);

    /// <summary>The file on which the overlay's namespace is mounted.</summary>
    public string NamespacePath => _path;

    /// <summary>Creates or adopts the namespace, and reconciles every rule, link and entry with the plan. Containers' veths are neither created nor removed.</summary>
    public KernelResult Apply(OverlayPlan plan)
    {
        lock (_lock)
        {
            KernelResult result = new();
            OverlayNamespace hidden = _hidden = OverlayNamespace.Ensure(_hidden, _path, result);
            _watch?.ForgetRemovals();

            // If these fail, running containers keep working, but new ones cannot start.
            result.TryEdit(KernelObject.Rules, SpoofingRules.Table, () => hidden.Spoofing.Ensure(plan));
            result.TryEdit(KernelObject.Rules, PolicyRules.Table, () => hidden.Policy.Ensure(plan));
            result.TryEdit(KernelObject.Rules, MulticastRules.Table, () => hidden.Multicast.Filter(plan));

            (_bridgeIndex, _vxlans, bool hasPorts) = new OverlayDevices(_host, hidden, result).Ensure(plan);
            Plan = plan;
            if (plan is { IsRouted: true, Gateways.IsEmpty: false })
            {
                OverlayGateway.EnsureOnHost(_host, hidden, Name, plan, result);
            }

            _remoteMacs.Clear();
            _remoteMacs.UnionWith(plan.Remotes.Values.Select(remote => remote.Mac));
            _vxlans.Apply(plan, result, (plain, tunnelled) =>
            {
                Announce(hasPorts ? [.. plain.Neighbours, .. tunnelled.Neighbours] : [], result);
                EnsurePaths(plan, result);
            });
            if (plan.Host is { } own)
            {
                result.Try(KernelObject.Link, own.Name, () => EnsureOwnVeth(own, OverlayLinks.HostPrefix, _host.Namespace, _host.Netlink.Links, result));
            }

            foreach (OverlayLink client in plan.Clients)
            {
                result.Try(KernelObject.Link, client.Name, () =>
                    _host.Clients.Use(result, (place, netlink) => EnsureOwnVeth(client, OverlayLinks.ClientPrefix, place, netlink.Links, result)));
            }

            return result;
        }
    }

    /// <summary>Applies the difference from the last plan. Remote endpoints cost only their own entries, except in direct mode.</summary>
    /// <exception cref="InvalidOperationException">Nothing was applied yet.</exception>
    public KernelResult Change(OverlayPlan plan, OverlayChange change)
    {
        lock (_lock)
        {
            KernelResult result = new();
            OverlayNamespace hidden = Created();
            Plan = plan;
            _remoteMacs.ExceptWith(change.Removed.Select(remote => remote.Mac));
            _remoteMacs.UnionWith(change.Added.Select(remote => remote.Mac));
            _vxlans!.Change(plan, change, result, (plain, tunnelled) =>
            {
                Announce([.. plain.Neighbours, .. tunnelled.Neighbours], result);
                hidden.FastPath.Follow(plain);
                if (change.IsPolicyNew)
                {
                    result.TryEdit(KernelObject.Rules, PolicyRules.Table, () => hidden.Policy.Ensure(plan));
                }

                if (change.IsPolicyNew || plan.Direct is not null)
                {
                    EnsurePaths(plan, result);
                }
            });
            return result;
        }
    }

    /// <summary>Calls back, from any thread, when the overlay may need a resync. Call it after each <see cref="Apply"/>, which restarts a broken watch.</summary>
    public void Watch(Action changed)
    {
        lock (_lock)
        {
            if (_watch is not { IsBroken: false })
            {
                _watch?.Dispose();
                _watch = new(Created().Namespace, NeedsResync, changed);
            }
        }
    }

    /// <summary>
    /// The containers' veths, sorted by name. A peer that is still waiting for Docker has the port's name in the host's namespace; once it is moved into a
    /// container, it is renamed.
    /// </summary>
    public ImmutableArray<OverlayPort> Ports() => Read<ImmutableArray<OverlayPort>>(absent: [], read: hidden =>
    {
        IReadOnlyList<Link> links = hidden.Netlink.Links.List();
        int? hostId = hidden.Netlink.Namespaces.Find(_host.Namespace);
        return
        [
            .. links.Where(OverlayNames.IsPort).OrderBy(link => link.Name, StringComparer.Ordinal).Select(port => new OverlayPort(
                port.Name, IsWaiting: port.PeerNamespaceId == hostId && _host.Netlink.Links.Find(port.Name) is { Kind: "veth" }, RouteLimit.EffectiveMtu(port))),
        ];
    });

    /// <summary>Reads and resets the counters of denied packets and of watched containers' connections.</summary>
    /// <exception cref="IOException">nftables cannot be queried.</exception>
    public ImmutableArray<InboundCount> TakeCounts()
    {
        using NetworkNamespace? hidden = NamespaceFile.TryOpen(_path);
        return hidden is null ? [] : PolicyTable.TakeCounts(hidden);
    }

    /// <summary>The ports on which the anti-spoofing filter has dropped a frame within the last minute.</summary>
    /// <exception cref="IOException">nftables cannot be queried.</exception>
    public ImmutableSortedDictionary<string, TimeSpan> SpoofingPorts() =>
        Read(hidden => hidden.Spoofing.Spoofers(), absent: ImmutableSortedDictionary<string, TimeSpan>.Empty);

    /// <summary>The MACs of the multicast groups that containers of this host listen to; none where the network has no multicast.</summary>
    /// <exception cref="NetlinkException">The kernel refused.</exception>
    public ImmutableSortedSet<MacAddress> Groups() => Read(hidden => Plan is { Snoops: true } ? hidden.Netlink.Groups.List(_bridgeIndex) : [], absent: []);

    /// <summary>Why the fast path is off although the plan enables it, as of the last reconcile; null if there is no error.</summary>
    public string? FastPathError => _hidden?.FastPath.Error;

    /// <summary>Frames dropped for a spoofed source address, as of the last reconcile.</summary>
    public long SpoofedFrames => _hidden?.Spoofing.Spoofed ?? 0;

    /// <summary>What the kernel's tables hold; null when the overlay is not on this host.</summary>
    public OverlayTables? ReadTables() => Read(hidden => VxlanPorts.Read(hidden.Netlink), absent: null);

    /// <summary>Whether the anti-spoofing rules pass a local container's packets; false when the overlay is not on this host.</summary>
    /// <exception cref="IOException">nftables cannot be queried.</exception>
    public bool PassesSpoofingFilter(OverlayPlan plan, OverlayLink link) => Read(hidden => hidden.Spoofing.Passes(plan, link), absent: false);

    /// <summary>Which of a local container's packets to a MAC take the eBPF fast path.</summary>
    public FastPackets TakesFastPath(OverlayPlan plan, OverlayLink link, MacAddress to) => Read(hidden => hidden.FastPath.Takes(plan, link, to), FastPackets.None);

    /// <summary>Whether flows to a MAC also bypass the VXLAN device.</summary>
    public bool UsesFlowCache(uint vni, MacAddress to) => new FlowCache(_host, Name).IsUsedFor(vni, to);

    /// <summary>Makes an endpoint's veth, if missing; the other end waits in the host's namespace for Docker to move it.</summary>
    public void CreateHostLink(OverlayLink endpoint)
    {
        lock (_lock)
        {
            if (Created().Netlink.Links.Find(endpoint.Name) is null)
            {
                CreateVeth(endpoint, endpoint.Name, _host.Namespace);
            }
        }
    }

    /// <summary>Makes an endpoint's veth with its other end, up and addressed, in a container; a wrong pair is replaced.</summary>
    /// <param name="endpoint">The endpoint.</param>
    /// <param name="container">The container's namespace.</param>
    /// <param name="name">The name of the container's end, usually eth0.</param>
    /// <param name="hasIpv6">False for a container that has IPv6 turned off.</param>
    public void CreateContainerLink(OverlayLink endpoint, NetworkNamespace container, string name, bool hasIpv6 = true)
    {
        using RoutingNetlink inside = RoutingNetlink.Open(container);
        lock (_lock)
        {
            LinkOperations links = Created().Netlink.Links;
            Link? own = links.Find(endpoint.Name);
            Link? far = inside.Links.Find(name);
            bool isPair = own is not null && far is not null && own.PeerIndex == far.Index && far.PeerIndex == own.Index;
            if (own is not null && !isPair)
            {
                links.Delete(own.Index);
            }

            if (!isPair)
            {
                CreateVeth(endpoint, name, container);
            }
        }

        ContainerEnd.Configure(Plan!, endpoint, inside, name, hasIpv6);
    }

    /// <summary>
    /// Adapts a container to the overlay's current MTU. Its link's MTU is only raised, so that packets in flight are not dropped; a lower MTU is set on the
    /// container's routes and recorded on our end of the link. A route MTU set lower inside the container is kept.
    /// </summary>
    /// <param name="endpoint">The endpoint.</param>
    /// <param name="container">The container's namespace.</param>
    /// <exception cref="IOException">The container has no such link.</exception>
    public void FitContainerLink(OverlayLink endpoint, NetworkNamespace container)
    {
        using RoutingNetlink inside = RoutingNetlink.Open(container);
        lock (_lock)
        {
            LinkOperations links = Created().Netlink.Links;
            Link own = links.Get(endpoint.Name);
            Link far = inside.Links.List().FirstOrDefault(link => link.Index == own.PeerIndex && link.Mac == endpoint.Mac)
                ?? throw new IOException($"{container.Description} has no link with the MAC {endpoint.Mac} of {endpoint.Name}");
            RouteLimit.Fit(Plan!.Mtu, links, own, inside, far);
        }
    }

    /// <summary>False also when the overlay is not on this host.</summary>
    public bool HasLink(string name) => Read(hidden => hidden.Netlink.Links.Find(name) is not null, absent: false);

    /// <summary>Whether a link of ours in the overlay's namespace is down, or not on its bridge.</summary>
    public bool HasDrifted(int linkIndex)
    {
        lock (_lock)
        {
            return _hidden?.Netlink.Links.Find(linkIndex) is { } link
                && OverlayNames.IsOurs(link, OverlayNames.LinkPrefix)
                && !OverlayNames.IsNatEnd(link)
                && (link.Name == OverlayNames.FlowCachePort
                    ? !link.HasCarrier
                    : !link.IsUp || (link.Name != OverlayNames.Bridge && link.MasterIndex != _bridgeIndex) || link is { Name: OverlayNames.TunnelVxlan, IsIsolated: false });
        }
    }

    /// <summary>Removes an endpoint's veth. One that disappeared with its container still has entries in the rules, which are removed too.</summary>
    /// <returns>Whether the veth was there.</returns>
    public bool DeleteLink(string name) => Read(absent: false, read: hidden =>
    {
        Link? port = hidden.Netlink.Links.Find(name);
        if (port is not null)
        {
            _watch?.ExpectRemoval(name);
            hidden.FastPath.Remove(port);
            hidden.Netlink.Links.Delete(port.Index);
        }

        hidden.Spoofing.Remove(name);
        hidden.Policy.Remove(name);
        return port is not null;
    });

    /// <summary>Removes the overlay from this host, with the links of whatever containers it still has.</summary>
    public void Delete()
    {
        lock (_lock)
        {
            _hidden ??= OverlayNamespace.TryOpen(_path);
            if (_hidden is not null)
            {
                new DirectPath(_host, _hidden, Name).Delete();
                // The kernel destroys a namespace asynchronously, but the VNI must be free for the next overlay at once.
                LinkOperations links = _hidden.Netlink.Links;
                IEnumerable<Link> ours = links.List().Where(link => OverlayNames.IsOurs(link, OverlayNames.LinkPrefix));
                links.DeleteAll(ours.Select(link => link.Index));
            }
            Close();
            NamespaceFile.Delete(_path);
            FlowCache.Release(_host);
        }
    }

    /// <summary>Closes the handles and leaves the overlay running.</summary>
    public void Dispose()
    {
        lock (_lock)
        {
            Close();
        }
    }

    /// <summary>Runs an operation that needs no plan, so it also works on what a previous daemon left.</summary>
    private T Read<T>(Func<OverlayNamespace, T> read, T absent)
    {
        lock (_lock)
        {
            return (_hidden ??= OverlayNamespace.TryOpen(_path)) is { } hidden ? read(hidden) : absent;
        }
    }

    /// <summary>Also true for changes that other hosts must learn of, such as multicast groups; the resync determines what changed.</summary>
    private bool NeedsResync(NetworkEvent happened)
    {
        lock (_lock)
        {
            return Plan is { } plan && happened switch
            {
                NetworkEvent.LinkDeleted gone => !OverlayNames.IsNatEnd(gone.Link),
                NetworkEvent.EventsLost or NetworkEvent.GroupsChanged => true,

                // Check the link's current state: the event may describe an intermediate one.
                NetworkEvent.LinkChanged change => HasDrifted(change.Link.Index),
                NetworkEvent.NeighbourRemoved removed => Ipv6Subnet.HolderOf(removed.Address, plan.Subnets, plan.Ipv6) is { } holder && plan.Remotes.ContainsKey(holder),
                NetworkEvent.FdbEntryRemoved removed => removed.Mac == MacAddress.Zero || plan.Groups.ContainsKey(removed.Mac) || _remoteMacs.Contains(removed.Mac),
                _ => false,
            };
        }
    }

    /// <summary>Announces new and changed neighbours to the local containers, which may have cached another MAC.</summary>
    private void Announce(ImmutableArray<NeighbourEdit> edits, KernelResult result)
    {
        if (!edits.IsEmpty)
        {
            result.Try(KernelObject.Entry, OverlayNames.Bridge, () => Announce(edits.Select(edit => KeyValuePair.Create(edit.Address, edit.Mac))));
        }
    }

    private void Announce(IEnumerable<KeyValuePair<IPAddress, MacAddress>> neighbours) =>
        _hidden!.Announcer.Announce(_hidden.Netlink.Links.Get(OverlayNames.Bridge).Index, neighbours);

    /// <summary>Reconciles what bypasses VXLAN or the bridge: the direct path, then the eBPF fast path.</summary>
    private void EnsurePaths(OverlayPlan plan, KernelResult result)
    {
        DirectPath? direct = plan.Direct is null ? null : new(_host, _hidden!, Name);
        direct?.Ensure(plan, _vxlans!, result);
        result.Add(_hidden!.FastPath.Ensure(_hidden.Policy.AsEnforced(plan), direct?.Fast, new FlowCache(_host, Name)));
    }

    private OverlayNamespace Created() => _hidden is not null && Plan is not null
        ? _hidden
        : throw new InvalidOperationException($"Overlay {Name} has not been created: call Apply first.");

    /// <summary>The veth of the host or of a client. Its far end is created down, and stays so until the firewall rules of that namespace are in place.</summary>
    private void EnsureOwnVeth(OverlayLink endpoint, string prefix, NetworkNamespace place, LinkOperations outside, KernelResult result)
    {
        string name = OverlayLinks.NameOf(endpoint.Endpoint, prefix);
        (LinkOperations inside, int mtu) = (_hidden!.Netlink.Links, Plan!.Mtu);
        (Link? port, Link? end) = (inside.Find(endpoint.Name), outside.Find(name));
        if (port is null || end is null || port.PeerIndex != end.Index || end.Mac != endpoint.Mac)
        {
            inside.DeleteAll(port is null ? [] : [port.Index]);
            outside.DeleteAll(outside.Find(name) is { } stale ? [stale.Index] : []);
            CreateVeth(endpoint, name, place);
            result.Edited($"created {name}");
        }
        else if (port.Mtu != mtu || end.Mtu != mtu)
        {
            inside.Set(port.Index, new LinkChange { Mtu = mtu });
            outside.Set(end.Index, new LinkChange { Mtu = mtu });
            result.Edited(string.Create(CultureInfo.InvariantCulture, $"set the MTU of {name} to {mtu}"));
        }
    }

    private void CreateVeth(OverlayLink endpoint, string peerName, NetworkNamespace peerNamespace)
    {
        LinkOperations links = Created().Netlink.Links;
        int mtu = Plan!.Mtu;
        _watch?.ForgetRemoval(endpoint.Name);
        if (!Plan.AllowsSpoofing)
        {
            _hidden!.Spoofing.Add(Plan, endpoint);
        }

        _hidden!.Policy.Add(Plan, endpoint);
        links.CreateVeth(new NewVeth
        {
            Name = endpoint.Name,
            Mtu = mtu,
            Up = true,
            MasterIndex = links.Get(OverlayNames.Bridge).Index,
            Group = OverlayNames.LinkGroup,
            Peer = new VethPeer
            {
                Name = peerName,
                Mtu = mtu,
                Mac = endpoint.Mac,
                Group = OverlayNames.LinkGroup,
                Namespace = peerNamespace,
            },
        });
        if (_hidden.Netlink.Fdb.Pin([new(links.Get(endpoint.Name).Index, endpoint.Mac)]) is [var failure, ..])
        {
            throw failure.Error;
        }

        Announce(Plan.AddressesOf(endpoint.Address).Select(own => KeyValuePair.Create(own.Address, endpoint.Mac)));
        _hidden.FastPath.Add(Plan, endpoint);
    }

    private void Close()
    {
        _watch?.Dispose();
        _hidden?.Dispose();
        (_watch, _hidden, Plan) = (null, null, null);
    }
}
