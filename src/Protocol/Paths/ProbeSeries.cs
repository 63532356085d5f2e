namespace MeshNet.Protocol.Paths;

/// <summary>The recent results of the probes on one path. The owner decides how many misses fail the path.</summary>
internal sealed class ProbeSeries
{
    /// <summary>The weight of a round trip after a <see cref="LongPause"/>. With the usual one, an idle path would show its former round trip for minutes.</summary>
    private const double GainAfterPause = 0.5;

    private static readonly TimeSpan LongPause = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Never = TimeSpan.MinValue / 2;

    private TimeSpan _silentSince;

    /// <summary>Probes in a row without an answer, including those in flight.</summary>
    public int Misses { get; private set; }

    /// <summary>Answers since the path last failed.</summary>
    public int Answers { get; private set; }

    public bool HasFailed { get; private set; }

    public bool IsUp => Answers > 0;

    /// <summary>When the last probe was counted.</summary>
    public TimeSpan ProbedAt { get; private set; } = Never;

    public TimeSpan AnsweredAt { get; private set; } = Never;

    public RoundTrip RoundTrip { get; } = new();

    /// <summary>Counts a probe, which is a miss until an answer comes.</summary>
    public void Probed(TimeSpan now) => (_silentSince, ProbedAt) = (Misses++ == 0 ? now : _silentSince, now);

    /// <param name="roundTrip">Null for a probe that tests one direction only.</param>
    public void Answered(TimeSpan now, TimeSpan? roundTrip)
    {
        if (roundTrip is { } sample)
        {
            RoundTrip.Add(sample, now - AnsweredAt > LongPause ? GainAfterPause : RoundTrip.DefaultGain);
        }

        (Misses, HasFailed, Answers, AnsweredAt) = (0, false, Math.Min(Answers + 1, byte.MaxValue), now);
    }

    /// <summary>Fails the path after so many misses and so long a silence. Counting probes keeps a pause of this daemon from failing it.</summary>
    public void FailAfter(TimeSpan now, int misses, TimeSpan silence)
    {
        if (Misses >= misses && now - _silentSince >= silence + (RoundTrip.Smoothed ?? TimeSpan.Zero))
        {
            (HasFailed, Answers) = (true, 0);
        }
    }

    public void ForgetMisses() => (Misses, HasFailed) = (0, false);
}
