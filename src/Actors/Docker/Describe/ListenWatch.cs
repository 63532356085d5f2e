namespace MeshNet.Actors.Docker.Describe;

/// <summary>
/// Watches a container's sockets from its start until it listens, so that its replicas keep the requests meanwhile.
/// The mesh hears of that only if it has replicas, or listens in the wrong address family, which no wait cures.
/// </summary>
/// <param name="listens">See <see cref="ServerPorts.StateOf"/>.</param>
/// <param name="timers">Of the owning actor, which calls <see cref="HasChanged"/> at each <see cref="Due"/>.</param>
/// <param name="hasReplica">Whether another container can take a container's requests.</param>
internal sealed class ListenWatch(
    Func<EngineContainerDetails, PortState> listens,
    ITimerScheduler timers,
    ITimeProvider clock,
    Func<EngineContainerDetails, bool> hasReplica)
{
    /// <limit of="Containers" beyond="it gets requests like its replicas">
    /// Seconds for which a new replica that does not listen is held back
    /// </limit>
    public const int WatchSecondsMax = 120;

    private static readonly TimeSpan s_intervalMin = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan s_intervalMax = TimeSpan.FromMilliseconds(500);

    /// <summary>A server in the wrong address family may be reloaded with the right one at any time.</summary>
    private static readonly TimeSpan s_intervalLate = TimeSpan.FromSeconds(5);

    private readonly SortedDictionary<string, Watch> _watches = new(StringComparer.Ordinal);

    /// <summary>Docker's health, refined by the sockets. The first call for a process begins a watch.</summary>
    public EndpointHealth HealthOf(EngineContainerDetails container)
    {
        if (_watches.GetValueOrDefault(container.Id)?.Process != container.ProcessId)
        {
            _watches[container.Id] = new(container.ProcessId, clock.MonotonicClock - AgeOf(container));
            HasChanged(container);
        }

        Watch watch = _watches[container.Id];
        return (container.Health, watch.Seen) switch
        {
            // A HEALTHCHECK asks at localhost, which has both families.
            (EndpointHealth.Healthy, _) when watch.IsInOtherFamily => EndpointHealth.NotListening,
            (EndpointHealth.None, EndpointHealth.NotListening) => EndpointHealth.NotListening,
            (EndpointHealth.Starting, EndpointHealth.Listening) => EndpointHealth.Listening,
            _ => container.Health,
        };
    }

    /// <summary>Looks at the sockets, and sets the timer for the next look unless the watch is over.</summary>
    public bool HasChanged(EngineContainerDetails container)
    {
        if (!_watches.TryGetValue(container.Id, out Watch? watch))
        {
            return false;
        }

        TimeSpan age = clock.MonotonicClock - watch.Start;
        bool isNew = age.TotalSeconds < WatchSecondsMax;
        bool isStarting = isNew && container.Health != EndpointHealth.Healthy;
        PortState ports = listens(container);
        if (ports == PortState.OtherFamily || (ports == PortState.Closed && isStarting))
        {
            long early = Math.Clamp(age.Ticks / 10, s_intervalMin.Ticks, s_intervalMax.Ticks);
            TimeSpan interval = isNew ? TimeSpan.FromTicks(early) : s_intervalLate;
            timers.StartSingleTimer(new Due(container.Id), new Due(container.Id), interval);
        }

        EndpointHealth seen = ports switch
        {
            PortState.OtherFamily => EndpointHealth.NotListening,
            PortState.Open when isStarting && hasReplica(container) => EndpointHealth.Listening,
            PortState.Closed when isStarting && hasReplica(container) => EndpointHealth.NotListening,
            _ => EndpointHealth.None,
        };
        _watches[container.Id] = watch with { Seen = seen, IsInOtherFamily = ports == PortState.OtherFamily };
        return _watches[container.Id] != watch;
    }

    public void Forget(string id)
    {
        timers.Cancel(new Due(id));
        _watches.Remove(id);
    }

    /// <summary>A restart of the daemon must not begin the wait again.</summary>
    private TimeSpan AgeOf(EngineContainerDetails container) =>
        DateTimeOffset.TryParse(container.StartedAt, CultureInfo.InvariantCulture, out DateTimeOffset start)
        && start < clock.Now
            ? clock.Now - start
            : TimeSpan.Zero;

    public sealed record Due(string Id);

    /// <param name="Start">On the monotonic clock.</param>
    private sealed record Watch(
        int Process, TimeSpan Start, EndpointHealth Seen = EndpointHealth.None, bool IsInOtherFamily = false);
}
