namespace MeshNet.Protocol.Paths;

/// <summary>Judges one path by its pings.</summary>
internal sealed class TunnelCheck
{
    /// <summary>With 2 % loss in each direction, a path that works misses so many in a row once in two days.</summary>
    private const int MissesMax = 4;

    private static readonly TimeSpan SilenceMax = TimeSpan.FromSeconds(1.4);

    private readonly RoundTrip _roundTrip = new();
    private TimeSpan _silentSince;
    private int _unanswered;

    /// <summary>Answers since it last failed.</summary>
    public int Answers { get; private set; }

    public bool HasFailed { get; private set; }

    public bool IsUp => Answers > 0;

    /// <summary>Its last two pings have no answer yet, so it is pinged at every tick until that is settled.</summary>
    public bool IsInDoubt => !HasFailed && (_unanswered > 1 || !IsUp);

    public TimeSpan? RoundTrip => IsUp ? _roundTrip.Smoothed : null;

    public void Sent(TimeSpan now) => _silentSince = _unanswered++ == 0 ? now : _silentSince;

    public void Answered(TimeSpan roundTrip)
    {
        (_unanswered, HasFailed, Answers) = (0, false, Math.Min(Answers + 1, byte.MaxValue));
        _roundTrip.Add(roundTrip);
    }

    /// <summary>Pings are counted, so that a pause of this daemon fails no path.</summary>
    public void Judge(TimeSpan now)
    {
        if (_unanswered >= MissesMax && now - _silentSince >= SilenceMax + (_roundTrip.Smoothed ?? TimeSpan.Zero))
        {
            (HasFailed, Answers) = (true, 0);
        }
    }
}
