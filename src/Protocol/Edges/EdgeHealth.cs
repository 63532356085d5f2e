namespace MeshNet.Protocol.Edges;

public enum EdgeState
{
    /// <summary>The edge's file lacks this host.</summary>
    Unlisted,

    Connecting,

    /// <summary>The server answers, and has the rules of the newest file.</summary>
    Connected,

    /// <summary>The server answers, but has another file's rules, or none.</summary>
    Outdated,

    /// <summary>The server answers, but forwards nothing.</summary>
    Blocked,

    Unreachable,
}

/// <summary>Decides, tick by tick, what to ping in a tunnel to an edge, and when to start a new handshake.</summary>
public sealed class EdgeHealth
{
    /// <summary>The server replaces a host that it has not heard for this many ticks.</summary>
    public const int LeaseTicks = 3;

    /// <summary>WireGuard itself needs 15 s to notice that the server has lost the session.</summary>
    private const int QuietTicksBeforeDial = 2;

    private const int TicksBetweenDials = 3;
    private const int MissesMax = 5;
    private const int TicksBetweenLoops = 5;
    private const int LostLoopsMax = 3;

    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private long _ticks;
    private long _nextDial;
    private long _received;
    private long _fileSince;
    private long? _fileAnswered;
    private long? _serverAnswered;
    private int _lostLoops;
    private bool _isLoopOut;
    private bool _hasLoop;
    private IPAddress _file = IPAddress.None;

    public EdgeState State => this switch
    {
        _ when _lostLoops >= LostLoopsMax && IsRecent(_serverAnswered) => EdgeState.Blocked,
        _ when IsRecent(_fileAnswered) => EdgeState.Connected,
        _ when IsRecent(_fileSince) => EdgeState.Connecting,
        _ when IsRecent(_serverAnswered) => EdgeState.Outdated,
        _ => EdgeState.Unreachable,
    };

    /// <summary>A healthy tunnel needs one ping. The second tells a wrong file from a dead server.</summary>
    public ImmutableArray<IPAddress> Targets
    {
        get
        {
            ImmutableArray<IPAddress> usual = _ticks - _fileAnswered <= 1 ? [_file] : [_file, EdgeAddresses.Server];
            return (_ticks % TicksBetweenLoops) switch
            {
                0 => [.. usual, EdgeAddresses.Loop],
                2 when _isLoopOut => [.. usual, EdgeAddresses.HasLoop],
                _ => usual,
            };
        }
    }

    /// <summary>A ping to <see cref="EdgeAddresses.Loop"/> has come back.</summary>
    public void Looped()
    {
        _isLoopOut = false;
        _lostLoops = 0;
    }

    public void Follow(EdgeRecord edge)
    {
        IPAddress file = EdgeAddresses.OfFile(edge);
        if (!file.Equals(_file))
        {
            _file = file;
            _fileSince = _ticks;
            _fileAnswered = null;
        }
    }

    /// <param name="received">WireGuard's count of bytes from the server. A busy tunnel may lose its pings.</param>
    /// <param name="canDial">The server's address is known.</param>
    /// <returns>Whether to start a new handshake, which resets that count.</returns>
    public bool Tick(long received, bool canDial)
    {
        _ticks++;
        if (_ticks % TicksBetweenLoops == 0)
        {
            // A ping counts as lost only if the server has shown since that it has the rule for it.
            _lostLoops = Math.Clamp(_lostLoops + (_isLoopOut && _hasLoop ? 1 : -1), 0, LostLoopsMax + 1);
            _isLoopOut = true;
            _hasLoop = false;
        }

        if (received != _received)
        {
            _received = received;
            _nextDial = _ticks + QuietTicksBeforeDial;
        }

        if (_ticks < _nextDial || !canDial)
        {
            return false;
        }

        _received = 0;
        _nextDial = _ticks + TicksBetweenDials;
        return true;
    }

    public void Answered(IPAddress target)
    {
        _serverAnswered = _ticks;
        _hasLoop |= target.Equals(EdgeAddresses.HasLoop);
        _fileAnswered = target.Equals(_file) ? _ticks : _fileAnswered;
    }

    private bool IsRecent(long? tick) => _ticks - tick <= MissesMax;
}
