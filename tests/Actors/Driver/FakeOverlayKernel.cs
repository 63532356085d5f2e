using MeshNet.Actors.Driver;

namespace MeshNet.Actors.Tests.Driver;

/// <summary>A kernel that outlives the driver, keeps count of what is done to it, and refuses what a test wants refused.</summary>
internal sealed class FakeOverlayKernel : IOverlayKernel
{
    private Action<NetworkId>? _watcher;
    private Action? _unguarded;

    public SortedDictionary<NetworkId, FakeOverlay> Overlays { get; } = [];

    /// <summary>Everything that was changed, in words.</summary>
    public List<string> Edits { get; } = [];

    /// <summary>Operations in their order, with those that changed nothing.</summary>
    public List<string> Calls { get; } = [];

    /// <summary>Given an operation such as "reconcile" or "link mn000000001", the refusal, or null.</summary>
    public Func<string, KernelFault?> Refuse { get; set; } = _ => null;

    /// <summary>By port: what the container behind it sends at most.</summary>
    public SortedDictionary<string, int> Carries { get; } = new(StringComparer.Ordinal);

    public bool CannotBeListed { get; set; }

    /// <summary>The multicast groups that containers here listen to.</summary>
    public ImmutableArray<MacAddress> Groups { get; set; } = [];

    public FakeOverlay Demo => Overlays[Mesh.Demo];

    public ImmutableSortedSet<NetworkId> List() =>
        CannotBeListed ? throw new IOException("read /run/meshnet/netns: Permission denied") : [.. Overlays.Keys];

    public KernelResult Reconcile(OverlayPlan plan)
    {
        Calls.Add("reconcile");
        if (Refuse("reconcile") is { } fault)
        {
            return new() { Faults = { fault } };
        }

        List<string> edits = [];
        if (!Overlays.TryGetValue(plan.Network, out FakeOverlay? overlay))
        {
            overlay = Overlays[plan.Network] = new();
            edits.Add($"created overlay {plan.Name}");
        }

        if ((overlay.Vni, overlay.Mtu) != (plan.Vni, plan.Mtu)
            || !overlay.Vtep.Equals(plan.Vtep)
            || !overlay.Flood.AsSpan().SequenceEqual(plan.FloodVteps.AsSpan()))
        {
            (overlay.Vni, overlay.Mtu, overlay.Vtep, overlay.Flood) = (plan.Vni, plan.Mtu, plan.Vtep, [.. plan.FloodVteps]);
            edits.Add("set vxlan");
        }

        if (overlay.Direct != plan.Direct)
        {
            overlay.Direct = plan.Direct;
            edits.Add("changed ways");
        }

        uint[] unknown = plan.KeepsUnknown ? [] : [.. overlay.Entries.Keys.Except(plan.Remotes.Keys)];
        foreach (uint address in unknown)
        {
            overlay.Entries.Remove(address);
            edits.Add($"removed {Ipv4.ToText(address)}");
        }

        KernelResult report = Program(overlay, plan.Remotes.Values, edits);
        // Not among what was changed in words: a plan brings them without being asked.
        EndpointId[] locals = [.. plan.Locals.Select(link => link.Endpoint)];
        int endpointPorts = locals.Count(overlay.EndpointPorts.Add) + overlay.EndpointPorts.RemoveWhere(endpoint => !locals.Contains(endpoint));
        report.Programmed = endpointPorts;
        return report;
    }

    public KernelResult Change(OverlayPlan plan, OverlayChange change)
    {
        Calls.Add("change");
        FakeOverlay overlay = Overlays[plan.Network];
        overlay.Direct = plan.Direct;
        List<string> edits = [];
        foreach (uint address in change.Removed.Select(remote => remote.Address).Except(change.Added.Select(remote => remote.Address)))
        {
            overlay.Entries.Remove(address);
            edits.Add($"removed {Ipv4.ToText(address)}");
        }

        return Program(overlay, change.Added, edits);
    }

    /// <summary>By the VTEP of a host: what is between it and this one.</summary>
    public Dictionary<IPAddress, string> Detours { get; } = [];

    public Segment ReadSegment(NodeRecord self, ImmutableArray<NodeRecord> hosts) =>
        new("eth0", self.Mac ?? MacAddress.Zero, [.. hosts.Select(host => Detours.GetValueOrDefault(host.Vtep, ""))]);

    public OverlayState Inspect(NetworkId network) => Overlays.TryGetValue(network, out FakeOverlay? overlay) ? new(PortsOf(overlay)) { Groups = Groups } : new([]);

    public KernelResult PrepareLink(OverlayPlan plan, OverlayLink link) => MakeLink(plan, link, processId: 0);

    public KernelResult AttachLink(OverlayPlan plan, OverlayLink link, int processId) => MakeLink(plan, link, processId);

