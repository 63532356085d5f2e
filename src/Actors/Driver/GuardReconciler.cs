namespace MeshNet.Actors.Driver;

/// <summary>Reconciles the VXLAN port's firewall rules with the members in the replica.</summary>
internal sealed class GuardReconciler(IOverlayKernel kernel, ILoggingAdapter log)
{
    private (ImmutableSortedDictionary<NodeId, NodeRecord>? Nodes, bool IsSynced) _seen;
    private UnderlayGuard? _shown;
    private UnderlayGuard? _tried;
    private UnderlayGuard? _applied;

    public ImmutableArray<KernelFault> Faults { get; private set; } = [];

    public DriverCounters Counters { get; private set; } = new();

    public string LastRepair { get; private set; } = "";

    /// <summary>Call before programming a new member's endpoints, so that its first packet is accepted. Kernel errors are retried with back-off, not on every view.</summary>
    public void Show(MeshView view)
    {
        if (ReferenceEquals(_seen.Nodes, view.Nodes) && _seen.IsSynced == view.IsSynced)
        {
            return;
        }

        _seen = (view.Nodes, view.IsSynced);
        _shown = UnderlayGuard.Of(view) ?? _shown;
        if (_shown is not null && !_shown.Equals(_tried))
        {
            Look();
        }
    }

    /// <summary>Reconciles the rules. An edit that is needed although the plan is unchanged counts as a repair.</summary>
    public void Look()
    {
        if (_shown is not { } guard)
        {
            return;
        }

        bool wasInSync = guard.Equals(_applied);
        OverlayReport report = kernel.Guard(guard);
        foreach (KernelFault fault in report.Faults.Except(Faults))
        {
            log.Warning("the VXLAN port's firewall rules: {0}", fault.Message);
        }

        Faults = report.Faults;
        _tried = guard;
        _applied = report.Succeeded ? guard : null;
        Counters += new DriverCounters(Edits: report.Edits, Faults: report.Faults.Length, Repairs: wasInSync ? report.Edits : 0);
        if (wasInSync && report.Edits > 0)
        {
            LastRepair = string.Join(", ", report.Details);
            log.Warning("the VXLAN port's firewall rules were changed outside meshnet; repaired: {0}", LastRepair);
        }
    }

    public GuardStatus Status()
    {
        try
        {
            return new(Faults, Counters.Repairs, LastRepair, kernel.CountRefused());
        }
        catch (IOException exception)
        {
            return new([.. Faults, new(KernelObject.Rules, "", $"dropped packets cannot be counted: {exception.Message}")], Counters.Repairs, LastRepair, new());
        }
    }
}

/// <summary>The state of the VXLAN port's firewall rules.</summary>
public sealed record GuardStatus(ImmutableArray<KernelFault> Faults, long Repairs, string LastRepair, RefusedPackets Refused)
{
    public static readonly GuardStatus None = new([], 0, "", new());
}
