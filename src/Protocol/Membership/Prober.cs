namespace MeshNet.Protocol.Membership;

/// <summary>Probes one member per interval, and new suspects at once, directly and indirectly; suspects those that do not ack.</summary>
internal sealed class Prober(SwimContext context, Broadcaster broadcaster, MembershipRules rules, Heartbeats heartbeats)
{
    /// <summary>The limit on concurrent unscheduled probes.</summary>
    private const int InFlightMax = 64;

    /// <summary>How long a probe without a direct ack keeps the full probe rate: other members may have failed too.</summary>
    private static readonly TimeSpan AlertTime = TimeSpan.FromSeconds(10);

    /// <summary>How often a probe that heartbeats stand in for is sent anyway, to measure a round trip.</summary>
    private static readonly TimeSpan RemeasureInterval = TimeSpan.FromMinutes(3);

    private readonly ProbeSchedule _schedule = new(context);
    private readonly SortedDictionary<uint, ProbeInFlight> _inFlight = [];
    private TimeSpan _nextProbeAt;
    private TimeSpan _alertUntil;
    private TimeSpan _remeasureAt;

    public ProbeRoundTrips RoundTrips { get; } = new(context);

    public long Sent { get; private set; }

    public long Failed { get; private set; }

    public TimeSpan NextDue
    {
        get
        {
            TimeSpan due = _nextProbeAt;
            foreach (ProbeInFlight probe in _inFlight.Values)
            {
                due = DueAt(probe) < due ? DueAt(probe) : due;
            }

            return due;
        }
    }

    /// <summary>Adds jitter, so that nodes that start together do not probe together.</summary>
    public void Start() => _nextProbeAt = context.Now + (context.Options.ProbeInterval * context.Random.NextFraction());

    public void Advance()
    {
        if (_inFlight.Count > 0)
        {
            List<KeyValuePair<uint, ProbeInFlight>> due = [.. _inFlight.Where(probe => DueAt(probe.Value) <= context.Now)];
            foreach ((uint sequence, ProbeInFlight probe) in due)
            {
                Escalate(sequence, probe);
            }
        }

        if (_nextProbeAt <= context.Now)
        {
            if (!context.IsLeaving && NextTarget() is { } target)
            {
                Probe(target);
            }

            // A host behind NAT may have a metered link, and its probes are twice as large in their envelopes.
            bool isCalm = (!context.IsSmall || context.Table.Self.IsOutboundOnly) && (context.Now >= _alertUntil || context.Lag.IsBehind);
            _nextProbeAt = context.Now + context.Health.Stretch(context.Options.ProbeInterval * (isCalm && _schedule.TrySkipRound() ? 2 : 1));
        }
    }

    /// <summary>Probes members that others suspect. A node that is behind would confirm any suspicion, so it leaves that to others.</summary>
    public void ProbeFreshSuspects()
    {
        if (context.FreshSuspects.Count == 0)
        {
            return;
        }

        foreach (NodeId id in context.FreshSuspects)
        {
            if (context.Table.Find(id) is { Status: MemberStatus.Suspect } suspect && !context.Lag.IsBehind)
            {
                ProbeOutOfTurn(suspect);
            }
        }

        context.FreshSuspects.Clear();
    }

    /// <summary>Probes the members whose heartbeats are late, and lets this node's own go on.</summary>
    public void FollowHeartbeats()
    {
        heartbeats.TakeLate().ForEach(ProbeOutOfTurn);
        heartbeats.Vouch(_nextProbeAt);
    }

    public void Answered(NodeId from, uint sequence)
    {
        RoundTrips.Answered(from, sequence);
        if (_inFlight.TryGetValue(sequence, out ProbeInFlight? probe) && probe.MayAnswer(from))
        {
            _inFlight.Remove(sequence);
            context.Health.Improve();
            if (from != probe.Target)
            {
                RoundTrips.AnsweredIndirectly(probe.Target);
            }
        }
    }

    public void Nacked(NodeId from, uint sequence)
    {
        if (_inFlight.TryGetValue(sequence, out ProbeInFlight? probe))
        {
            probe.Nack(from);
        }
    }

    /// <summary>Drops pending probes after a local stall: their acks may still be unread.</summary>
    public void Abandon() => _inFlight.Clear();

    private TimeSpan DueAt(ProbeInFlight probe) => probe.NextDue + context.Lag.Grace;

