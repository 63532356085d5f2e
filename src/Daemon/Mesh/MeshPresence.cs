using Akka.Actor;
using Akka.Event;
using MeshNet.Actors;
using MeshNet.Actors.Gossip;
using MeshNet.Actors.Health;
using MeshNet.Actors.Membership;
using MeshNet.Actors.Plugin;
using MeshNet.Contracts;
using MeshNet.Daemon.AdminCluster;
using MeshNet.Daemon.Control;
using MeshNet.Hosting.ActorRuntime;
using MeshNet.Hosting.Configuration;
using MeshNet.Protocol.Mesh;

namespace MeshNet.Daemon.Mesh;

/// <summary>Keeps this host's mesh membership consistent in memory, on disk and in the plugin, and sends requests to the mesh's actors.</summary>
internal sealed class MeshPresence(DaemonContext context, IActorRef plugin) : IMeshAccess, IAsyncDisposable
{
    private readonly ILoggingAdapter _log = context.System.Log;
    private volatile RunningMesh? _mesh;

    /// <summary>The state that the daemon persists across restarts.</summary>
    public NodeRows Rows { get; } = new(context.Store);

    /// <summary>The mesh that this host is in, if it is in one.</summary>
    public RunningMesh? Inside => _mesh;

    public MeshNetSettings Settings => context.Settings;

    public string? ExternalGiven => Mesh().ExternalGiven;

    public ImmutableArray<Problem> Problems => ProblemBoard.Of(context.System).Reported;

    private DaemonTimes Times => context.Times;

    /// <exception cref="ControlException">This host is in no mesh.</exception>
    public RunningMesh Mesh() => _mesh ?? throw ControlException.NotInMesh();

    /// <exception cref="ControlException">This host is in no mesh, or takes no part in mesh-wide commands.</exception>
    public AdminSystem Admin() => Mesh().Admin
        ?? throw ControlException.Conflict(
            "the admin cluster is off on this host, so it cannot query other hosts: set meshnet.admin.enabled to on, and restart the daemon", RefusalCode.Unsupported);

    /// <summary>Resumes after a restart, re-entering the mesh if this host was in one.</summary>
    public async Task ResumeAsync(CancellationToken cancellation)
    {
        if (Rows.IsErasable && !Rows.Founds && MeshLoader.HasJoined(context.Store.Read))
        {
            // Any member can deliver the mesh's state long before the contact replies. Erasing this host now would leave a dead voter.
            _log.Warning("the daemon stopped during a join that other hosts had already accepted, so this host stays in the mesh: to take it out, run 'meshnet leave'");
            Rows.Settle();
        }
        else if (Rows.IsErasable)
        {
            _log.Warning("the daemon stopped while this host was joining or leaving a mesh, so it is in none now: run 'meshnet init' or 'meshnet join'");
            Erase();
        }

        if (context.Identities.Read() is null)
        {
            _log.Info("this host is not in a mesh: {0}", context.Settings.Bootstrap is null ? "run 'meshnet init' or 'meshnet join'" : "it has seeds to look for one");
            plugin.Tell(MeshAbsent.Instance);
        }
        else
        {
            await EnterAsync(cancellation).ConfigureAwait(false);
        }
    }

    /// <summary>Starts the actors with the identity that is on the disk.</summary>
    public async Task EnterAsync(CancellationToken cancellation)
    {
        RunningMesh mesh = await RunningMesh.StartAsync(context, cancellation).ConfigureAwait(false);
        _mesh = mesh;
        _log.Info(
            "this host is {0} ({1}) in mesh {2}, at {3}",
            mesh.Identity.Node.Name, mesh.Identity.Node.Id.ToShortString(), mesh.Identity.Node.Cluster.ToShortString(), mesh.Underlay.Address);
        plugin.Tell(new MeshEntered(mesh.Parts.Actors));
    }

    /// <summary>Stops the actors and erases all state after a leave. Crash-safe: the next start finishes the job.</summary>
    public async Task ForgetAsync()
    {
        if (context.Settings.Bootstrap is not null)
        {
            new BootstrapRows(context.Store).MarkLeft();
        }

        Rows.MarkErasable();
        await StopAsync().ConfigureAwait(false);
        Erase();
        _log.Info("this host has left its mesh");
    }

    /// <summary>Rolls back a failed init or join.</summary>
    public async Task UndoAsync()
    {
        await StopAsync().ConfigureAwait(false);
        try
        {
            Erase();
        }
        catch (StoreException refused)
        {
            // The state is still marked erasable, so the next attempt or start erases it.
            _log.Warning("the unfinished join cannot be erased now: {0}", refused.Message);
        }
    }

    public void Erase() => StateEraser.Erase(context.Store, context.Settings.StateDirectory);

    public async Task<T> AskAsync<T>(IMeshRequest request, CancellationToken cancellation)
    {
        try
        {
            return await Mesh().Parts.Mesh.AskAsync<T>("the mesh state", request, Times.Answer, cancellation)
                .ConfigureAwait(false);
        }
        catch (ControlException late) when (late.InnerException is AskTimeoutException && request is LeaveMesh)
        {
            throw ControlException.Late(
                $"this host is leaving, but no other host confirmed within {Times.Answer.TotalSeconds:0} s that it has everything: let the daemon run, check in "
                + "'meshnet status' which hosts are unreachable, and run 'meshnet leave' again",
                late.InnerException);
        }
    }

    public Task<T> AskAsync<TActor, T>(string whom, object question, CancellationToken cancellation)
        where TActor : ActorBase => Mesh().Parts.Of<TActor>().AskAsync<T>(whom, question, Times.Answer, cancellation);

    public Task<MembershipEvent> AskMembershipAsync(object request, CancellationToken cancellation) =>
        Mesh().Parts.Membership.AskAsync<MembershipEvent>("the membership actor", request, Times.Answer, cancellation);

    public Task<MembershipView> MembersAsync(CancellationToken cancellation) =>
        Mesh().Parts.Membership.AskAsync<MembershipView>("the membership actor", new GetMembershipView(), Times.Answer, cancellation);

    public IDisposable WatchMembers(Action<MembershipView?> changed)
    {
        IActorRef membership = Mesh().Parts.Membership;
        return new Watched(context.System.ActorOf(PropsFactory.Create(() => new MemberWatch(membership, changed))));
    }

    /// <summary>Passes every view to a callback until this host leaves its mesh, and then null.</summary>
    /// <exception cref="ControlException">This host is in no mesh.</exception>
    public IDisposable WatchViews(Action<MeshView?> changed)
    {
        IActorRef mesh = Mesh().Parts.Mesh;
        return new Watched(context.System.ActorOf(PropsFactory.Create(() => new ViewWatch(mesh, changed))));
    }

    public Task<GossipStatus> GossipAsync(CancellationToken cancellation) =>
        Mesh().Parts.Mesh.AskAsync<GossipStatus>("the mesh state", new GetGossipStatus(), Times.Answer, cancellation);

    /// <summary>Stops the actors. Containers are unaffected, and a restart resumes.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_mesh is { } mesh)
        {
            _mesh = null;
            await mesh.DisposeAsync().ConfigureAwait(false);
        }
    }

    private async ValueTask StopAsync()
    {
        plugin.Tell(MeshAbsent.Instance);
        await DisposeAsync().ConfigureAwait(false);
        ProblemBoard.Of(context.System).ClearNotices();
    }

    private sealed class Watched(IActorRef watch) : IDisposable
    {
        public void Dispose() => watch.Tell(PoisonPill.Instance);
    }
}
