namespace MeshNet.Protocol.Membership;

/// <summary>One member under suspicion: who accuses it, and when it counts as dead unless it refutes. Only a witness probes the suspect.</summary>
internal sealed class Suspicion
{
    /// <summary>The others wait this many times as long as a witness, whose verdict they expect.</summary>
    private const int BystanderStretch = 2;

    private TimeSpan _startedAt;
    private readonly TimeSpan _shortest;
    private readonly TimeSpan _longest;
    private readonly int _needed;
    private readonly double _stretch;
    private readonly TimeSpan _inquiryInterval;
    private readonly List<NodeId> _accusers = [];
    private int _inquiriesLeft;

    /// <param name="stretch">
    /// At least 1. Nodes that learnt of the suspicion by gossip wait slightly longer than its originator, so that a death is declared once, not by all nodes at the
    /// same instant.
    /// </param>
    public Suspicion(SwimOptions options, int members, TimeSpan now, NodeId accuser, double stretch)
    {
        _startedAt = now;
        _stretch = stretch;
        _shortest = SuspicionTimeout.Shortest(options, members);
        _longest = _shortest * options.SuspicionMaxMultiplier;
        // The suspect and the first accuser cannot confirm; with no other members there is nothing to wait for.
        _needed = Math.Min(options.SuspicionConfirmations, Math.Max(0, members - 2));
        _accusers.Add(accuser);
        _inquiriesLeft = options.SuspicionInquiries;
        _inquiryInterval = _shortest / (options.SuspicionInquiries + 1);
    }

    /// <summary>This node probes the suspect, and tells all members if it dies.</summary>
    public bool IsWitness { get; private set; }

    public IReadOnlyCollection<NodeId> Accusers => _accusers;

    /// <summary>Further accusers change nothing.</summary>
    public bool IsConfirmed => _accusers.Count > _needed;

    /// <summary>When this node probes the suspect to confirm the suspicion; null if it does not, or has.</summary>
    public TimeSpan? ConfirmAt { get; set; }

    /// <summary>When the suspect counts as dead.</summary>
    public TimeSpan Deadline =>
        _startedAt + (SuspicionTimeout.Length(_shortest, _longest, _accusers.Count - 1, _needed) * _stretch * (IsWitness ? 1 : BystanderStretch));

    /// <summary>When this node next probes the suspect itself; null after the last attempt.</summary>
    public TimeSpan? NextInquiry { get; private set; }

    public TimeSpan NextDue
    {
        get
        {
            TimeSpan due = Deadline;
            due = NextInquiry < due ? NextInquiry.Value : due;
            return ConfirmAt < due ? ConfirmAt.Value : due;
        }
    }

    public void Witness(TimeSpan now)
    {
        if (!IsWitness)
        {
            IsWitness = true;
            NextInquiry = _inquiriesLeft > 0 ? now + _inquiryInterval : null;
        }
    }

    public void Inquired(TimeSpan now) => NextInquiry = --_inquiriesLeft > 0 ? now + _inquiryInterval : null;

    /// <summary>False if this accuser is known or enough have confirmed: the claim need not be gossiped.</summary>
    public bool IsNews(NodeId accuser) => !IsConfirmed && !_accusers.Contains(accuser);

    public void Confirm(NodeId accuser) => _accusers.Add(accuser);

    public void Postpone(TimeSpan by) => _startedAt += by;
}

/// <summary>The arithmetic of suspicion (Lifeguard, Dadgar et al. 2018, section IV-B).</summary>
public static class SuspicionTimeout
{
    /// <summary>The minimum time to refute. Like gossip latency, it grows with the logarithm of the mesh's size.</summary>
    public static TimeSpan Shortest(SwimOptions options, int members) =>
        options.ProbeInterval * (options.SuspicionMultiplier * Math.Max(1, Math.Log10(Math.Max(1, members)) / 2));

    /// <summary>
    /// The total length of a suspicion that this many independent accusers beyond the first have confirmed: the longest with none,
    /// falling with the logarithm of their number to the shortest at <paramref name="needed"/>.
    /// </summary>
    public static TimeSpan Length(TimeSpan shortest, TimeSpan longest, int confirmed, int needed)
    {
        if (confirmed >= needed)
        {
            return shortest;
        }

        double fallen = Math.Log(confirmed + 1) / Math.Log(needed + 1);
        TimeSpan length = longest - ((longest - shortest) * fallen);
        return length > shortest ? length : shortest;
    }
}
