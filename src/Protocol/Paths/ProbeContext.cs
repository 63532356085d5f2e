namespace MeshNet.Protocol.Paths;

/// <summary>What the parts of one <see cref="PathProber"/> share: the peers' states, the probes in flight, and the effects of the current input.</summary>
internal sealed class ProbeContext(ulong firstProbeId)
{
    private readonly PendingProbes<Action<TimeSpan>> _pending = new(firstProbeId, capacity: 2048);
    private List<PathEffect> _effects = [];

    /// <summary>Only the peers that something is probed for.</summary>
    public SortedDictionary<NodeId, PeerState> Peers { get; } = [];

    /// <summary>Monotonic, of the current input.</summary>
    public TimeSpan Now { get; set; }

    public PeerState StateOf(NodeId peer) => Peers.GetValueOrDefault(peer) ?? (Peers[peer] = new(peer));

    public ulong NewProbeId() => _pending.Add(null);

    /// <summary>Sends a probe that the far end answers.</summary>
    /// <param name="answered">Called with the time of the answer.</param>
    public void Send(ProbeTarget target, ProbePurpose purpose, int bytes, Action<TimeSpan> answered) => Add(new PathProbe(_pending.Add(answered), target, purpose, bytes));

    public void Answered(TimeSpan at, uint id) => _pending.Take(id)?.Invoke(at);

    public void Add(PathEffect effect) => _effects.Add(effect);

    public List<PathEffect> TakeEffects()
    {
        (List<PathEffect> effects, _effects) = (_effects, []);
        return effects;
    }
}
