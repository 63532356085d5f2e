namespace MeshNet.Protocol.Mesh;

/// <summary>How often <see cref="MeshStateMachine"/> gets a tick, and how often its view is published and its replicas are written.</summary>
public sealed class GossipPace
{
    /// <summary>While there is work.</summary>
    public static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>How long the fast ticks outlast the work. A timeout that expires later may be late by one idle tick.</summary>
    private static readonly TimeSpan BusyTime = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan IdleTickIntervalMax = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan ViewHoldMax = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan ChurnTimeMin = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan ChurnTimeMax = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ChurnTimePerPeer = TimeSpan.FromMilliseconds(100);

    private TimeSpan _busyUntil;
    private ImmutableArray<NodeId> _peers = [];
    private TimeSpan _lastChange = -ChurnTimeMax;
    private TimeSpan _churnUntil;
    private TimeSpan _lastView = -ViewHoldMax;

    /// <summary>
    /// Changes of the peers within this time are churn, which lasts as long after the last one. It grows with the mesh, whose joins come more slowly under load: the
    /// postponed work must not start between them.
    /// </summary>
    private TimeSpan ChurnTime => TimeSpan.FromTicks(Math.Clamp(ChurnTimePerPeer.Ticks * _peers.Length, ChurnTimeMin.Ticks, ChurnTimeMax.Ticks));

    /// <summary>One tick for each round of anti-entropy: a wake-up costs more than an idle tick's work.</summary>
    public static TimeSpan IdleTickInterval(MeshSettings settings) =>
        TimeSpan.FromTicks(Math.Clamp(settings.AntiEntropyInterval.Ticks, TickInterval.Ticks, IdleTickIntervalMax.Ticks));

    public bool IsBusy(TimeSpan now) => now < _busyUntil;

    /// <summary>Hosts of a large mesh are coming or going in numbers. Each costs every host some work, so whatever can wait does.</summary>
    public bool IsChurning(TimeSpan now) => now < _churnUntil;

    /// <summary>How long writes that need no durability may wait to share a commit.</summary>
    public TimeSpan LazyInterval(TimeSpan now) => IsChurning(now) ? ChurnTime : TimeSpan.FromMilliseconds(500);

    public void NoteWork(TimeSpan now) => _busyUntil = now + BusyTime;

    /// <summary>Takes the reachable peers. A change is work, unless it follows another in a large mesh: that is churn.</summary>
    public void NotePeers(TimeSpan now, ImmutableArray<NodeId> peers)
    {
        if (peers.SequenceEqual(_peers))
        {
            return;
        }

        if (Math.Min(peers.Length, _peers.Length) > SmallMesh.MembersMax && now - _lastChange < ChurnTime)
        {
            _churnUntil = now + ChurnTime;
        }
        else
        {
            NoteWork(now);
        }

        (_peers, _lastChange) = (peers, now);
    }

    /// <summary>A view was published.</summary>
    public void NoteView(TimeSpan now) => _lastView = now;

    /// <summary>
    /// A dozen actors work through each view. So several changes share one during churn, on a host that is behind, and in the first sync with a large mesh, which
    /// brings each host's log in a message of its own.
    /// </summary>
    public bool HoldsView(TimeSpan now, TimeSpan behind, bool isSynced = true) =>
        now - _lastView < (IsChurning(now) || behind > ViewHoldMax || (!isSynced && _peers.Length > SmallMesh.MembersMax) ? ViewHoldMax : behind);

    /// <summary>A view that only adds hosts waits longer during churn: they have no containers yet.</summary>
    public bool HoldsViewOfHosts(TimeSpan now) => IsChurning(now) && now - _lastView < ChurnTime;
}
