namespace MeshNet.Protocol.Paths;

/// <summary>
/// Probes the plain paths that are in use, and decides which are blocked. A probe tests one direction. Over gossip, the sender offers it and the receiver says that it
/// listens; the sender sends packets along the path and says so; the receiver tells whether they arrived. So both learn the result, and the receiver captures packets
/// only for a round trip, which keeps the cost off the containers' traffic. Only a loss that the receiver confirmed counts: a silent peer proves nothing.
/// </summary>
internal sealed class PlainProbes(ProbeContext context)
{
    /// <summary>Per second, whatever the mesh's size.</summary>
    public const int RoutineProbesMax = 3;

    /// <summary>Per second, for paths that lost their last probe.</summary>
    public const int RechecksMax = 4;

    /// <summary>Per second. It bounds the work of a host that shares networks with very many.</summary>
    private const int AcceptedMax = 16;

    /// <summary>Consecutive probes, of several packets each.</summary>
    private const int LossesMin = 3;

    private static readonly TimeSpan RoutineInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RecheckInterval = TimeSpan.FromSeconds(2);

    /// <summary>A loss that is not confirmed again is forgotten.</summary>
    private static readonly TimeSpan LossLife = TimeSpan.FromSeconds(30);

    /// <summary>A listener whose sender fell silent is closed without a result.</summary>
    private static readonly TimeSpan ListenTimeout = TimeSpan.FromSeconds(3);

    /// <summary>How much slower than gossip the data path may be. WireGuard may have to shake hands first.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromMilliseconds(500);

    /// <summary>It advances only with the ticks, so a paused daemon misjudges nothing.</summary>
    private TimeSpan _clock;
    private PlainPath[] _paths = [];
    private int _accepted;

    public bool IsNeeded => _paths.Length > 0;

    /// <summary>The paths that lose everything in at least one direction.</summary>
    public IEnumerable<BlockedPath> Blocked =>
        _paths.Where(path => path.In.HasFailed || path.Out.HasFailed).Select(path => new BlockedPath(path.Target.Peer, path.Target.Path, path.In.HasFailed, path.Out.HasFailed));

    /// <summary>Sets the paths that are in use, and forgets the others.</summary>
    public void Follow(NodeId self, IEnumerable<ProbeTarget> targets)
    {
        PlainPath[] former = _paths;

        // Each host begins with the peers after its own id, so that all do not probe the same one at once.
        _paths = [.. targets.DistinctBy(target => (target.Peer, target.Path)).OrderBy(target => (target.Peer < self, target.Peer, target.Path)).Select(Track)];
        foreach (PlainPath unused in former.Except(_paths))
        {
            StopListening(unused);
            context.Peers.GetValueOrDefault(unused.Target.Peer)?.Plain.Remove(unused.Target.Path);
        }
    }

    /// <summary>Call it once a second.</summary>
    public void Tick()
    {
        (_clock, _accepted) = (_clock + TimeSpan.FromSeconds(1), 0);
        Array.ForEach(_paths, Expire);
        ILookup<bool, PlainPath> isLosing = _paths
            .Where(path => _clock - path.Offered.At >= (path.Out.Misses > 0 ? RecheckInterval : RoutineInterval))
            .OrderBy(path => path.Offered.At)
            .ToLookup(path => path.Out.Misses > 0);
        foreach (PlainPath path in isLosing[true].Take(RechecksMax).Concat(isLosing[false].Take(RoutineProbesMax)))
        {
            ulong id = context.NextId();
            path.Offered = (id, _clock);
            Add(new PathEffect.Notify(), path, id, PathStage.Offer);
        }
    }

    /// <summary>A host takes part only in probes of paths that it uses itself, so its VXLAN firewall already knows the sender.</summary>
    public void Receive(NodeId from, PathAsk message)
    {
        if (context.Peers.GetValueOrDefault(from)?.Plain.GetValueOrDefault(message.Path) is not { } path)
        {
            return;
        }

        ulong id = message.ProbeId;
        switch (message.Stage)
        {
            case PathStage.Offer when _accepted++ < AcceptedMax:
                StopListening(path);
                path.Expected = (id, _clock, null);
                Add(new PathEffect.Listen(path.Target, id), path, id, PathStage.Listening);
                break;
            case PathStage.Listening when path.Offered.Id == id:
                Add(new PathProbe(id, path.Target, ProbePurpose.Liveness, Bytes: 0), path, id, PathStage.Sent);
                break;
            case PathStage.Sent when path.Expected is { } expected && expected.Id == id:
                path.Expected = expected with { SentAt = context.Now };
                context.Add(new PathEffect.ReadListener(new(from, message.Path, id), IsLast: false));
                break;
            case PathStage.Arrived or PathStage.Lost when path.Offered.Id == id:
                path.Offered = (null, path.Offered.At);
                Record(path.Out, message.Stage == PathStage.Arrived);
                break;
        }
    }

    public void Take(Captured captured)
    {
        (NodeId peer, ProbePath kind, ulong id) = captured.Read.Listener;
        if (context.Peers.GetValueOrDefault(peer)?.Plain.GetValueOrDefault(kind) is not { } path || path.Expected?.Id != id)
        {
            return;
        }

        if (captured.HasArrived is not { } arrived)
        {
            // The listener ended with its actor, which says nothing about the path.
            StopListening(path);
        }
        else if (arrived || captured.Read.IsLast)
        {
            Conclude(path, id, arrived);
        }
    }

    private PlainPath Track(ProbeTarget target)
    {
        SortedDictionary<ProbePath, PlainPath> paths = context.StateOf(target.Peer).Plain;
        PlainPath path = paths.GetValueOrDefault(target.Path) ?? (paths[target.Path] = new(target));
        path.Target = target;
        return path;
    }

    private void Expire(PlainPath path)
    {
        if (path.Expected is { } expected && context.Now - expected.SentAt >= Grace)
        {
            context.Add(new PathEffect.ReadListener(new(path.Target.Peer, path.Target.Path, expected.Id), IsLast: true));
        }
        else if (_clock - path.Expected?.OfferedAt > ListenTimeout)
        {
            StopListening(path);
        }

        foreach (ProbeSeries series in (ReadOnlySpan<ProbeSeries>)[path.In, path.Out])
        {
            if (_clock - series.ProbedAt >= LossLife)
            {
                series.ForgetMisses();
            }
        }
    }

    private void Conclude(PlainPath path, ulong id, bool arrived)
    {
        Record(path.In, arrived);
        StopListening(path);
        Add(new PathEffect.Notify(), path, id, arrived ? PathStage.Arrived : PathStage.Lost);
    }

    private void Record(ProbeSeries series, bool arrived)
    {
        series.Probed(_clock);
        if (arrived)
        {
            series.Answered(_clock, roundTrip: null);
        }

        series.FailAfter(_clock, LossesMin, TimeSpan.Zero);
    }

    private void StopListening(PlainPath path)
    {
        if (path.Expected is { } expected)
        {
            path.Expected = null;
            context.Add(new PathEffect.StopListening(new(path.Target.Peer, path.Target.Path, expected.Id)));
        }
    }

    private void Add(PathEffect effect, PlainPath path, ulong id, PathStage stage) =>
        context.Add(effect with { Then = (path.Target.Peer, new PathAsk(id, stage) { Path = path.Target.Path }) });
}
