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

    /// <summary>Changes of the peers within this time are churn, which lasts as long after the last one.</summary>
    private static readonly TimeSpan ChurnTime = TimeSpan.FromSeconds(3);

    private TimeSpan _busyUntil;
    private ImmutableArray<NodeId> _peers = [];
    private TimeSpan _lastChange = -ChurnTime;
    private TimeSpan _churnUntil;
    private TimeSpan _lastView = -ViewHoldMax;

    /// <summary>One tick for each round of anti-entropy: a wake-up costs more than an idle tick's work.</summary>
    public static TimeSpan IdleTickInterval(MeshSettings settings) =>
        TimeSpan.FromTicks(Math.Clamp(settings.AntiEntropyInterval.Ticks, TickInterval.Ticks, IdleTickIntervalMax.Ticks));

    public bool IsBusy(TimeSpan now) => now < _busyUntil;

    /// <summary>Hosts of a large mesh are coming or going in numbers. Each costs every host some work, so whatever can wait does.</summary>
    public bool IsChurning(TimeSpan now) => now < _churnUntil;

    /// <summary>How long writes that need no durability may wait to share a commit.</summary>
    public TimeSpan LazyInterval(TimeSpan now) => IsChurning(now) ? ChurnTime : TimeSpan.FromMilliseconds(500);

    public void NoteWork(TimeSpan now) => _busyUntil = now + BusyTime;

    /// <summary>Takes the reachable peers. A change is work, and in a large mesh a second one soon after it is churn.</summary>
    public void NotePeers(TimeSpan now, ImmutableArray<NodeId> peers)
    {
        if (peers.SequenceEqual(_peers))
        {
            return;
        }

        NoteWork(now);
        if (Math.Min(peers.Length, _peers.Length) > SmallMesh.MembersMax && now - _lastChange < ChurnTime)
        {
            _churnUntil = now + ChurnTime;
        }

        (_peers, _lastChange) = (peers, now);
    }

    /// <summary>A view was published.</summary>
    public void NoteView(TimeSpan now) => _lastView = now;

    /// <summary>A dozen actors work through each view. So during churn, and on a host that is behind, several changes share one.</summary>
    public bool HoldsView(TimeSpan now, TimeSpan behind) => now - _lastView < (IsChurning(now) || behind > ViewHoldMax ? ViewHoldMax : behind);
}
