namespace MeshNet.Protocol.Diagnosis;

/// <summary>
/// Chooses the data paths to probe, and decides from the results which are blocked. Time is counted in ticks of a second, so a paused daemon misjudges nothing. Only a
/// loss that the receiver confirmed counts: a peer that stays silent, because it is down, overloaded or of an earlier version, proves nothing.
/// </summary>
public sealed class DataPathHealth(NodeId self)
{
    /// <summary>Per tick, whatever the mesh's size.</summary>
    public const int RoutineProbesMax = 3;

    /// <summary>Per tick, for paths that lost their last probe.</summary>
    public const int RechecksMax = 4;

    private const int RoutineTicks = 5;

    /// <summary>A loss is confirmed within two ticks.</summary>
    private const int RecheckTicks = 2;

    /// <summary>Consecutive probes, of several packets each.</summary>
    private const int LossesMin = 3;

    /// <summary>A loss that is not confirmed again is forgotten.</summary>
    private const int LossTicks = 30;

    private readonly SortedDictionary<(NodeId Peer, DataPath Path), PathState> _paths = [];
    private long _tick = RoutineTicks;

    /// <summary>The paths that lose everything in at least one direction.</summary>
    public IEnumerable<BlockedPath> Blocked =>
        from path in _paths
        let blocked = new BlockedPath(path.Key.Peer, path.Key.Path, Losses(path.Value.In) >= LossesMin, Losses(path.Value.Out) >= LossesMin)
        where blocked.IsInbound || blocked.IsOutbound
        select blocked;

    /// <summary>Sets the paths that are in use, and forgets the others.</summary>
    public void Follow(SortedSet<(NodeId Peer, DataPath Path)> paths)
    {
        foreach ((NodeId, DataPath) unused in _paths.Keys.Where(path => !paths.Contains(path)).ToArray())
        {
            _paths.Remove(unused);
        }

        foreach ((NodeId, DataPath) path in paths)
        {
            _paths.TryAdd(path, new());
        }
    }

    /// <returns>The paths to probe now.</returns>
    public ImmutableArray<(NodeId Peer, DataPath Path)> Tick()
    {
        _tick++;
        // Each host begins with the peers after its own id, so that all do not probe the same one at once.
        ILookup<bool, KeyValuePair<(NodeId Peer, DataPath Path), PathState>> isLosing = _paths
            .Where(path => _tick - path.Value.ProbedAt >= (Losses(path.Value.Out) > 0 ? RecheckTicks : RoutineTicks))
            .OrderBy(path => path.Value.ProbedAt)
            .ThenBy(path => path.Key.Peer.CompareTo(self) < 0)
            .ToLookup(path => Losses(path.Value.Out) > 0);
        ImmutableArray<(NodeId Peer, DataPath Path)> due =
            [.. isLosing[true].Take(RechecksMax).Concat(isLosing[false].Take(RoutineProbesMax)).Select(path => path.Key)];
        foreach ((NodeId, DataPath) path in due)
        {
            _paths[path].ProbedAt = _tick;
        }

        return due;
    }

    public void Record((NodeId Peer, DataPath Path) path, bool isInbound, bool hasArrived)
    {
        if (_paths.TryGetValue(path, out PathState? state))
        {
            LossRun run = isInbound ? state.In : state.Out;
            (run.Count, run.LastAt) = (hasArrived ? 0 : Math.Min(LossesMin, Losses(run) + 1), _tick);
        }
    }

    private int Losses(LossRun run) => _tick - run.LastAt < LossTicks ? run.Count : 0;

    private sealed class PathState
    {
        public long ProbedAt { get; set; }

        public LossRun In { get; } = new();

        public LossRun Out { get; } = new();
    }

    private sealed class LossRun
    {
        public int Count { get; set; }

        public long LastAt { get; set; }
    }
}

/// <param name="IsInbound">The peer's packets do not arrive here.</param>
/// <param name="IsOutbound">This host's packets do not arrive there.</param>
public sealed record BlockedPath(NodeId Peer, DataPath Path, bool IsInbound, bool IsOutbound);
