namespace MeshNet.Actors;

/// <summary>Base class of reconcilers: applies each mesh view to this host, and resyncs periodically to repair drift.</summary>
public abstract class ReconcilerActor : TaskActor, IWithTimers, IBlocks
{
    private const string RoundTimer = "round";

    private readonly TimeSpan _round;

    /// <param name="mesh">Answers <see cref="GetMeshView"/>.</param>
    /// <param name="round">The resync interval.</param>
    protected ReconcilerActor(IActorRef mesh, TimeSpan round)
    {
        (Mesh, _round) = (mesh, round);
        Receive<MeshView>(view =>
        {
            // The reply to GetMeshView may arrive after a newer view.
            if (!(view.Revision < View?.Revision))
            {
                MeshView? former = View;
                View = view;
                OnView(former, view);
            }
        });
        Receive<NextRound>(_ => OnRound());
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected IActorRef Mesh { get; }

    /// <summary>The latest; null before the first.</summary>
    protected MeshView? View { get; private set; }

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe<MeshView>(Self);
        Mesh.Tell(GetMeshView.Instance);
        Timers.StartPeriodicTimer(RoundTimer, new NextRound(), _round);
    }

    protected override void PostStop() => Context.System.EventStream.Unsubscribe(Self);

    protected abstract void OnView(MeshView? former, MeshView view);

    protected abstract void OnRound();

    private sealed record NextRound;
}
