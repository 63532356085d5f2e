using MeshNet.Linux.Neighbours;

namespace MeshNet.Linux.Overlay;

/// <summary>
/// The edits that turn the kernel's tables into a plan, in the order of execution: neighbours come before the FDB, because the
/// kernel answers for a neighbour as soon as it knows it; removals come last, so that what changes is never missing.
/// </summary>
public sealed record OverlayEdits
{
    public static readonly OverlayEdits None = new();

    /// <summary>FDB entries of a form that cannot be overwritten, to be removed before anything else.</summary>
    public ImmutableArray<FdbEdit> Purges { get; init; } = [];

    public ImmutableArray<NeighbourEdit> Neighbours { get; init; } = [];

    public ImmutableArray<FdbEdit> Fdb { get; init; } = [];

    public ImmutableArray<FdbEdit> FdbRemovals { get; init; } = [];

    public ImmutableArray<NeighbourEdit> NeighbourRemovals { get; init; } = [];

    /// <summary>Messages about conflicting endpoints in the plan, and which one was used.</summary>
    public ImmutableArray<string> Conflicts { get; init; } = [];

    public bool IsEmpty =>
        Purges.IsEmpty && Neighbours.IsEmpty && Fdb.IsEmpty && FdbRemovals.IsEmpty && NeighbourRemovals.IsEmpty;
}

/// <summary>The kernel's state for an overlay's remote endpoints: the VXLAN device's neighbour table and FDB.</summary>
public sealed record OverlayTables(IReadOnlyList<NeighbourEntry> Neighbours, IReadOnlyList<FdbEntry> Fdb);
