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
using MeshNet.Protocol.Lifecycle;
using MeshNet.Protocol.Lifecycle.Procedures;

namespace MeshNet.Daemon.Mesh;

/// <summary>Keeps this host's mesh membership consistent in memory, on disk and in the plugin, and sends requests to the mesh's actors.</summary>
internal sealed class MeshPresence(DaemonContext context, IActorRef plugin) : IMeshAccess, IAsyncDisposable
{
    private readonly ILoggingAdapter _log = context.System.Log;
    private volatile RunningMesh? _mesh;
    private volatile bool _isRestarting;

    /// <summary>The state that the daemon persists across restarts.</summary>
    public NodeRows Rows { get; } = new(context.Store);

    public HostLife Life { get; } = new();

    /// <summary>The mesh that this host is in, if it is in one.</summary>
    public RunningMesh? Inside => _mesh;

    /// <summary>The actors are being replaced for a rejoin. The host is in a mesh, even without them.</summary>
    public bool IsRestarting => _isRestarting;

    public MeshNetSettings Settings => context.Settings;

    public string? ExternalGiven => Mesh().ExternalGiven;

    public ImmutableArray<Problem> Problems => ProblemBoard.Of(context.System).Reported;

    public Task<EngineContainerDetails?> InspectContainerAsync(string container, CancellationToken cancellation) =>
        context.Adapters.Diagnostics.InspectContainerAsync(container, cancellation);

    private DaemonTimes Times => context.Times;

    /// <exception cref="ControlException">This host is in no mesh.</exception>
    public RunningMesh Mesh() => _mesh ?? throw (_isRestarting
        ? ControlException.Conflict("this host is rejoining its mesh: try again in a few seconds", RefusalCode.NotReady)
        : ControlException.NotInMesh());

    /// <exception cref="ControlException">This host is in no mesh, or takes no part in mesh-wide commands.</exception>
    public AdminSystem Admin() => Mesh().Admin
        ?? throw ControlException.Conflict(
            "the admin cluster is off on this host, so it cannot query other hosts: set meshnet.admin.enabled to on, and restart the daemon", RefusalCode.Unsupported);

    /// <inheritdoc cref="ProcedureRunner.RunAsync"/>
    public Task RunAsync(HostProcedure procedure, CancellationToken interrupted) =>
        new ProcedureRunner(context, this).RunAsync(procedure, interrupted);

    /// <inheritdoc cref="HostStep.Start"/>
    public async Task<bool> StartAsync(CancellationToken cancellation)
    {
        if (context.Identities.Read() is null)
        {
            _log.Info("this host is not in a mesh: {0}", context.Settings.Bootstrap is null ? "run 'meshnet init' or 'meshnet join'" : "it has seeds to look for one");
            plugin.Tell(MeshAbsent.Instance);
            return false;
        }

        RunningMesh mesh = await RunningMesh.StartAsync(context, cancellation);
        _mesh = mesh;
        _log.Info(
            "this host is {0} ({1}) in mesh {2}, at {3}",
            mesh.Identity.Node.Name, mesh.Identity.Node.Id.ToShortString(), mesh.Identity.Node.Cluster.ToShortString(), mesh.Underlay.Address);
        plugin.Tell(new MeshEntered(mesh.Parts.Actors));
        return true;
    }

    public async Task<T> AskAsync<T>(IMeshRequest request, CancellationToken cancellation) => await Mesh().Parts.Mesh
        .AskAsync<T>("the mesh state", request, Times.Answer, cancellation);

    public Task<T> AskAsync<TActor, T>(string whom, object question, CancellationToken cancellation)
        where TActor : ActorBase => Mesh().Parts.Of<TActor>().AskAsync<T>(whom, question, Times.Answer, cancellation);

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

    public async Task<HostStanding> StandingAsync(CancellationToken cancellation)
    {
        Task<GossipStatus> asked = Mesh().Parts.Mesh
            .AskAsync<GossipStatus>("the mesh state", new GetGossipStatus(), Times.Answer, cancellation);
        return (await asked).Standing;
    }

    /// <summary>Stops the actors. Containers are unaffected, and a restart resumes.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_mesh is { } mesh)
        {
            _mesh = null;
            await mesh.DisposeAsync();
        }
    }

    public async ValueTask StopAsync(bool isRestart)
    {
        _isRestarting = isRestart;
        plugin.Tell(isRestart ? new MeshRestarting() : MeshAbsent.Instance);
        await DisposeAsync();
        ProblemBoard.Of(context.System).ClearNotices();
    }

    private sealed class Watched(IActorRef watch) : IDisposable
    {
        public void Dispose() => watch.Tell(PoisonPill.Instance);
    }
}
