using MeshNet.Linux.Neighbours;
using static Tmds.Linux.LibC;

namespace MeshNet.Linux.Devices;

/// <summary>Pure functions that compare actual with desired state and return the fewest edits.</summary>
public static class OverlayDiff
{
    /// <summary>The edits that turn whatever is there into the plan.</summary>
    /// <param name="isTunnel">For the second VXLAN device, which has the tunnelled hosts and no others.</param>
    public static OverlayEdits Full(OverlayTables actual, OverlayPlan plan, bool isTunnel = false)
    {
        RemoteEndpoint[] remotes = On(plan, plan.Remotes.Values, isTunnel);
        ImmutableSortedDictionary<MacAddress, ImmutableArray<IPAddress>> copied = plan.Groups.SetItem(MacAddress.Zero, plan.FloodVteps)
            .ToImmutableSortedDictionary(group => group.Key, group => group.Value.RemoveAll(vtep => plan.IsTunnelled(vtep) != isTunnel));
        OverlayEdits edits = CompareFdb(CompareNeighbours(new(), actual.Neighbours, Neighbours(plan, remotes)), actual.Fdb, Fdb(remotes), copied);
        if (!plan.KeepsUnknown)
        {
            return edits;
        }

        // What belongs on the other device is not unknown.
        HashSet<MacAddress> elsewhere = [.. On(plan, plan.Remotes.Values, !isTunnel).Select(remote => remote.Mac)];
        return edits with
        {
            FdbRemovals = edits.FdbRemovals.RemoveAll(edit => !elsewhere.Contains(edit.Mac)),
            NeighbourRemovals = edits.NeighbourRemovals.RemoveAll(edit => !elsewhere.Contains(edit.Mac)),
        };
    }

    /// <summary>The edits for added and removed endpoints. An address or MAC that is in both is overwritten, never removed.</summary>
    /// <param name="isTunnel">For the second VXLAN device.</param>
    public static OverlayEdits Incremental(OverlayPlan plan, OverlayChange change, bool isTunnel = false)
    {
        change = new([.. On(plan, change.Added, isTunnel)], [.. On(plan, change.Removed, isTunnel)]);
        OrderedDictionary<IPAddress, MacAddress> neighbours = Neighbours(plan, change.Added);
        OrderedDictionary<MacAddress, IPAddress> fdb = Fdb(change.Added);
        return new()
        {
            Neighbours = [.. neighbours.Select(pair => new NeighbourEdit(EditKind.Replace, pair.Key, pair.Value))],
            Fdb = [.. fdb.Select(pair => new FdbEdit(EditKind.Replace, pair.Key, pair.Value))],
            FdbRemovals = [.. Fdb(change.Removed).Where(pair => !fdb.ContainsKey(pair.Key)).Select(pair => new FdbEdit(EditKind.Delete, pair.Key, pair.Value))],
            NeighbourRemovals =
                [.. Neighbours(plan, change.Removed).Where(pair => !neighbours.ContainsKey(pair.Key)).Select(pair => new NeighbourEdit(EditKind.Delete, pair.Key, pair.Value))],
        };
    }

    private static RemoteEndpoint[] On(OverlayPlan plan, IEnumerable<RemoteEndpoint> remotes, bool isTunnel) =>
        [.. remotes.Where(remote => plan.IsTunnelled(remote.Vtep) == isTunnel)];

    private static OrderedDictionary<IPAddress, MacAddress> Neighbours(OverlayPlan plan, IEnumerable<RemoteEndpoint> remotes) =>
        new(remotes.SelectMany(remote => plan.AddressesOf(remote.Address), (remote, own) => KeyValuePair.Create(own.Address, remote.Mac)).DistinctBy(pair => pair.Key));

    private static OrderedDictionary<MacAddress, IPAddress> Fdb(IEnumerable<RemoteEndpoint> remotes) =>
        new(remotes.DistinctBy(remote => remote.Mac).Select(remote => KeyValuePair.Create(remote.Mac, remote.Vtep)));

    private static OverlayEdits CompareNeighbours(
        OverlayEdits edits, IReadOnlyList<NeighbourEntry> actual, OrderedDictionary<IPAddress, MacAddress> target)
    {
        HashSet<IPAddress> right = [];
        ImmutableArray<NeighbourEdit>.Builder removals = ImmutableArray.CreateBuilder<NeighbourEdit>();
        // Non-permanent entries, such as those for multicast groups, are managed by the kernel.
        foreach (NeighbourEntry entry in actual.Where(entry => entry.IsPermanent))
        {
            if (!target.TryGetValue(entry.Address, out MacAddress mac))
            {
                removals.Add(new NeighbourEdit(EditKind.Delete, entry.Address, entry.Mac ?? MacAddress.Zero));
            }
            else if (entry.Mac == mac)
            {
                right.Add(entry.Address);
            }
        }
        return edits with
        {
            Neighbours =
            [
                .. target.Where(pair => !right.Contains(pair.Key))
                    .Select(pair => new NeighbourEdit(EditKind.Replace, pair.Key, pair.Value)),
            ],
            NeighbourRemovals = removals.ToImmutable(),
        };
    }

