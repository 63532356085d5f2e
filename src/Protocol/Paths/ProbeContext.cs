namespace MeshNet.Protocol.Paths;

/// <summary>What the parts of one <see cref="PathProber"/> share: the peers' states, the probes in flight, and the effects of the current input.</summary>
internal sealed class ProbeContext(ulong firstProbeId)
{
    /// <summary>An answer counts however late it is, until this many later probes have displaced its own.</summary>
    private const uint PendingMax = 2048;

    private readonly Dictionary<uint, Action<TimeSpan>> _pending = [];
    private List<PathEffect> _effects = [];
    private ulong _lastProbeId = firstProbeId;

    /// <summary>Only the peers that something is probed for.</summary>
    public SortedDictionary<NodeId, PeerState> Peers { get; } = [];

    /// <summary>Monotonic, of the current input.</summary>
    public TimeSpan Now { get; set; }

    public PeerState StateOf(NodeId peer) => Peers.GetValueOrDefault(peer) ?? (Peers[peer] = new(peer));

    public ulong NewProbeId()
    {
        _pending.Remove((uint)(++_lastProbeId - PendingMax));
        return _lastProbeId;
    }

    /// <summary>Sends a probe that the far end answers.</summary>
    /// <param name="answered">Called with the time of the answer.</param>
    public void Send(ProbeTarget target, ProbePurpose purpose, int bytes, Action<TimeSpan> answered)
    {
        ulong id = NewProbeId();
        _pending[(uint)id] = answered;
        Add(new PathProbe(id, target, purpose, bytes));
    }

    public void Answered(TimeSpan at, uint id)
    {
        if (_pending.Remove(id, out Action<TimeSpan>? answered))
        {
            answered(at);
        }
    }

    public void Add(PathEffect effect) => _effects.Add(effect);

    public List<PathEffect> TakeEffects()
    {
        (List<PathEffect> effects, _effects) = (_effects, []);
        return effects;
    }
}
