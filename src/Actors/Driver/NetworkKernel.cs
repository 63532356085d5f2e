namespace MeshNet.Actors.Driver;

/// <summary>One network's part of the kernel, with the memory of what was last put there, what was refused, and how often.</summary>
internal sealed class NetworkKernel(NetworkId network, IOverlayKernel kernel, ILoggingAdapter log, BackOff backOff)
{
    private readonly SortedDictionary<(KernelObject, string), KernelFault> _faults = [];

    /// <summary>This host's own endpoints as the kernel was last made to let them speak. Views tell of one before or after its link is made.</summary>
    private ImmutableSortedDictionary<EndpointId, OverlayLink> _stations = ImmutableSortedDictionary<EndpointId, OverlayLink>.Empty;

    /// <summary>What the kernel was last made to be; null when it may be anything.</summary>
    public NetworkPlan? Plan { get; private set; }

    public ImmutableArray<KernelFault> Faults => [.. _faults.Values];

    public DriverCounters Counters { get; private set; } = new();

    public string LastRepair { get; private set; } = "";

    public bool NeedsRetry => _faults.Count > 0;

    /// <summary>The MACs of the multicast groups that containers here listen to, as of the last comparison.</summary>
    public ImmutableArray<MacAddress> Groups { get; private set; } = [];

    /// <summary>Why all packets take the overlay's bridge, as of the last comparison; empty when they need not.</summary>
    public string FastPathError { get; private set; } = "";

    /// <summary>The overlay's own devices could not be made, so single entries do not matter.</summary>
    private string[] DeviceFaults => [.. _faults.Values
        .Where(fault => fault.Object == KernelObject.Overlay)
        .Select(fault => fault.Message)];

    /// <summary>Nothing of the network is in this kernel, as far as we made or found it.</summary>
    public bool IsAbsent { get; private set; }

    public TimeSpan NextRetryDelay() => backOff.Next();

    /// <summary>Compares the whole plan with the whole kernel. A repair without a new plan means somebody else edited it.</summary>
    public ImmutableArray<OverlayPort> Reconcile(NetworkPlan plan)
    {
        bool stood = Plan is { } last && !NeedsRetry && !NetworkChange.IsStructural(last, plan) && NetworkChange.Between(last, plan).IsEmpty
            && _stations.SequenceEqual(plan.Stations);
        IsAbsent = false;
        _faults.Clear();
        OverlayReport report = kernel.Reconcile(plan);
        Counters += new DriverCounters(Reconciles: 1);
        Count(report);
        if (stood && report.Edits > 0)
        {
            CountRepair(report);
        }

        if (Plan is { } former)
        {
            Tell(plan, NetworkChange.Between(former, plan));
        }
        else
        {
            log.Info("network {0}: its overlay is in this host's kernel; endpoints of other hosts: {1}", network.ToShortString(), plan.Remotes.Count);
        }

        ReportPaths(Plan?.Direct, plan.Direct);
        Plan = plan;
        Groups = report.Groups;
        FastPathError = report.FastPathError;
        _stations = plan.Stations;
        if (report.Succeeded)
        {
            backOff.Reset();
        }

        return report.Ports;
    }

    /// <summary>Programs the difference to the last plan; false when only a comparison with the kernel can tell what to do.</summary>
    public bool TryChange(NetworkPlan plan)
    {
        if (Plan is not { } last || (NeedsRetry && DeviceFaults.Length > 0) || NetworkChange.IsStructural(last, plan))
        {
            return false;
        }

        NetworkChange change = NetworkChange.Between(last, plan);
        Plan = plan;
        if (!change.IsEmpty)
        {
            Counters += new DriverCounters(Changes: 1);
            Count(kernel.Change(plan, change));
            Tell(plan, change);
            ReportPaths(last.Direct, plan.Direct);
        }

        return true;
    }

