namespace MeshNet.Protocol.AdminCluster;

/// <summary>A clock that stands still during a hold-down, so that no timeout expires because of the time in which nothing was done.</summary>
internal sealed class HoldDownClock
{
    private TimeSpan _monotonic;
    private TimeSpan _left;

    public TimeSpan Now { get; private set; }

    public bool IsHeld => _left > TimeSpan.Zero;

    public void Advance(TimeSpan monotonic)
    {
        TimeSpan passed = monotonic - _monotonic;
        TimeSpan held = passed < _left ? passed : _left;
        (_monotonic, _left, Now) = (monotonic, _left - held, Now + passed - held);
    }

    /// <summary>Begins or extends a hold-down, of which no more than the limit is ever left.</summary>
    public void Hold(TimeSpan time, TimeSpan limit) => _left = _left + time < limit ? _left + time : limit;

    /// <summary>The monotonic time at which this clock runs and shows the given time, unless it is held again.</summary>
    public TimeSpan MonotonicAt(TimeSpan time) => _monotonic + _left + (time - Now);
}
