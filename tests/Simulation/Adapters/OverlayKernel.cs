using MeshNet.Actors.Driver;

namespace MeshNet.Simulation.Adapters;

/// <summary>A host's kernel, as far as overlays go. It outlives the daemon and dies with the host.</summary>
internal sealed class OverlayKernel : IOverlayKernel
{
    private readonly List<Action<NetworkId>> _watchers = [];

    public SortedDictionary<NetworkId, Overlay> Overlays { get; } = [];

    /// <summary>Called when two networks have one VNI on this host, which would join what must be apart (R13).</summary>
    public Action<NetworkId, NetworkId, uint>? VniShared { get; set; }

    public ImmutableSortedSet<NetworkId> List() => [.. Overlays.Keys];

    public KernelResult Reconcile(OverlayPlan plan)
    {
        ArgumentOutOfRangeException.ThrowIfZero(plan.Vni);
        int edits = 0;
        if (!Overlays.TryGetValue(plan.Network, out Overlay? overlay))
        {
            overlay = Overlays[plan.Network] = new();
            edits++;
        }

        overlay.Policy = plan.Locals;
        if ((overlay.Vni, overlay.Mtu) != (plan.Vni, plan.Mtu)
            || !overlay.Vtep.Equals(plan.Vtep)
            || !overlay.Flood.AsSpan().SequenceEqual(plan.FloodVteps.AsSpan()))
        {
            (overlay.Vni, overlay.Mtu, overlay.Vtep, overlay.Flood) = (plan.Vni, plan.Mtu, plan.Vtep, [.. plan.FloodVteps]);
            edits++;
            CheckVni(plan);
        }

        (overlay.Source, overlay.TunnelSource) = (plan.Source, plan.TunnelSource);
        uint[] unknown = plan.KeepsUnknown ? [] : [.. overlay.Entries.Keys.Where(address => !plan.Remotes.ContainsKey(address))];
        foreach (uint address in unknown)
        {
            overlay.Entries.Remove(address);
            edits++;
        }

        return Report(edits + Program(overlay, plan.Remotes.Values));
    }

    public KernelResult Change(OverlayPlan plan, OverlayChange change)
    {
        if (!Overlays.TryGetValue(plan.Network, out Overlay? overlay))
        {
            return new KernelResult().Failed(KernelObject.Overlay, plan.Name, $"open namespace {plan.Name}: No such file or directory");
        }

        overlay.Policy = change.IsPolicyNew ? plan.Locals : overlay.Policy;
        int edits = 0;
        foreach (uint address in change.Removed.Select(remote => remote.Address).Except(change.Added.Select(remote => remote.Address)))
        {
            edits += overlay.Entries.Remove(address) ? 1 : 0;
        }

        return Report(edits + Program(overlay, change.Added));
    }

    /// <summary>All simulated hosts are on one segment.</summary>
    public Segment ReadSegment(NodeRecord self, ImmutableArray<NodeRecord> hosts) =>
        new("eth0", self.Mac ?? MacAddress.Zero, [.. hosts.Select(_ => "")]);

    public OverlayState Inspect(NetworkId network) => new(Overlays.TryGetValue(network, out Overlay? overlay) ? PortsOf(overlay) : []);

    public KernelResult PrepareLink(OverlayPlan plan, OverlayLink link) => Make(plan, link, isWaiting: true);

    public KernelResult AttachLink(OverlayPlan plan, OverlayLink link, int processId) => Make(plan, link, isWaiting: false);

    /// <summary>No link of a simulated host changes what it carries.</summary>
    public KernelResult FitLink(OverlayPlan plan, OverlayLink link, int processId) => Report(0);

    public KernelResult RemoveLink(NetworkId network, string name) =>
        Report(Overlays.TryGetValue(network, out Overlay? overlay) && overlay.Veths.Remove(name) ? 1 : 0);

    public KernelResult Delete(NetworkId network) => Report(Overlays.Remove(network) ? 1 : 0);

    /// <summary>Whose packets are let in; null while nobody's are refused. It outlives the daemon.</summary>
    public UnderlayGuard? LetIn { get; private set; }

