namespace MeshNet.Actors.Transport;

/// <summary>
/// Rate-limits rejects: enough to diagnose a mistyped token, too few to reflect a flood. The framework's limiters read
/// the real clock, so they cannot run in the simulator.
/// </summary>
internal sealed class RejectLimiter
{
    private const int PerSecond = 10;

    private TimeSpan _secondBegan;
    private int _inSecond;

    public bool TryTake(TimeSpan now)
    {
        if (now - _secondBegan >= TimeSpan.FromSeconds(1))
        {
            _secondBegan = now;
            _inSecond = 0;
        }

        return ++_inSecond <= PerSecond;
    }
}
