using System.Diagnostics;
using Akka;
using Akka.Actor;
using MeshNet.Actors;
using MeshNet.Actors.AdminCluster;
using MeshNet.Node.ActorRuntime;

namespace MeshNet.Node.AdminCluster;

/// <summary>
/// The second actor system of a node, which speaks with those of the other hosts. Nothing in addresses, replication or the data path
/// reads it, and it starts beside them: what fails here is told to those who ask it.
/// </summary>
public sealed class AdminSystem : IAsyncDisposable
{
    private const string Section = "admin.conf";

    /// <summary>The first search for a host's admin system; each further one takes twice as long.</summary>
    private static readonly TimeSpan FirstTry = TimeSpan.FromMilliseconds(300);

    private static readonly TimeSpan EndTimeout = TimeSpan.FromSeconds(5);

    /// <summary>The end of the cluster's member and then of its system may take 8 s.</summary>
    private static readonly TimeSpan SupervisorTimeout = TimeSpan.FromSeconds(10);

    private readonly HostApi _api;
    private readonly IActorRef _receiver;
    private readonly IActorRef _supervisor;

    private AdminSystem(HostApi api, IActorRef receiver, IActorRef supervisor) => (_api, _receiver, _supervisor) = (api, receiver, supervisor);

    /// <param name="node">The system that the node's other actors are in.</param>
    /// <param name="self">This node.</param>
    /// <param name="transport">Seals what goes to other hosts.</param>
    /// <param name="membership">Says who is to be in one cluster with this host's admin system.</param>
    /// <param name="socketPath">Where this daemon serves its management API.</param>
    public static AdminSystem Start(ActorSystem node, NodeId self, IActorRef transport, IActorRef membership, string socketPath)
    {
        ClusterLinks links = new(self, transport);
        HostApi api = new(socketPath);
        IActorRef receiver = node.ActorOf(PropsFactory.Create(() => new LinksActor(transport, links)));
        return new(api, receiver, node.ActorOf(AdminSupervisorActor.Props(self, membership, () => Task.Run(Make))));

        ActorSystem Make()
        {
            ActorSystem admin = ActorSystems.CreateRemote(AdminAddress.SystemName, Section, new LinksSetup(links));
            AdminLog.Attach(admin, node.EventStream);
            admin.ActorOf(PropsFactory.Create(() => new HostActor(api)), HostActor.Name);
            return admin;
        }
    }

    /// <summary>Never fails: what is wrong is part of the status.</summary>
    public async Task<AdminStatus> StatusAsync(TimeSpan timeout, CancellationToken cancellation)
    {
        try
        {
            return await _supervisor.Ask<AdminStatus>(new GetAdminStatus(), timeout, cancellation).ConfigureAwait(false);
        }
        catch (AskTimeoutException)
        {
            return new AdminStatus([], 0, 0, 0, "it gives no answer: see the daemon's log");
        }
    }

    /// <summary>Begins anew. Questions that are on their way are lost.</summary>
    /// <exception cref="AskTimeoutException">The steward does not answer.</exception>
    public Task RestartAsync(TimeSpan timeout, CancellationToken cancellation) => _supervisor.Ask<Done>(new RestartAdmin(), timeout, cancellation);

    /// <exception cref="ActorNotFoundException">The host's admin system was not reached in time.</exception>
    /// <exception cref="AskTimeoutException">It was, and gave no answer.</exception>
    public async Task<HostAnswer> AskAsync(NodeId host, HostQuestion question, TimeSpan timeout, CancellationToken cancellation)
    {
        long began = Stopwatch.GetTimestamp();
        ActorSystem system = await _supervisor.Ask<ActorSystem>(new GetAdminSystem(), timeout, cancellation).ConfigureAwait(false);
        IActorRef there = await FindAsync(system, host, Left(), cancellation).ConfigureAwait(false);
        return await there.Ask<HostAnswer>(question, Left(), cancellation).ConfigureAwait(false);

        TimeSpan Left() => TimeSpan.FromTicks(Math.Max((timeout - Stopwatch.GetElapsedTime(began)).Ticks, 1));
    }

    /// <summary>A question may do something, so it is sent once, when the way is known to be open. What is sent to a host that has just restarted is lost.</summary>
    private static async Task<IActorRef> FindAsync(ActorSystem system, NodeId host, TimeSpan timeout, CancellationToken cancellation)
    {
        long began = Stopwatch.GetTimestamp();
        ActorSelection there = system.ActorSelection(new RootActorPath(AdminAddress.Of(host)) / "user" / HostActor.Name);
        for (TimeSpan wait = FirstTry; ; wait *= 2)
        {
            TimeSpan left = timeout - Stopwatch.GetElapsedTime(began);
            Task next = Task.Delay(wait, cancellation);
            try
            {
                return await there.ResolveOne(left < wait ? left : wait, cancellation).ConfigureAwait(false);
            }
            catch (ActorNotFoundException) when (left > wait)
            {
                // It may also answer at once that the actor is not there yet.
                await next.ConfigureAwait(false);
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        try
        {
            await _supervisor.Ask<Done>(new EndAdmin(), SupervisorTimeout).ConfigureAwait(false);
        }
        finally
        {
            await _supervisor.GracefulStop(EndTimeout).ConfigureAwait(false);
            await _receiver.GracefulStop(EndTimeout).ConfigureAwait(false);
            _api.Dispose();
        }
    }
}
