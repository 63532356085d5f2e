using MeshNet.Linux.Direct;
using MeshNet.Linux.FastPath;
using MeshNet.Linux.Firewall;
using MeshNet.Linux.Links;
using MeshNet.Linux.Namespaces;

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
    private OverlayNamespace? _hidden;
    private OverlayPlan? _plan;
    private int _vxlanIndex;
    private int _bridgeIndex;

    internal OverlayNetwork(OverlayHost host, string name)
    {
        OverlayNames.CheckNetwork(name);
        _host = host;
        Name = name;
        _path = Path.Combine(host.NamespaceDirectory, name);
    }

    public string Name { get; }

    /// <summary>Containers can be attached: a plan has been carried out, at least as far as the devices.</summary>
    public bool IsCreated => _hidden is not null && _plan is not null;

    /// <summary>The file on which the overlay's namespace is mounted.</summary>
    public string NamespacePath => _path;

    /// <summary>Creates or adopts the namespace, bridge and VXLAN, and repairs drift. Neighbour and FDB tables are left alone.</summary>
    public OverlayOutcome EnsureCreated(OverlayPlan plan)
    {
        lock (_lock)
        {
            OverlayOutcome report = Ensure(plan, out OverlayDevices? links);
            return report.Then(links.Report);
        }
    }

    /// <summary>Reconciles every link and entry with the plan, in batches. A failed edit does not stop the others.</summary>
    public OverlayOutcome Apply(OverlayPlan plan)
    {
        lock (_lock)
        {
            OverlayOutcome report = Ensure(plan, out OverlayDevices? links);
            if (!plan.KeepUnknownLinks)
            {
                links.RemoveUnknown(plan);
            }

            OverlayEdits edits = OverlayDiff.Full(ReadTables(_hidden!), plan);
            // Without a local veth, no container needs announcements.
            return report.Then(links.Report)
                .Then(OverlayPeers.Carry(_hidden!, edits, _vxlanIndex, shouldAnnounce: !plan.Veths.IsEmpty))
                .Then(Direct(plan))
                .Then(EnsureFastPath(plan));
        }
    }

    /// <summary>Selects the direct path or VXLAN for each host as planned, and touches nothing else of the overlay.</summary>
    public OverlayOutcome ApplyDirect(OverlayPlan plan)
    {
        lock (_lock)
        {
            _ = Created();
            return Direct(plan).Then(EnsureFastPath(plan));
        }
    }

    /// <summary>Programs endpoints of other hosts that changed since <see cref="Apply"/>, at the cost of the change alone.</summary>
    /// <exception cref="InvalidOperationException">Nothing was applied yet.</exception>
    public OverlayOutcome ApplyRemoteChanges(IReadOnlyCollection<RemotePort> added, IReadOnlyCollection<RemotePort> removed)
    {
        lock (_lock)
        {
            OverlayNamespace hidden = Created();
            OverlayEdits edits = OverlayDiff.Incremental(_plan!, added, removed);
            OverlayOutcome outcome = OverlayPeers.Carry(hidden, edits, _vxlanIndex, shouldAnnounce: true);
            hidden.FastPath.Follow(edits);
            return outcome;
        }
    }

    /// <summary>Applies the plan's network policy, and touches nothing else of the overlay.</summary>
    public OverlayOutcome ApplyPolicy(OverlayPlan plan)
    {
        lock (_lock)
        {
            return OverlayPeers.Admit(Created(), plan).Then(EnsureFastPath(plan));
        }
    }

    /// <summary>The packets that local containers' policies denied within the last hour.</summary>
    /// <exception cref="IOException">nftables cannot be queried.</exception>
    public ImmutableArray<Refusal> Refusals()
    {
        lock (_lock)
        {
            _hidden ??= OverlayNamespace.TryOpen(_path);
            return _hidden?.Policy.Refusals() ?? [];
        }
    }

    /// <summary>The MACs of the multicast groups that containers of this host listen to; none where the network has no multicast.</summary>
    /// <exception cref="NetlinkException">The kernel refused.</exception>
    public ImmutableSortedSet<MacAddress> Groups()
    {
        lock (_lock)
        {
            return _plan is { Snoops: true } ? Created().Netlink.Groups.List(_bridgeIndex) : [];
        }
    }

    /// <summary>Why the fast path is off although the plan enables it, as of the last reconcile; null if there is no error.</summary>
    public string? FastPathError => _hidden?.FastPath.Error;

    /// <summary>Frames dropped for a spoofed source address, as of the last reconcile.</summary>
    public long SpoofedFrames => _hidden?.EndpointPorts.Spoofed ?? 0;

    /// <summary>What the kernel's tables hold; null when the overlay is not on this host.</summary>
    public OverlayTables? ReadTables()
    {
        lock (_lock)
        {
            _hidden ??= OverlayNamespace.TryOpen(_path);
            if (_hidden?.Netlink.Links.Find(OverlayNames.Vxlan) is not { } vxlan)
            {
                return null;
            }

            _vxlanIndex = vxlan.Index;
            return ReadTables(_hidden);
        }
    }

    /// <summary>Whether the anti-spoofing rules pass a local container's packets; false when the overlay is not on this host.</summary>
    /// <exception cref="IOException">nftables cannot be queried.</exception>
    public bool LetsSpeak(EndpointVeth endpoint)
    {
        lock (_lock)
        {
            _hidden ??= OverlayNamespace.TryOpen(_path);
            return _hidden?.EndpointPorts.LetsSpeak(endpoint) == true;
        }
    }

    /// <summary>Which of a local container's packets to a MAC take the eBPF fast path.</summary>
    public FastPackets TakesFastPath(EndpointVeth endpoint, MacAddress to)
    {
        lock (_lock)
        {
            _hidden ??= OverlayNamespace.TryOpen(_path);
            return _hidden?.FastPath.Takes(endpoint, to) ?? FastPackets.None;
        }
    }

    /// <summary>Whether flows to a MAC also bypass the VXLAN device.</summary>
    public bool UsesFlowCache(uint vni, MacAddress to) => new FlowCache(_host, Name).Leads(vni, to);

    /// <summary>Makes an endpoint's veth, if missing; the other end waits in the host's namespace for Docker to move it.</summary>
    public void CreateHostLink(EndpointVeth endpoint)
    {
        ArgumentNullException.ThrowIfNull(endpoint);
        lock (_lock)
        {
            if (Created().Netlink.Links.Find(endpoint.LinkName) is null)
            {
                CreateVeth(endpoint, endpoint.LinkName, _host.Namespace);
            }
        }
    }

    /// <summary>Makes an endpoint's veth with its other end, up and addressed, in a container; a wrong pair is replaced.</summary>
    /// <param name="endpoint">The endpoint.</param>
    /// <param name="container">The container's namespace.</param>
    /// <param name="name">The name of the container's end, usually eth0.</param>
    public void CreateContainerLink(EndpointVeth endpoint, NetworkNamespace container, string name)
    {
        ArgumentNullException.ThrowIfNull(endpoint);
        using RoutingNetlink inside = RoutingNetlink.Open(container);
        lock (_lock)
        {
            LinkOperations links = Created().Netlink.Links;
            Link? own = links.Find(endpoint.LinkName);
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

        ContainerEnd.Configure(_plan!, endpoint, container, inside, name);
    }

    /// <summary>
    /// Adapts a container to the overlay's current MTU. Its link's MTU is only raised, so that packets in flight are not dropped; a lower MTU is set on the
    /// container's routes and recorded on our end of the link. A route MTU set lower inside the container is kept.
    /// </summary>
    /// <param name="endpoint">The endpoint.</param>
    /// <param name="container">The container's namespace.</param>
    /// <exception cref="IOException">The container has no such link.</exception>
    public void FitContainerLink(EndpointVeth endpoint, NetworkNamespace container)
    {
        ArgumentNullException.ThrowIfNull(endpoint);
        using RoutingNetlink inside = RoutingNetlink.Open(container);
        lock (_lock)
        {
            LinkOperations links = Created().Netlink.Links;
            Link own = links.Get(endpoint.LinkName);
            Link far = inside.Links.List().FirstOrDefault(link => link.Index == own.PeerIndex && link.Mac == endpoint.Mac)
                ?? throw new IOException($"{container.Description} has no link with the MAC {endpoint.Mac} of {endpoint.LinkName}");
            RouteLimit.Fit(_plan!.Mtu, links, own, inside, far);
        }
    }

    /// <summary>False also when the overlay is not on this host.</summary>
    public bool HasLink(string name)
    {
        lock (_lock)
        {
            _hidden ??= OverlayNamespace.TryOpen(_path);
            return _hidden?.Netlink.Links.Find(name) is not null;
        }
    }

    /// <summary>Whether a link of ours in the overlay's namespace is down, or not on its bridge.</summary>
    public bool HasDrifted(int linkIndex)
    {
        lock (_lock)
        {
            return _hidden?.Netlink.Links.Find(linkIndex) is { } link
                && OverlayNames.IsOurs(link, OverlayNames.LinkPrefix)
                && (link.Name == OverlayNames.FlowCachePort
                    ? !link.HasCarrier
                    : !link.IsUp || (link.Name != OverlayNames.Bridge && link.MasterIndex != _bridgeIndex));
        }
    }

    /// <summary>Removes the veths of deleted endpoints. A batch takes 16 ms, the same as one, so batch them.</summary>
    public void DeleteEndpointLinks(IReadOnlyCollection<string> linkNames)
    {
        ArgumentNullException.ThrowIfNull(linkNames);
        lock (_lock)
        {
            _hidden ??= OverlayNamespace.TryOpen(_path);
            if (_hidden is null)
            {
                return;
            }

            LinkOperations links = _hidden.Netlink.Links;
            Link[] ended = [.. linkNames.Select(links.Find).OfType<Link>()];
            _hidden.FastPath.Remove(ended);
            links.DeleteAll(ended.Select(link => link.Index));
            _hidden.EndpointPorts.Remove(linkNames);
            _hidden.Policy.Remove(linkNames);
        }
    }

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

    private OverlayOutcome Ensure(OverlayPlan plan, out OverlayDevices links)
    {
        ArgumentNullException.ThrowIfNull(plan);
        ImmutableArray<string> repairs = [];
        if (_hidden is not null && _hidden.Restore())
        {
            repairs = [$"mounted namespace {_path} again"];
        }

        _hidden ??= OverlayNamespace.TryOpen(_path);
        if (_hidden is null)
        {
            _hidden = OverlayNamespace.Create(_path);
            repairs = [$"created namespace {_path}"];
        }
        OverlayOutcome filter = OverlayPeers.Filter(_hidden, plan);
        links = new OverlayDevices(_host, _hidden);
        links.Ensure(plan);
        _vxlanIndex = links.VxlanIndex;
        _bridgeIndex = links.BridgeIndex;
        _plan = plan;
        OverlayOutcome made = new OverlayOutcome { Repairs = repairs }.Then(filter);
        return plan is { IsRouted: true, Gateway: not null } ? made.Then(new HostGateway(_host, _hidden, Name).Ensure(plan)) : made;
    }

    private OverlayOutcome Direct(OverlayPlan plan) =>
        plan.Direct is null ? OverlayOutcome.Nothing : new DirectPath(_host, _hidden!, Name).Ensure(plan);

    private OverlayOutcome EnsureFastPath(OverlayPlan plan) =>
        _hidden!.FastPath.Ensure(_hidden.Policy.AsEnforced(plan), plan.Direct is null ? null : new DirectPath(_host, _hidden, Name).Fast, new FlowCache(_host, Name));

    private OverlayTables ReadTables(OverlayNamespace hidden) =>
        new(hidden.Netlink.Neighbours.List(_vxlanIndex), hidden.Netlink.Fdb.List(_vxlanIndex));

    private OverlayNamespace Created() => _hidden is not null && _plan is not null
        ? _hidden
        : throw new InvalidOperationException($"Overlay {Name} has not been created: call EnsureCreated or Apply first.");

    private void CreateVeth(EndpointVeth endpoint, string peerName, NetworkNamespace peerNamespace)
    {
        LinkOperations links = Created().Netlink.Links;
        int mtu = _plan!.Mtu;
        if (!_plan.AllowsSpoofing)
        {
            _hidden!.EndpointPorts.Add(endpoint);
        }

        _hidden!.Policy.Add(_plan, endpoint);
        links.CreateVeth(new NewVeth
        {
            Name = endpoint.LinkName,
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
        OverlayPeers.Introduce(_hidden, endpoint);
        _hidden.FastPath.Add(endpoint);
    }

    private void Close()
    {
        _hidden?.Dispose();
        _hidden = null;
        _plan = null;
    }
}
