using Akka.Actor;
using Akka.Event;
using MeshNet.Actors;

namespace MeshNet.Daemon.Mesh;

/// <summary>Passes the current and every later mesh view to a callback, and null once it stops, which it does with the mesh's actors.</summary>
internal sealed class ViewWatch : MatchingActor
{
    private readonly Action<MeshView?> _changed;
    private ulong? _revision;

    public ViewWatch(IActorRef mesh, Action<MeshView?> changed)
    {
        _changed = changed;
        Receive<MeshView>(view =>
        {
            // The answer may be newer than a published view that follows it.
            if (_revision is null || view.Revision > _revision)
            {
                _revision = view.Revision;
                changed(view);
            }
        });
        // A daemon that has started with an unwritable store has no view yet. The next client tries again.
        Receive<Refused>(_ => Context.Stop(Self));
        Receive<Terminated>(_ => Context.Stop(Self));
        Context.System.EventStream.Subscribe<MeshView>(Self);
        Context.Watch(mesh);
        mesh.Tell(GetMeshView.Instance);
    }

    /// <summary>A callback that has failed may have missed a view, so it is ended rather than resumed.</summary>
    protected override void PostRestart(Exception reason) => Context.Stop(Self);

    protected override void PostStop() => _changed(null);
}