    /// <summary>Makes a veth once the overlay follows the plan. If that fails, the overlay is mended and the veth tried again.</summary>
    /// <returns>Null, or why it could not be made.</returns>
    public string? MakeLink(NetworkPlan plan, OverlayLink link, Func<IOverlayKernel, OverlayReport> make)
    {
        bool isFresh = !TryChange(plan);
        if (isFresh)
        {
            Reconcile(plan);
        }

        OverlayReport report = Count(make(kernel), isLasting: false);
        if (!report.Succeeded && !isFresh)
        {
            Reconcile(plan);
            report = Count(make(kernel), isLasting: false);
        }

        if (report.Succeeded)
        {
            _stations = _stations.SetItem(link.Endpoint, link);
            log.Info("endpoint {0}: its link {1} is on the overlay", link.Endpoint.ToShortString(), OverlayLinks.NameOf(link.Endpoint));
            return null;
        }

        return string.Join("; ", DeviceFaults.Concat(report.Faults.Select(fault => fault.Message)).Distinct());
    }

    public Segment Survey(NodeRecord self, ImmutableArray<NodeRecord> hosts) => kernel.Survey(self, hosts);

    public ImmutableArray<OverlayPort> Inspect() => Count(kernel.Inspect(network)).Ports;

    public OverlayReport RemoveLink(string name)
    {
        _faults.Remove((KernelObject.Link, name));
        _stations = _stations.RemoveRange(_stations.Keys.Where(endpoint => OverlayLinks.NameOf(endpoint) == name));
        return Count(kernel.RemoveLink(network, name));
    }

    public void Delete()
    {
        Plan = null;
        Groups = [];
        _stations = _stations.Clear();
        _faults.Clear();
        OverlayReport report = Count(kernel.Delete(network));
        if (report.Edits > 0)
        {
            log.Info("network {0}: its overlay is no longer in this host's kernel", network.ToShortString());
        }

        IsAbsent = report.Succeeded;
        if (IsAbsent)
        {
            backOff.Reset();
        }
    }

    /// <summary>Makes a veth that somebody else has deleted.</summary>
    public bool RepairLink(NetworkPlan plan, OverlayLink link, int processId)
    {
        _faults.Remove((KernelObject.Link, OverlayLinks.NameOf(link.Endpoint)));
        OverlayReport report = Count(kernel.AttachLink(plan, link, processId));
        _stations = _stations.SetItem(link.Endpoint, link);
        if (report.Edits > 0)
        {
            CountRepair(report);
        }

        return report.Succeeded;
    }

    /// <summary>Makes a container send what the overlay carries now.</summary>
    public void FitLink(NetworkPlan plan, OverlayLink link, int processId)
    {
        _faults.Remove((KernelObject.Link, OverlayLinks.NameOf(link.Endpoint)));
        Count(kernel.FitLink(plan, link, processId));
    }

    /// <param name="isLasting">False where the caller is told of the refusal and asks again: it is not part of the overlay's state.</param>
    private OverlayReport Count(OverlayReport report, bool isLasting = true)
    {
        Counters += new DriverCounters(Edits: report.Edits, Faults: report.Faults.Length);
        foreach (KernelFault fault in report.Faults)
        {
            if (!isLasting || _faults.TryAdd((fault.Object, fault.Key), fault))
            {
                log.Warning("network {0}: {1}", network.ToShortString(), fault.Message);
            }
        }

        return report;
    }

    /// <summary>The host that has the endpoint logs the same id, so that what came of it here is found.</summary>
    private void Tell(NetworkPlan plan, NetworkChange change)
    {
        foreach ((uint address, RemoteEndpoint came) in change.Came)
        {
            log.Info("endpoint {0}: {1} is reached through {2}", came.Endpoint.ToShortString(), plan.AddressOf(address), came.Vtep);
        }

        foreach ((uint address, RemoteEndpoint went) in change.Went.Where(went => !change.Came.ContainsKey(went.Key)))
        {
            log.Info("endpoint {0}: {1} is reached no more", went.Endpoint.ToShortString(), plan.AddressOf(address));
        }
    }

    private void ReportPaths(DirectMode? former, DirectMode? now)
    {
        foreach (DirectPeer peer in (now?.Peers ?? []).Where(peer => former?.Peers.Contains(peer) != true))
        {
            log.Info(
                "network {0}: packets to host {1} go {2}",
                network.ToShortString(),
                peer.Name,
                peer.IsReached ? "directly, without VXLAN" : $"through VXLAN: {peer.Error}");
        }
    }

    private void CountRepair(OverlayReport report)
    {
        LastRepair = string.Join(", ", report.Details);
        Counters += new DriverCounters(Repairs: report.Edits);
        log.Warning("network {0}: something changed the kernel's state; repaired: {1}", network.ToShortString(), LastRepair);
    }
}