    public KernelResult FitLink(OverlayPlan plan, OverlayLink link, int processId)
    {
        string name = OverlayLinks.NameOf(link.Endpoint);
        if (Refuse($"fit {name}") is { } fault)
        {
            return new() { Faults = { fault } };
        }

        Carries[name] = plan.Mtu;
        return Done([$"fitted {name} in {processId} to {plan.Mtu}"]);
    }

    public KernelResult RemoveLink(NetworkId network, string name)
    {
        if (Refuse($"remove {name}") is { } fault)
        {
            return new() { Faults = { fault } };
        }

        Overlays.GetValueOrDefault(network)?.EndpointPorts.RemoveWhere(station => OverlayLinks.NameOf(station) == name);
        return Overlays.TryGetValue(network, out FakeOverlay? overlay) && overlay.Ports.Remove(name)
            ? Done([$"removed {name}"])
            : new();
    }

    public KernelResult Delete(NetworkId network)
    {
        if (Refuse("delete") is { } fault)
        {
            return new() { Faults = { fault } };
        }

        return Overlays.Remove(network) ? Done(["removed overlay"]) : new();
    }

    /// <summary>What the rules in front of the VXLAN port were last made of.</summary>
    public UnderlayGuard? LetIn { get; set; }

    public RefusedPackets Refused { get; set; } = new();

    public KernelResult Guard(UnderlayGuard guard)
    {
        Calls.Add("guard");
        if (Refuse("guard") is { } fault)
        {
            return new() { Faults = { fault } };
        }

        bool isSame = guard.Equals(LetIn);
        LetIn = guard;
        return isSame ? new() : new KernelResult().Edited("wrote the guard");
    }

    public RefusedPackets CountRefused() => Refused;

    /// <summary>Somebody's <c>nft flush ruleset</c>.</summary>
    public void LoseGuard()
    {
        LetIn = null;
        _unguarded?.Invoke();
    }

    public IDisposable Watch(Action<NetworkId> deleted, Action unguarded)
    {
        _watcher = deleted;
        _unguarded = unguarded;
        return new Unwatch(this);
    }

    /// <summary>Somebody's <c>ip link delete</c>, or a sandbox's end.</summary>
    public void LosePort(NetworkId network, EndpointId endpoint)
    {
        Overlays[network].Ports.Remove(OverlayLinks.NameOf(endpoint));
        _watcher?.Invoke(network);
    }

    /// <summary>Docker takes the waiting end into a sandbox.</summary>
    public void Take(NetworkId network, EndpointId endpoint, int processId) =>
        Overlays[network].Ports[OverlayLinks.NameOf(endpoint)] = processId;

    private KernelResult MakeLink(OverlayPlan plan, OverlayLink link, int processId)
    {
        string name = OverlayLinks.NameOf(link.Endpoint);
        if (Refuse($"link {name}") is { } fault)
        {
            return new() { Faults = { fault } };
        }

        if (!Overlays.TryGetValue(plan.Network, out FakeOverlay? overlay))
        {
            return new KernelResult().Failed(KernelObject.Overlay, plan.Name, $"open namespace {plan.Name}: No such file or directory");
        }

        Carries[name] = plan.Mtu;
        overlay.EndpointPorts.Add(link.Endpoint);
        return overlay.Ports.TryAdd(name, processId) ? Done([$"created {name}"]) : new();
    }

    private KernelResult Program(FakeOverlay overlay, IEnumerable<RemoteEndpoint> entries, List<string> edits)
    {
        List<KernelFault> faults = [];
        foreach (RemoteEndpoint entry in entries)
        {
            uint address = entry.Address;
            if (overlay.Entries.TryGetValue(address, out RemoteEndpoint? present) && present == entry)
            {
                continue;
            }

            if (Refuse($"entry {Ipv4.ToText(address)}") is { } fault)
            {
                faults.Add(fault);
                continue;
            }

            overlay.Entries[address] = entry;
            edits.Add($"programmed {Ipv4.ToText(address)}");
        }

        KernelResult result = Done(edits);
        result.Faults.AddRange(faults);
        return result;
    }

    private KernelResult Done(List<string> edits)
    {
        Edits.AddRange(edits);
        return edits.Aggregate(new KernelResult(), (result, edit) => result.Edited(edit));
    }

    private ImmutableArray<OverlayPort> PortsOf(FakeOverlay overlay) =>
        [.. overlay.Ports.Select(port => new OverlayPort(port.Key, IsWaiting: port.Value == 0, Carries.GetValueOrDefault(port.Key)))];

    private sealed class Unwatch(FakeOverlayKernel kernel) : IDisposable
    {
        public void Dispose() => kernel._watcher = null;
    }
}