    private static OverlayEdits CompareFdb(
        OverlayEdits edits,
        IReadOnlyList<FdbEntry> actual,
        OrderedDictionary<MacAddress, IPAddress> target,
        ImmutableSortedDictionary<MacAddress, ImmutableArray<IPAddress>> copied)
    {
        HashSet<MacAddress> purged = actual.Where(entry => !entry.IsPlain || entry.Vtep is null).Select(entry => entry.Mac).ToHashSet();
        HashSet<(MacAddress, IPAddress)> right = [];
        ImmutableArray<FdbEdit>.Builder removals = ImmutableArray.CreateBuilder<FdbEdit>();
        foreach (FdbEntry entry in actual.Where(entry => !purged.Contains(entry.Mac)))
        {
            IPAddress vtep = entry.Vtep!;
            bool isWanted = copied.TryGetValue(entry.Mac, out ImmutableArray<IPAddress> vteps) ? vteps.Contains(vtep) : target.ContainsKey(entry.Mac);
            if (!isWanted)
            {
                removals.Add(new FdbEdit(EditKind.Delete, entry.Mac, vtep));
            }
            else if (entry.IsPermanent)
            {
                right.Add((entry.Mac, vtep));
            }
        }
        IEnumerable<FdbEdit> unicast = target.Where(pair => !right.Contains((pair.Key, pair.Value)))
            .Select(pair => new FdbEdit(EditKind.Replace, pair.Key, pair.Value));
        // Only the zero MAC and multicast MACs have several destinations, so only their entries are appended.
        IEnumerable<FdbEdit> copies = copied.SelectMany(pair => pair.Value.Distinct(), (pair, vtep) => (Mac: pair.Key, Vtep: vtep))
            .Where(pair => !right.Contains(pair))
            .Select(pair => new FdbEdit(EditKind.Append, pair.Mac, pair.Vtep));
        return edits with
        {
            Purges = [.. purged.Order().Select(mac => new FdbEdit(EditKind.Delete, mac, null))],
            Fdb = [.. unicast, .. copies],
            FdbRemovals = removals.ToImmutable(),
        };
    }
}

/// <summary>
/// The edits that turn the kernel's tables into a plan, in the order of execution: neighbours come before the FDB, because the kernel answers for a neighbour as
/// soon as it knows it; removals come last, so that what changes is never missing.
/// </summary>
public sealed record OverlayEdits
{
    /// <summary>FDB entries of a form that cannot be overwritten, to be removed before anything else.</summary>
    public ImmutableArray<FdbEdit> Purges { get; init; } = [];

    public ImmutableArray<NeighbourEdit> Neighbours { get; init; } = [];

    public ImmutableArray<FdbEdit> Fdb { get; init; } = [];

    public ImmutableArray<FdbEdit> FdbRemovals { get; init; } = [];

    public ImmutableArray<NeighbourEdit> NeighbourRemovals { get; init; } = [];

    /// <summary>The edits that leave a link with exactly these permanent neighbours.</summary>
    internal static OverlayEdits ForNeighbours(IEnumerable<NeighbourEntry> present, NeighbourEntry[] wanted) => new()
    {
        Neighbours =
            [.. wanted.Except(present).Select(one => new NeighbourEdit(EditKind.Replace, one.Address, one.Mac!.Value))],
        NeighbourRemovals =
        [
            .. present.Where(one => one.IsPermanent)
                .ExceptBy(wanted.Select(one => one.Address), one => one.Address)
                .Select(one => new NeighbourEdit(EditKind.Delete, one.Address, MacAddress.Zero)),
        ],
    };

    /// <summary>Applies all but the removals to a VXLAN device, in batches. Every edit is tried, even after a failure.</summary>
    internal void Add(RoutingNetlink netlink, int vxlan, KernelResult result)
    {
        result.Removed += Purges.Length - Failures(netlink.Fdb.Apply(vxlan, Purges), areRemovals: true, result);
        result.Programmed += Neighbours.Length - Failures(netlink.Neighbours.Apply(vxlan, Neighbours), areRemovals: false, result);
        result.Programmed += Fdb.Length - Failures(netlink.Fdb.Apply(vxlan, Fdb), areRemovals: false, result);
    }

    /// <summary>Applies the removals.</summary>
    internal void Remove(RoutingNetlink netlink, int vxlan, KernelResult result)
    {
        result.Removed += FdbRemovals.Length - Failures(netlink.Fdb.Apply(vxlan, FdbRemovals), areRemovals: true, result);
        result.Removed += NeighbourRemovals.Length - Failures(netlink.Neighbours.Apply(vxlan, NeighbourRemovals), areRemovals: true, result);
    }

    private static int Failures<T>(IReadOnlyList<BatchFailure<T>> failures, bool areRemovals, KernelResult result)
    {
        // An entry that is gone already needs no removal.
        result.Faults.AddRange(failures.Where(failure => !areRemovals || failure.Error.Errno != ENOENT).Select(failure => failure.ToFault()));
        return failures.Count;
    }
}

/// <summary>The kernel's state for an overlay's remote endpoints: the VXLAN device's neighbour table and FDB.</summary>
public sealed record OverlayTables(IReadOnlyList<NeighbourEntry> Neighbours, IReadOnlyList<FdbEntry> Fdb);
