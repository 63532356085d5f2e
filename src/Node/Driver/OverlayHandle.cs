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

/// <summary>One overlay on this host, and the watch on its namespace while that exists.</summary>
internal sealed class OverlayHandle(OverlayHost host, OverlayNetwork network, Action deleted) : IDisposable
{
    /// <summary>The MACs of remote containers. The watch checks every removed FDB entry against it, including those that we remove.</summary>
    private readonly ConcurrentDictionary<MacAddress, EndpointId> _remoteMacs = new();
    private NetworkMonitor? _monitor;
    private NftablesMonitor? _rules;
    private ulong _watched;

    public OverlayNetwork Network => network;

    /// <summary>The desired state for remote hosts. Set before it is applied, so that our own removals are not taken for drift.</summary>
    public NetworkPlan? Wanted { get; private set; }

    public void Want(NetworkPlan plan)
    {
        _remoteMacs.Clear();
        Want(plan, plan.Remotes.Values, []);
    }

    /// <summary>Sets the desired state incrementally, for a plan that differs from the last one only in these endpoints.</summary>
    public void Want(NetworkPlan plan, IEnumerable<RemoteEndpoint> added, IEnumerable<RemoteEndpoint> dropped)
    {
        Wanted = plan;
        foreach (RemoteEndpoint remote in dropped)
        {
            _remoteMacs.TryRemove(remote.Mac, out _);
        }

        foreach (RemoteEndpoint remote in added)
        {
            _remoteMacs[remote.Mac] = remote.Endpoint;
        }
    }

    public bool Exists => NamespaceFile.IsNamespace(network.NamespacePath);

    /// <summary>
    /// Our veths in the overlay's namespace, sorted by name. A peer that is still waiting for Docker has the port's name in the host's namespace; once it is
    /// moved into a container, it is renamed.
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
                .Select(end => new OverlayPort(end.Name, IsWaiting(end), RouteLimit.EffectiveMtu(end))),
        ];

        bool IsWaiting(Link end) => end.PeerNamespaceId == hostId && host.Netlink.Links.Find(end.Name) is { Kind: "veth" };
    }

    /// <summary>Starts watching the namespace; restarts if a watch has broken or the namespace was replaced.</summary>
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
                // Coalesce events: thousands of entries may be removed at once.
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

                // Check the link's current state: we configure it in steps, and an event may describe an intermediate one.
                if (isLoss || changed.Any(network.HasDrifted))
                {
                    deleted();
                }
            }
        }
        catch (IOException)
        {
            // The socket failed: a resync finds any missed changes and starts a new watch.
            _watched = 0;
            deleted();
        }
    }

    /// <summary>Also true for changes that other hosts must learn of, such as multicast groups; the resync determines what changed.</summary>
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
