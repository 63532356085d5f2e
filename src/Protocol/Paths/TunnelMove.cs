namespace MeshNet.Protocol.Paths;

/// <summary>
/// Moves a working tunnel to a private network that has come up between its hosts, and back at once if WireGuard's port
/// is closed there.
/// </summary>
internal sealed class TunnelMove
{
    /// <summary>A packet that is still on the former path makes WireGuard roam back, so one try is too few.</summary>
    private const int TriesMax = 8;

    private const int MissesMax = 2;

    /// <summary>Lost pings look like a closed port. But at a closed port, each try interrupts the traffic.</summary>
    private const int FailuresMax = 3;

    private static readonly TimeSpan s_pauseAfterFailure = TimeSpan.FromSeconds(30);
    private static readonly BackOff s_pauses = new(TimeSpan.FromSeconds(2), TimeSpan.FromMinutes(2));

    private IPEndPoint? _goal;
    private int _tries;
    private int _failures;
    private TimeSpan _nextTry;

    /// <summary>Set until the last try has an answer.</summary>
    private (IPEndPoint Endpoint, TimeSpan At)? _left;

    /// <param name="goal">The peer's endpoint on the private network; null if there is none.</param>
    /// <param name="current">As the device has it.</param>
    /// <param name="pings">Of the direct path.</param>
    /// <returns>The endpoint to dial now, if any.</returns>
    public IPEndPoint? Next(TimeSpan now, IPEndPoint? goal, IPEndPoint? current, ProbeSeries pings)
    {
        if (_left is { } left && pings.AnsweredAt <= left.At)
        {
            if (pings.Misses < MissesMax)
            {
                return null;
            }

            _left = null;
            _failures++;
            _nextTry = now + s_pauseAfterFailure;
            return left.Endpoint;
        }

        _left = null;
        bool answers = pings is { IsUp: true, Misses: 0 };
        if (!Equals(goal, _goal) || (answers && Equals(goal, current)))
        {
            _goal = goal;
            _tries = 0;
            _failures = 0;
        }

        bool isDue = answers && _tries < TriesMax && _failures < FailuresMax && now >= _nextTry;
        if (!isDue || goal is null || current is null || goal.Equals(current))
        {
            return null;
        }

        _left = (current, now);
        _nextTry = now + s_pauses.After(++_tries);
        return goal;
    }
}
