namespace MeshNet.Actors.Driver;

/// <summary>One network's kernel state: the last applied plan, the errors and the counters.</summary>
internal sealed class NetworkKernel(NetworkId network, IOverlayKernel kernel, ILoggingAdapter log, BackOff backOff)
{
    private readonly SortedDictionary<(KernelObject, string), KernelFault> _faults = [];

    /// <summary>The local endpoints as last programmed. A view may show an endpoint before or after its link is created.</summary>
    private ImmutableSortedDictionary<EndpointId, OverlayLink> _localLinks = ImmutableSortedDictionary<EndpointId, OverlayLink>.Empty;

    /// <summary>The last applied plan; null if the kernel's state is unknown.</summary>
    public NetworkPlan? Plan { get; private set; }

    public ImmutableArray<KernelFault> Faults => [.. _faults.Values];

    public DriverCounters Counters { get; private set; } = new();

    public string LastRepair { get; private set; } = "";

    public bool NeedsRetry => _faults.Count > 0;

    /// <summary>The MACs of the multicast groups that local containers have joined, as of the last reconcile.</summary>
    public ImmutableArray<MacAddress> Groups { get; private set; } = [];

    /// <summary>Why the eBPF fast path is off, as of the last reconcile; empty if it is on.</summary>
    public string FastPathError { get; private set; } = "";

    /// <summary>Errors on the overlay's own devices, which make errors on single entries irrelevant.</summary>
    private string[] DeviceFaults => [.. _faults.Values
        .Where(fault => fault.Object == KernelObject.Overlay)
        .Select(fault => fault.Message)];

    /// <summary>The kernel is known to hold nothing of this network.</summary>
    public bool IsAbsent { get; private set; }

    public TimeSpan NextRetryDelay() => backOff.Next();

    /// <summary>A full reconcile. An edit that is needed although the plan is unchanged counts as a repair of drift.</summary>
    public ImmutableArray<OverlayPort> Reconcile(NetworkPlan plan)
    {
        bool wasInSync = Plan is { } last && !NeedsRetry && !NetworkChange.IsStructural(last, plan) && NetworkChange.Between(last, plan).IsEmpty
            && _localLinks.SequenceEqual(plan.EndpointPorts);
        IsAbsent = false;
        _faults.Clear();
        OverlayReport report = kernel.Reconcile(plan);
        Counters += new DriverCounters(Reconciles: 1);
        Count(report);
        if (wasInSync && report.Edits > 0)
        {
            CountRepair(report);
        }

        if (Plan is { } former)
        {
            LogChange(plan, NetworkChange.Between(former, plan));
        }
        else
        {
            log.Info("network {0}: overlay is up on this host; remote endpoints: {1}", network.ToShortString(), plan.Remotes.Count);
        }

        ReportPaths(Plan?.Direct, plan.Direct);
        Plan = plan;
        Groups = report.Groups;
        FastPathError = report.FastPathError;
        _localLinks = plan.EndpointPorts;
        if (report.Succeeded)
        {
            backOff.Reset();
        }

        return report.Ports;
    }

    /// <summary>Applies the difference from the last plan; false if a full reconcile is needed.</summary>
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
            LogChange(plan, change);
            ReportPaths(last.Direct, plan.Direct);
        }

        return true;
    }

    /// <summary>Applies the plan, then creates a veth. On failure, reconciles the overlay and retries once.</summary>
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
            _localLinks = _localLinks.SetItem(link.Endpoint, link);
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
        _localLinks = _localLinks.RemoveRange(_localLinks.Keys.Where(endpoint => OverlayLinks.NameOf(endpoint) == name));
        return Count(kernel.RemoveLink(network, name));
    }

    public void Delete()
    {
        Plan = null;
        Groups = [];
        _localLinks = _localLinks.Clear();
        _faults.Clear();
        OverlayReport report = Count(kernel.Delete(network));
        if (report.Edits > 0)
        {
            log.Info("network {0}: overlay removed from this host", network.ToShortString());
        }

        IsAbsent = report.Succeeded;
        if (IsAbsent)
        {
            backOff.Reset();
        }
    }

    /// <summary>Recreates a veth that was deleted externally.</summary>
    public bool RepairLink(NetworkPlan plan, OverlayLink link, int processId)
    {
        _faults.Remove((KernelObject.Link, OverlayLinks.NameOf(link.Endpoint)));
        OverlayReport report = Count(kernel.AttachLink(plan, link, processId));
        _localLinks = _localLinks.SetItem(link.Endpoint, link);
        if (report.Edits > 0)
        {
            CountRepair(report);
        }

        return report.Succeeded;
    }

    /// <summary>Sets a container's MTU to the overlay's.</summary>
    public void FitLink(NetworkPlan plan, OverlayLink link, int processId)
    {
        _faults.Remove((KernelObject.Link, OverlayLinks.NameOf(link.Endpoint)));
        Count(kernel.FitLink(plan, link, processId));
    }

    /// <param name="isLasting">False if the caller gets the error and retries, so it is not kept in the overlay's state.</param>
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

    /// <summary>Logs the same endpoint id as the endpoint's own host, so that the logs can be correlated.</summary>
    private void LogChange(NetworkPlan plan, NetworkChange change)
    {
        foreach ((uint address, RemoteEndpoint came) in change.Came)
        {
            log.Info("endpoint {0}: {1} is reachable through {2}", came.Endpoint.ToShortString(), plan.AddressOf(address), came.Vtep);
        }

        foreach ((uint address, RemoteEndpoint went) in change.Went.Where(went => !change.Came.ContainsKey(went.Key)))
        {
            log.Info("endpoint {0}: {1} is no longer reachable", went.Endpoint.ToShortString(), plan.AddressOf(address));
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
        log.Warning("network {0}: its kernel state was changed outside meshnet; repaired: {1}", network.ToShortString(), LastRepair);
    }
}
