namespace MeshNet.Actors.Driver;

/// <summary>To the driver. Reply: <see cref="DriverStatus"/>, immediately; only the drop counters are read from the kernel.</summary>
public sealed record GetDriverStatus;

/// <summary>To the driver: a cheap alternative to the status, for frequent polling. Reply: <see cref="OverlayCount"/>.</summary>
public sealed record CountOverlays;

/// <summary>How many networks have an overlay on this host.</summary>
public sealed record OverlayCount(int Count);

/// <summary>The state of this host's data path.</summary>
/// <param name="Networks">In the order of their ids.</param>
/// <param name="Counters">Totals since the daemon started, including removed networks.</param>
public sealed record DriverStatus(ImmutableArray<NetworkStatus> Networks, DriverCounters Counters)
{
    public GuardStatus Guard { get; init; } = GuardStatus.None;
}

/// <summary>Counters of kernel operations, for one network or all, since the daemon started.</summary>
/// <param name="Reconciles">Full reconciles of the plan against the kernel.</param>
/// <param name="Changes">Replica changes applied incrementally.</param>
/// <param name="Edits">Kernel objects made, changed or removed, repairs included.</param>
/// <param name="Repairs">Edits needed although the plan was unchanged, that is, drift.</param>
/// <param name="Faults">Kernel errors.</param>
public sealed record DriverCounters(long Reconciles = 0, long Changes = 0, long Edits = 0, long Repairs = 0, long Faults = 0)
{
    public static DriverCounters operator +(DriverCounters left, DriverCounters right) => new(
        left.Reconciles + right.Reconciles,
        left.Changes + right.Changes,
        left.Edits + right.Edits,
        left.Repairs + right.Repairs,
        left.Faults + right.Faults);

    public static DriverCounters Add(DriverCounters left, DriverCounters right) => left + right;
}

/// <summary>One network's data path on this host.</summary>
/// <param name="Name">Empty when the replica does not know the network.</param>
/// <param name="Objects">The overlay itself, then the endpoints in the order of their ids, then links that belong to none.</param>
/// <param name="LastRepair">Describes the last repair; empty if there was none.</param>
public sealed record NetworkStatus(
    NetworkId Network,
    string Name,
    uint Vni,
    int Mtu,
    ImmutableArray<ObjectStatus> Objects,
    DriverCounters Counters,
    string LastRepair)
{
    /// <summary>Which hosts it reaches without VXLAN; null unless it is in direct mode.</summary>
    public DirectMode? Direct { get; init; }

    /// <summary>Why the eBPF fast path is off; empty if it is on, null while there is no overlay.</summary>
    public string? FastPathError { get; init; }
}

/// <summary>One object of the data path.</summary>
/// <param name="Name">The display name: "overlay", "endpoint test1", "link mn0123456789ab".</param>
/// <param name="Reason">Why it is not done, such as a kernel error; empty if it is.</param>
public sealed record ObjectStatus(string Name, ObjectState State, string Reason = "");

/// <summary>The reconcile state of a data path object.</summary>
public enum ObjectState
{
    /// <summary>In sync as of the last check.</summary>
    Done,

    /// <summary>Waiting for something other than the kernel; the reason says what.</summary>
    Pending,

    /// <summary>The kernel returned an error; it will be retried.</summary>
    Error,
}