    public KernelResult Guard(UnderlayGuard guard)
    {
        IEnumerable<IPAddress> kept = guard.KeepsUnknown ? LetIn?.Members.Except(guard.Forbidden) ?? [] : [];
        LetIn = guard with { Members = [.. guard.Members.Union(kept)] };
        return Report(0);
    }

    public RefusedPackets CountRefused() => new();

    public IDisposable Watch(Action<NetworkId> deleted, Action unguarded)
    {
        _watchers.Add(deleted);
        return new Unwatch(this, deleted);
    }

    /// <summary>Docker takes a waiting end into a sandbox.</summary>
    public void Take(EndpointId endpoint) => Move(endpoint, isWaiting: false);

    /// <summary>Docker gives it back before it destroys the sandbox.</summary>
    public void GiveBack(EndpointId endpoint) => Move(endpoint, isWaiting: true);

    /// <summary>The network in which the endpoint has its veth, and with which address; null without one.</summary>
    public (NetworkId Network, OverlayLink Link)? Find(EndpointId endpoint)
    {
        string name = OverlayLinks.NameOf(endpoint);
        foreach ((NetworkId network, Overlay overlay) in Overlays)
        {
            if (overlay.Veths.TryGetValue(name, out OverlayVeth? veth))
            {
                return (network, veth.Link);
            }
        }

        return null;
    }

    /// <summary>Somebody's <c>bridge fdb flush</c> or <c>ip link delete</c>.</summary>
    public void Damage(NetworkId network, bool wholeOverlay)
    {
        if (!Overlays.TryGetValue(network, out Overlay? overlay))
        {
            return;
        }

        overlay.Entries.Clear();
        if (wholeOverlay)
        {
            overlay.Veths.Clear();
            Overlays.Remove(network);
            foreach (Action<NetworkId> watcher in _watchers.ToArray())
            {
                watcher(network);
            }
        }
    }

    /// <summary>The host loses power.</summary>
    public void Crash()
    {
        Overlays.Clear();
        LetIn = null;
        _watchers.Clear();
    }

    /// <summary>The daemon is gone, and its sockets with it.</summary>
    public void DropWatchers() => _watchers.Clear();

    private void Move(EndpointId endpoint, bool isWaiting)
    {
        string name = OverlayLinks.NameOf(endpoint);
        foreach (Overlay overlay in Overlays.Values)
        {
            if (overlay.Veths.TryGetValue(name, out OverlayVeth? veth))
            {
                overlay.Veths[name] = veth with { IsWaiting = isWaiting };
            }
        }
    }

    private void CheckVni(OverlayPlan plan)
    {
        foreach ((NetworkId network, Overlay other) in Overlays)
        {
            if (network != plan.Network && other.Vni == plan.Vni)
            {
                VniShared?.Invoke(network, plan.Network, plan.Vni);
            }
        }
    }

    private KernelResult Make(OverlayPlan plan, OverlayLink link, bool isWaiting)
    {
        if (!Overlays.TryGetValue(plan.Network, out Overlay? overlay))
        {
            return new KernelResult().Failed(KernelObject.Overlay, plan.Name, $"open namespace {plan.Name}: No such file or directory");
        }

        return Report(overlay.Veths.TryAdd(OverlayLinks.NameOf(link.Endpoint), new(link, isWaiting)) ? 1 : 0);
    }

    private static int Program(Overlay overlay, IEnumerable<RemoteEndpoint> entries)
    {
        int edits = 0;
        foreach (RemoteEndpoint entry in entries)
        {
            uint address = entry.Address;
            if (!overlay.Entries.TryGetValue(address, out RemoteEndpoint? present) || present != entry)
            {
                overlay.Entries[address] = entry;
                edits++;
            }
        }

        return edits;
    }

    private static KernelResult Report(int edits) => new() { Programmed = edits };

    private static ImmutableArray<OverlayPort> PortsOf(Overlay overlay) =>
        [.. overlay.Veths.Select(veth => new OverlayPort(veth.Key, veth.Value.IsWaiting))];

    private sealed class Unwatch(OverlayKernel kernel, Action<NetworkId> watcher) : IDisposable
    {
        public void Dispose() => kernel._watchers.Remove(watcher);
    }
}
