namespace MeshNet.Protocol.Membership;

/// <summary>Measures the round trip to each member from its acks, also those that come too late, and stretches the probe timeout on slow paths.</summary>
internal sealed class ProbeRoundTrips(SwimContext context)
{
    private const int SentMax = 64;

    /// <summary>So many indirect acks in a row are a blocked path, and no longer packet loss.</summary>
    private const int IndirectAcksMin = 5;

    /// <summary>A member that answers later than this is overloaded, not far away.</summary>
    private static readonly TimeSpan RoundTripMax = TimeSpan.FromSeconds(1.5);

    private readonly List<(uint Sequence, NodeId Target, TimeSpan At)> _sent = [];
    private readonly SortedDictionary<NodeId, (TimeSpan Last, TimeSpan Before)> _samples = [];

    /// <summary>How often in a row a member has answered only through another. Its samples are out of date.</summary>
    private readonly SortedDictionary<NodeId, int> _indirect = [];

    public ImmutableSortedDictionary<NodeId, TimeSpan> All => _samples
        .Where(member => !_indirect.ContainsKey(member.Key))
        .ToImmutableSortedDictionary(member => member.Key, member => Estimate(member.Value));

    /// <summary>Twice the round trip, which leaves room for jitter. A relayed path is not known to be short until it was measured.</summary>
    public TimeSpan TimeoutFor(Member target)
    {
        TimeSpan least = context.Options.ProbeTimeout;
        TimeSpan roundTrip = _samples.TryGetValue(target.Id, out (TimeSpan, TimeSpan) samples) ? Estimate(samples)
            : target.IsOutboundOnly || context.Table.Self.IsOutboundOnly ? least
            : TimeSpan.Zero;
        return 2 * roundTrip > least ? 2 * roundTrip : least;
    }

    public bool Has(NodeId member) => _samples.ContainsKey(member);

    public void Sent(uint sequence, NodeId target)
    {
        if (_sent.Count == SentMax)
        {
            _sent.RemoveAt(0);
        }

        _sent.Add((sequence, target, context.Now));
    }

    public void Answered(NodeId from, uint sequence)
    {
        if (_sent.FindLastIndex(probe => probe.Sequence == sequence && probe.Target == from) is not (>= 0 and var index))
        {
            return;
        }

        TimeSpan sample = context.Now - _sent[index].At;
        _sent.RemoveAt(index);
        EndIndirect(from);
        if (sample <= RoundTripMax)
        {
            _samples[from] = (sample, _samples.TryGetValue(from, out (TimeSpan Last, TimeSpan) former) ? former.Last : sample);
        }
    }

    public void AnsweredIndirectly(NodeId member)
    {
        _indirect[member] = _indirect.GetValueOrDefault(member) + 1;
        if (_indirect[member] == IndirectAcksMin)
        {
            context.Table.Annotate(view => view with { Indirect = view.Indirect.Add(member) });
        }
    }

    public void Forget(NodeId member)
    {
        _samples.Remove(member);
        EndIndirect(member);
    }

    private void EndIndirect(NodeId member)
    {
        if (_indirect.Remove(member, out int acks) && acks >= IndirectAcksMin)
        {
            context.Table.Annotate(view => view with { Indirect = view.Indirect.Remove(member) });
        }
    }

    /// <summary>The smaller of two, because the ack of a repeated probe looks slow.</summary>
    private static TimeSpan Estimate((TimeSpan Last, TimeSpan Before) samples) => samples.Last < samples.Before ? samples.Last : samples.Before;
}
