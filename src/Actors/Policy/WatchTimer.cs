using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Policy;

namespace MeshNet.Actors.Policy;

/// <summary>Records for how long containers are watched, and their rules, which a suggestion must keep.</summary>
internal sealed class WatchTimer(ITimeProvider time)
{
    /// <summary>Each record costs a write to the disk. A restart of the daemon loses at most this much.</summary>
    private const long IntervalSeconds = 60;

    private ImmutableArray<LocalContainer> _watched = [];
    private long _takenAt;

    public bool IsDue => Seconds - _takenAt >= IntervalSeconds;

    private long Seconds => (long)time.MonotonicClock.TotalSeconds;

    /// <returns>The time so far, if other containers are watched from now on.</returns>
    public ConnectionRecord[] Follow(LocalContainers containers)
    {
        ImmutableArray<LocalContainer> next = containers.All.RemoveAll(one => !one.IsWatched || one.HasExited);
        bool areSame = next.Select(one => one.Id).SequenceEqual(_watched.Select(one => one.Id));
        ConnectionRecord[] ended = areSame ? [] : Take();
        _watched = next;
        return ended;
    }

    /// <returns>The time since the last call.</returns>
    public ConnectionRecord[] Take()
    {
        long seconds = Seconds - _takenAt;
        _takenAt += seconds;
        return
        [
            .. _watched.Select(one => ConnectionRecord.OfWatchTime(one.AsOwner, seconds, time.Now) with
            {
                Allow = one.Labels?.Allow,
                Egress = one.MayHaveList ? $"{one.Egress}" : null,
            }),
        ];
    }
}
