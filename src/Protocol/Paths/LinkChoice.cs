namespace MeshNet.Protocol.Paths;

/// <summary>
/// Chooses among one peer's addresses. It leaves a link only when the peer answers on another path, never because it is silent: its daemon alone may be down, and the
/// containers' packets follow this choice (I2).
/// </summary>
internal sealed class LinkChoice(Member member)
{
    /// <summary>Unanswered probes in a row after which gossip avoids a link.</summary>
    private const int MissesMax = 3;

    /// <summary>Answers in a row that another path needs to replace the current one.</summary>
    private const int AnswersMin = 3;

    /// <summary>The same while the current one is silent. One is too few: a daemon that has restarted answers on all at once.</summary>
    private const int FailoverAnswersMin = 2;

    private static readonly BackOff s_scanIntervals = new(LinkProbes.Interval, TimeSpan.FromSeconds(16));

    /// <summary>Of the addresses that could replace the current one. One miss fails them.</summary>
    private readonly Dictionary<IPEndPoint, ProbeSeries> _others = [];
    private int _scans;
    private int _relayedAnswers;

    public Member Member { get; set; } = member;

    /// <summary>Its addresses, the best first.</summary>
    public ImmutableArray<IPEndPoint> Candidates { get; private set; } = [];

    /// <summary>Null until one has answered.</summary>
    public PeerLink? Current { get; private set; }

    /// <summary>Of the current link.</summary>
    public ProbeSeries Probes { get; } = new();

    public TimeSpan ProbedAt { get; private set; } = TimeSpan.MinValue / 2;

    public TimeSpan NextScan { get; private set; }

    public bool IsUsable => Current is not null && Probes.Misses <= MissesMax;

    /// <summary>Takes a link that was verified before this start, or by the peer's own packets.</summary>
    public void Adopt(PeerLink link) => Current = link;

    public void SetCandidates(ImmutableArray<IPEndPoint> candidates)
    {
        if (!candidates.SequenceEqual(Candidates))
        {
            Candidates = candidates;
            Current = Current is not null && candidates.Contains(Current.Remote) ? Current : null;
            _others.Clear();
            Rescan();
        }
    }

    public void Rescan() => (NextScan, _scans) = (TimeSpan.Zero, 0);

    /// <summary>The addresses to probe now: the current one, and at a scan those that could replace it.</summary>
    public List<IPEndPoint> TakeProbes(TimeSpan now)
    {
        ProbedAt = now;
        if (Current is not null)
        {
            Probes.Probed(now);
            if (Probes.Misses == MissesMax)
            {
                Rescan();
            }
        }

        List<IPEndPoint> due = Current is null ? [] : [Current.Remote];
        if (now >= NextScan)
        {
            NextScan = now + s_scanIntervals.After(++_scans);
            foreach (IPEndPoint other in Candidates.Where(IsWorthTrying))
            {
                SeriesOf(other).FailAfter(now, misses: 1, TimeSpan.Zero);
                SeriesOf(other).Probed(now);
                due.Add(other);
            }
        }

        return due;
    }

    public void Answered(TimeSpan now, PeerLink link, TimeSpan roundTrip)
    {
        if (!Candidates.Contains(link.Remote))
        {
            return;
        }

        ProbeSeries series = SeriesOf(link.Remote);
        series.ForgetMisses();
        if (Current is not null && !Current.Remote.Equals(link.Remote))
        {
            if (!IsWorthTrying(link.Remote))
            {
                return;
            }

            series.Answered(now, roundTrip: null);
            if (series.Answers < (Probes.Misses >= MissesMax ? FailoverAnswersMin : AnswersMin))
            {
                Rescan();
                return;
            }

            _others.Clear();
        }
        else if (Probes.Misses >= MissesMax)
        {
            _others.Clear();
        }

        (Current, _relayedAnswers) = (link, 0);
        Probes.Answered(now, roundTrip);
    }

    public void AnsweredThroughRelay()
    {
        if (Probes.Misses >= MissesMax && ++_relayedAnswers >= AnswersMin)
        {
            (Current, _relayedAnswers) = (null, 0);
            Probes.ForgetMisses();
        }
    }

    private ProbeSeries SeriesOf(IPEndPoint other) => _others.GetValueOrDefault(other) ?? (_others[other] = new());

    private bool IsWorthTrying(IPEndPoint other) =>
        Current is null || (!other.Equals(Current.Remote) && (Probes.Misses >= MissesMax || Candidates.IndexOf(other) < Candidates.IndexOf(Current.Remote)));
}