    /// <summary>Null if heartbeats stand in for this probe. They carry no updates, and restore no health.</summary>
    private Member? NextTarget()
    {
        bool isSelfWatched = context.Table.IsWatched(context.Table.Self);
        Member? target = _schedule.Next();
        if (target is null || !(isSelfWatched || context.Table.IsWatched(target)))
        {
            return target;
        }

        bool isAtRest = broadcaster.Waiting == 0 && context.Health.Score == 0 && context.Now >= _alertUntil;
        if (isAtRest && RoundTrips.Has(target.Id) && context.Now < _remeasureAt)
        {
            // The ring makes up for the random probes that its members no longer get from watched hosts.
            return isSelfWatched ? null : _schedule.NextInRing();
        }

        _remeasureAt = context.Now + RemeasureInterval;
        return target;
    }

    private void ProbeOutOfTurn(Member target)
    {
        if (_inFlight.Count < InFlightMax
            && !context.IsLeaving
            && !_inFlight.Values.Any(probe => probe.Target == target.Id))
        {
            Probe(target);
        }
    }

    private void Probe(Member target)
    {
        TimeSpan timeout = context.Health.Stretch(RoundTrips.TimeoutFor(target));
        uint sequence = context.NextSequence();
        RoundTrips.Sent(sequence, target.Id);
        _inFlight[sequence] = new ProbeInFlight(target.Id, context.Now, timeout, context.Options.DirectRepeats);
        Send(sequence, target);
        Sent++;
    }

    private void Send(uint sequence, Member target)
    {
        List<MemberClaim> claims = broadcaster.Piggyback(broadcaster.BuddyClaim(target.Id));
        context.Send(target, new Probe(sequence, target.Id, context.Table.Hash, Introduces: false, claims));
    }

    /// <summary>No direct ack: repeats the probe, probes indirectly, and finally suspects the target.</summary>
    private void Escalate(uint sequence, ProbeInFlight probe)
    {
        if (!context.Table.TryGet(probe.Target, out MemberEntry entry) || !entry.IsReachable)
        {
            _inFlight.Remove(sequence);
            return;
        }

        if (probe.AskedHelpers && probe.FinalDeadline <= context.Now)
        {
            GiveUp(sequence, probe);
            return;
        }

        if (!probe.AskedHelpers)
        {
            _alertUntil = context.Now + AlertTime;
            AskHelpers(sequence, probe, entry.Member);
            ProbeBehind(entry.Member);
        }

        if (probe.TryRepeat())
        {
            Send(sequence, entry.Member);
        }
    }

    /// <summary>
    /// Nobody notices a host that dies together with its relays. So after a relay's missed ack the other relays of its
    /// hosts are probed, and after the last one's those hosts. A host that is not open may only have lost that relay.
    /// </summary>
    private void ProbeBehind(Member relay)
    {
        MemberTable table = context.Table;
        if (table.Self.IsOutboundOnly || context.Lag.IsBehind)
        {
            return;
        }

        foreach (Member host in table.OutboundOnly.Where(host => host.IsWatchedBy(relay)))
        {
            Member next = host.Reach.Relays.Where(id => !IsInDoubt(id)).Select(table.Find).FirstOrDefault() ?? host;
            if (next.Id != table.Self.Id)
            {
                ProbeOutOfTurn(next);
            }
        }
    }

    private bool IsInDoubt(NodeId id) => context.Table.Find(id) is not { Status: MemberStatus.Alive }
        || _inFlight.Values.Any(probe => probe.Target == id && probe.AskedHelpers);

    private void AskHelpers(uint sequence, ProbeInFlight probe, Member target)
    {
        List<Member> candidates =
            [.. context.Table.Reachable.Where(member => member.Id != target.Id && member.Status == MemberStatus.Alive)];
        probe.Ask(context.Sample(candidates, context.Options.IndirectProbes));
        foreach (Member helper in probe.Helpers)
        {
            List<MemberClaim> claims = broadcaster.Piggyback(broadcaster.BuddyClaim(helper.Id));
            context.Send(helper, new ProbeRequest(sequence, target.Id, target.Address, claims));
        }
    }

    private void GiveUp(uint sequence, ProbeInFlight probe)
    {
        _inFlight.Remove(sequence);
        Failed++;
        context.Health.Worsen(probe.Helpers.Count == 0 ? 1 : probe.SilentHelpers);
        if (!context.IsLeaving)
        {
            rules.Accuse(probe.Target);
        }
    }
}
