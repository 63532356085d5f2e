using MeshNet.Protocol.Containers;

namespace MeshNet.Actors.Docker.Describe;

/// <summary>Reports containers that have exited without word from the engine, because it is down or hangs. Their next inspection undoes a wrong report.</summary>
internal sealed class ExitWatchActor : MatchingActor, IWithTimers, IBlocks
{
    private static readonly TimeSpan s_intervalAway = TimeSpan.FromMilliseconds(500);

    /// <summary>An engine that hangs looks connected.</summary>
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(5);

    private readonly IProcessTable _processes;
    private readonly IActorRef _mesh;
    private readonly OwnEndpoints _own = new();
    private HashSet<EndpointUser> _running = [];
    private bool _isAway;

    public ExitWatchActor(IProcessTable processes, IActorRef mesh)
    {
        (_processes, _mesh) = (processes, mesh);
        Receive<MeshView>(view => _own.Follow(view));
        Receive<EngineAway>(_ => Follow(isAway: true));
        Receive<EngineListed>(_ => Follow(isAway: false));
        Receive<EngineEvent>(_ => { });
        Receive<Poll>(_ => OnPoll());
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe<MeshView>(Self);
        _mesh.Tell(GetMeshView.Instance);
        Timers.StartPeriodicTimer(nameof(Poll), new Poll(), s_interval);
    }

    private void Follow(bool isAway)
    {
        if (isAway != _isAway)
        {
            _isAway = isAway;
            Timers.StartPeriodicTimer(nameof(Poll), new Poll(), TimeSpan.Zero, isAway ? s_intervalAway : s_interval);
        }
    }

    /// <summary>While the engine is connected, a container that has never shown a process may be starting.</summary>
    private void OnPoll()
    {
        EndpointUser[] users = [.. _own.All.SelectMany(own => EndpointUser.Of(own.Endpoint))];
        IReadOnlySet<string> running = _processes.FindRunning([.. users.Select(user => user.ContainerId)]);
        ImmutableArray<EndpointUser> exited = [.. users.Where(user => !running.Contains(user.ContainerId) && (_isAway || _running.Contains(user)))];
        _running = [.. users.Where(user => running.Contains(user.ContainerId))];
        if (!exited.IsEmpty)
        {
            // A mesh that refuses has a problem of its own to show.
            _mesh.Tell(new ReportExits(exited), ActorRefs.NoSender);
        }
    }

    private sealed record Poll;
}
