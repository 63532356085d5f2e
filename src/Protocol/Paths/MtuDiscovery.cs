namespace MeshNet.Protocol.Paths;

/// <summary>Path MTU discovery on one kind of path: searches one peer's path at a time, one round per tick, and sums the results up.</summary>
/// <param name="overhead">What this kind of path adds to a probe on the underlay, whose sizes are the ones that count.</param>
/// <param name="before">What was known before this start.</param>
internal sealed class MtuDiscovery(ProbeContext context, int overhead, MeasuredMtus before)
{
    /// <summary>Between the searches of a path that is in use, or whose MTU is not confirmed.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    /// <summary>Between the searches of an idle path that may be metered. Its first packet of a container makes one due.</summary>
    public static readonly TimeSpan IdleInterval = TimeSpan.FromMinutes(30);

    /// <summary>Stands for the link MTU, even after that changes.</summary>
    private const int AsLink = int.MaxValue;

    private MtuTarget[]? _former;
    private Search? _search;

    /// <summary>The MTU of the widest path, which is also assumed for those that are not measured.</summary>
    private int _widest = before.Widest;

    /// <summary>The MTU to which the last search found a path to have shrunk; null if it found no such thing.</summary>
    private int? _shrunkTo;

    /// <summary>It is not capped at the link MTU.</summary>
    public MeasuredMtus Known { get; private set; } = before;

    /// <summary>Ends the round in flight, and sends the next.</summary>
    /// <param name="peers">One that is not reachable keeps its path MTU, because its containers may still run (I2).</param>
    public void Continue(Func<MtuTarget[]> peers)
    {
        if (_search is { } search && !SendRound(search))
        {
            _search = null;
            MtuTarget[] all = peers();
            Conclude(search, all);
            Summarize(all);
        }
    }

    /// <summary>Begins the search that is most due, unless one is running.</summary>
    /// <param name="link">The link MTU.</param>
    public void Begin(Func<MtuTarget[]> peers, int link)
    {
        if (_search is not null || peers() is not { Length: > 0 } all)
        {
            return;
        }

        foreach (MtuTarget peer in _former is null ? all : [])
        {
            peer.State.Bytes = Known.Narrow.TryGetValue(peer.Target.Peer, out int bytes) ? bytes : null;
        }

        _former ??= all;
        if (!_former.Select(peer => peer.State).SequenceEqual(all.Select(peer => peer.State)))
        {
            Summarize(all);
        }

        int top = Math.Min(link, MtuSearch.BytesMax);
        if (Next([.. all.Where(peer => peer.IsReachable)], top) is { } next)
        {
            int known = Math.Min(next.State.Bytes ?? _widest, top);
            MtuSearch sizes = new(top, known);
            SendRound(_search = new(next, top, known, sizes, sizes.Rounds().GetEnumerator()));
        }
    }

    /// <summary>After a path has shrunk, one that was wider, to see whether it has too. Then new hosts, and then the one that has waited longest.</summary>
    private MtuTarget? Next(MtuTarget[] reachable, int top) =>
        reachable.FirstOrDefault(peer => peer.State.Bytes > _shrunkTo)
        ?? reachable.FirstOrDefault(peer => peer.State.SearchedAt is null)
        ?? reachable.Where(peer => context.Now - peer.State.SearchedAt >= (peer.IsIdle && peer.State.ConfirmedFor == top ? IdleInterval : Interval))
            .MinBy(peer => peer.State.SearchedAt);

    /// <returns>False if the search has ended.</returns>
    private bool SendRound(Search search)
    {
        if (!search.Rounds.MoveNext())
        {
            return false;
        }

        MtuRound round = search.Rounds.Current;
        foreach (int size in round.Sizes)
        {
            context.Send(search.Peer.Target, ProbePurpose.Mtu, size - overhead, _ => round.Answered.Add(size));
        }

        return true;
    }

    private void Conclude(Search search, MtuTarget[] all)
    {
        (MtuState state, int? found) = (search.Peer.State, search.Sizes.Result);
        int? shrunkTo = found < search.Known ? found : null;
        if (shrunkTo is { } second && _shrunkTo is { } first)
        {
            // Two in a row point to this host's uplink. The other paths are taken to be as narrow at once, not after a round that has a second per host.
            _widest = Math.Min(_widest, Math.Max(first, second));
            Array.ForEach([.. all.Where(peer => peer.State.Bytes > _widest)], peer => peer.State.Forget());
        }

        (_shrunkTo, state.SearchedAt, state.ConfirmedFor) = (shrunkTo, context.Now, found is null ? null : search.Top);
        if (found is { } size)
        {
            state.Bytes = size < search.Top ? size : AsLink;
            _widest = Math.Max(_widest, state.Bytes.Value);
        }
    }

    private void Summarize(MtuTarget[] all)
    {
        foreach (MtuState ended in _former!.Select(peer => peer.State).Except(all.Select(peer => peer.State)))
        {
            ended.Forget();
        }

        _former = all;
        SortedDictionary<NodeId, int> sizes = new(all.Where(peer => peer.State.Bytes is not null).ToDictionary(peer => peer.Target.Peer, peer => peer.State.Bytes!.Value));
        _widest = sizes.Count > 0 && sizes.Count == all.Length ? sizes.Values.Max() : _widest;
        Known = MeasuredMtus.Of(_widest, sizes);
    }

    private sealed record Search(MtuTarget Peer, int Top, int Known, MtuSearch Sizes, IEnumerator<MtuRound> Rounds);
}

/// <summary>A path whose MTU is measured.</summary>
/// <param name="IsIdle">It may be metered, and carries no packets of containers.</param>
internal sealed record MtuTarget(ProbeTarget Target, MtuState State, bool IsReachable, bool IsIdle);
