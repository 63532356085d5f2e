using System.Collections.Concurrent;
using MeshNet.Actors.Driver;
using MeshNet.Linux.Firewall;
using MeshNet.Linux.Host;
using MeshNet.Linux.Links;
using MeshNet.Linux.Monitoring;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Netlink;
using MeshNet.Linux.Overlay;

namespace MeshNet.Node.Driver;

/// <summary>One overlay of this host, and a watch on its namespace while there is one.</summary>
internal sealed class OverlayHandle(OverlayHost host, OverlayNetwork network, Action deleted) : IDisposable
{
    /// <summary>The MACs of other hosts' containers. The watch looks here for each entry that goes, ours too.</summary>
    private readonly ConcurrentDictionary<MacAddress, EndpointId> _remoteMacs = new();
    private NetworkMonitor? _monitor;
    private NftablesMonitor? _rules;
    private ulong _watched;

    public OverlayNetwork Network => network;

    /// <summary>What the kernel must hold about other hosts, from the moment it is told; not what we remove ourselves.</summary>
    public NetworkPlan? Wanted { get; private set; }

    public void Want(NetworkPlan plan)
    {
        _remoteMacs.Clear();
        Want(plan, plan.Remotes.Values, []);
    }

    /// <summary>The same, for a plan that differs from the last one only in these.</summary>
    public void Want(NetworkPlan plan, IEnumerable<RemoteEndpoint> came, IEnumerable<RemoteEndpoint> went)
    {
        Wanted = plan;
        foreach (RemoteEndpoint remote in went)
        {
            _remoteMacs.TryRemove(remote.Mac, out _);
        }

        foreach (RemoteEndpoint remote in came)
        {
            _remoteMacs[remote.Mac] = remote.Endpoint;
        }
    }

    public bool Exists => NamespaceFile.IsNamespace(network.NamespacePath);

    /// <summary>
    /// The veths of ours in the overlay's namespace, in the order of their names. The end that waits for Docker bears the port's name in
    /// the host's namespace; once a container has it, it has another name, in another namespace.
    /// </summary>
    public ImmutableArray<OverlayPort> Ports()
    {
        if (!Exists)
        {
            return [];
        }

        using NetworkNamespace hidden = NetworkNamespace.Open(network.NamespacePath);
        using RoutingNetlink netlink = RoutingNetlink.Open(hidden);
        IReadOnlyList<Link> links = netlink.Links.List();
        int? hostId = netlink.Namespaces.Find(host.Namespace);
        return
        [
            .. links
                .Where(link => link.Kind == "veth" && OverlayLinks.IsName(link.Name))
                .OrderBy(link => link.Name, StringComparer.Ordinal)
                .Select(end => new OverlayPort(end.Name, IsWaiting(end)) { Carries = RouteLimit.Carried(end) }),
        ];

        bool IsWaiting(Link end) => end.PeerNamespaceId == hostId && host.Netlink.Links.Find(end.Name) is { Kind: "veth" };
    }

    /// <summary>Begins to watch the namespace, anew if a watch has broken or it is another namespace than before.</summary>
    public void Watch()
    {
        using NetworkNamespace hidden = NetworkNamespace.Open(network.NamespacePath);
        if (_monitor is not null && _rules is { IsBroken: false } && hidden.Inode == _watched)
        {
            return;
        }

        _monitor?.Dispose();
        _rules?.Dispose();
        _rules = NftablesMonitor.Open(
            hidden,
            table => table is OverlayNames.SpoofingTable or OverlayNames.PolicyTable or OverlayNames.DirectTable or OverlayNames.MulticastTable,
            deleted);
        _monitor = NetworkMonitor.Open(hidden, watchTables: true);
        _watched = hidden.Inode;
        ListenAsync(_monitor).ObserveLoop("the monitor of an overlay");
    }

    public void Dispose()
    {
        _monitor?.Dispose();
        _rules?.Dispose();
        network.Dispose();
    }

    private async Task ListenAsync(NetworkMonitor monitor)
    {
        try
        {
            while (await monitor.Events.WaitToReadAsync().ConfigureAwait(false))
            {
                // Thousands of entries may go at once: one report for many is enough.
                bool isLoss = false;
                HashSet<int> changed = [];
                while (monitor.Events.TryRead(out NetworkEvent? happened))
                {
                    isLoss = isLoss || IsLoss(happened);
                    if (happened is NetworkEvent.LinkChanged { Link.Index: var index })
                    {
                        changed.Add(index);
                    }
                }

                // What an event said about a link may be over by now: we make it in steps, and each of them is reported.
                if (isLoss || changed.Any(network.IsAstray))
                {
                    deleted();
                }
            }
        }
        catch (IOException)
        {
            // The socket broke: a comparison finds what it would have reported, and begins a new watch.
            _watched = 0;
            deleted();
        }
    }

    /// <summary>Also when others are to be told of something: a comparison finds out what.</summary>
    private bool IsLoss(NetworkEvent happened) => happened switch
    {
        NetworkEvent.LinkDeleted or NetworkEvent.EventsLost or NetworkEvent.GroupsChanged => true,
        NetworkEvent.NeighbourRemoved removed =>
            Wanted is { } plan && Ipv6Subnet.HolderOf(removed.Address, plan.Subnets, plan.Ipv6) is { } holder && plan.Remotes.ContainsKey(holder),
        NetworkEvent.FdbEntryRemoved removed =>
            removed.Mac == MacAddress.Zero || Wanted?.Groups.ContainsKey(removed.Mac) == true || _remoteMacs.ContainsKey(removed.Mac),
        _ => false,
    };
}
