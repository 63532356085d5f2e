namespace MeshNet.Actors.Driver;

/// <summary>Keeps the rules in front of the VXLAN port in line with the replica's members.</summary>
internal sealed class GuardKeeper(IOverlayKernel kernel, ILoggingAdapter log)
{
    private (ImmutableSortedDictionary<NodeId, NodeRecord>? Nodes, bool IsSynced) _seen;
    private UnderlayGuard? _shown;
    private UnderlayGuard? _tried;
    private UnderlayGuard? _applied;

    public ImmutableArray<KernelFault> Faults { get; private set; } = [];

    public DriverCounters Counters { get; private set; } = new();

    public string LastRepair { get; private set; } = "";

    /// <summary>
    /// Before an endpoint of a new member is programmed: its first packet is let in. What the kernel has refused is tried again in its own time,
    /// and not with every view.
    /// </summary>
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

    /// <summary>Compares the rules with what they should be. An edit that is needed although nothing had changed is a repair.</summary>
    public void Look()
    {
        if (_shown is not { } guard)
        {
            return;
        }

        bool stood = guard.Equals(_applied);
        OverlayReport report = kernel.Guard(guard);
        foreach (KernelFault fault in report.Faults.Except(Faults))
        {
            log.Warning("the VXLAN port's guard: {0}", fault.Message);
        }

        Faults = report.Faults;
        _tried = guard;
        _applied = report.Succeeded ? guard : null;
        Counters += new DriverCounters(Edits: report.Edits, Faults: report.Faults.Length, Repairs: stood ? report.Edits : 0);
        if (stood && report.Edits > 0)
        {
            LastRepair = string.Join(", ", report.Details);
            log.Warning("the VXLAN port's guard: something changed the kernel's state; repaired: {0}", LastRepair);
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
            return new([.. Faults, new(KernelObject.Rules, "", $"refused packets cannot be counted: {exception.Message}")], Counters.Repairs, LastRepair, new());
        }
    }
}

/// <summary>The rules in front of the VXLAN port.</summary>
public sealed record GuardStatus(ImmutableArray<KernelFault> Faults, long Repairs, string LastRepair, RefusedPackets Refused)
{
    public static readonly GuardStatus None = new([], 0, "", new());
}
