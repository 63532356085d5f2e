using System.Diagnostics;
using Akka;
using Akka.Actor;
using Akka.Cluster.Tools.PublishSubscribe;
using MeshNet.Actors;
using MeshNet.Actors.AdminCluster;
using MeshNet.Daemon.Journal;
using MeshNet.Hosting.ActorRuntime;
using MeshNet.Protocol;

namespace MeshNet.Daemon.AdminCluster;

/// <summary>
/// The host's second actor system, which talks to its peers on other hosts. IPAM, replication and the data path do not depend on it, and it starts in parallel with them:
/// its failures affect only its callers.
/// </summary>
public sealed class AdminSystem : IAsyncDisposable
{
    private const string Section = "admin.conf";

    /// <summary>Timeout of the first lookup of a host's admin system; it doubles on each retry.</summary>
    private static readonly TimeSpan FirstTry = TimeSpan.FromMilliseconds(300);

    /// <summary>After so many lookups without an answer, two seconds in all, the links with the host are reset. Each further reset takes one more.</summary>
    private const int LookupsBeforeReset = 3;

    private static readonly TimeSpan EndTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Leaving the Akka cluster and terminating the system may take 8 s.</summary>
    private static readonly TimeSpan SupervisorTimeout = TimeSpan.FromSeconds(10);

    private readonly HostApi _api;
    private readonly ClusterLinks _links;
    private readonly IActorRef _receiver;
    private readonly IActorRef _supervisor;

    private AdminSystem(HostApi api, ClusterLinks links, EventWatchers watchers, IActorRef receiver, IActorRef supervisor) =>
        (_api, _links, EventWatchers, _receiver, _supervisor) = (api, links, watchers, receiver, supervisor);

    public EventWatchers EventWatchers { get; }

    /// <param name="node">The main actor system.</param>
    /// <param name="self">This host's id.</param>
    /// <param name="transport">Encrypts and authenticates traffic to other hosts.</param>
    /// <param name="membership">Determines which hosts belong in the admin cluster.</param>
    /// <param name="socketPath">Where this daemon serves its management API.</param>
    /// <param name="events">Published while somebody in the mesh watches.</param>
    public static AdminSystem Start(ActorSystem node, NodeId self, IActorRef transport, IActorRef membership, string socketPath, EventJournal events)
    {
        ClusterLinks links = new(self, transport);
        HostApi api = new(socketPath);
        EventWatchers watchers = new();
        IActorRef receiver = node.ActorOf(PropsFactory.Create(() => new LinksActor(transport, links)));
        return new(api, links, watchers, receiver, node.ActorOf(AdminSupervisorActor.Props(self, membership, () => Task.Run(Make))));

        ActorSystem Make()
        {
            ActorSystem admin = ActorSystems.CreateRemote(AdminAddress.SystemName, Section, new LinksSetup(links));
            AdminLog.Attach(admin, node.EventStream);
            // Start the mediator before the system joins a cluster: its start reloads the serializers.
            DistributedPubSub.Get(admin);
            admin.ActorOf(PropsFactory.Create(() => new HostActor(api)), HostActor.Name);
            admin.ActorOf(PropsFactory.Create(() => new EventPublisherActor(self, new JournalFeed(self, events))), EventPublisherActor.Name);
            admin.ActorOf(PropsFactory.Create(() => new EventSubscriberActor(watchers)), EventSubscriberActor.Name);
            return admin;
        }
    }

    /// <summary>Never throws: errors are part of the status.</summary>
    public async Task<AdminStatus> StatusAsync(TimeSpan timeout, CancellationToken cancellation)
    {
        try
        {
            return await _supervisor.Ask<AdminStatus>(new GetAdminStatus(), timeout, cancellation);
        }
        catch (AskTimeoutException)
        {
            return new AdminStatus([], [], 0, 0, "it does not respond: see the daemon's log");
        }
    }

    /// <summary>Restarts the admin system. Requests in flight are lost.</summary>
    /// <exception cref="AskTimeoutException">The supervisor did not respond.</exception>
    public Task RestartAsync(TimeSpan timeout, CancellationToken cancellation) => _supervisor.Ask<Done>(new RestartAdmin(), timeout, cancellation);

    /// <exception cref="ActorNotFoundException">The host's admin system was not reached in time.</exception>
    /// <exception cref="AskTimeoutException">The host was reached but did not respond.</exception>
    public async Task<HostAnswer> AskAsync(NodeId host, HostQuestion question, TimeSpan timeout, CancellationToken cancellation)
    {
        long began = Stopwatch.GetTimestamp();
        IActorRef there = await FindAsync(host, timeout, cancellation);
        return await there.Ask<HostAnswer>(question, Left(timeout, began), cancellation);
    }

    /// <summary>Never zero or less, which Akka takes for no timeout at all.</summary>
    private static TimeSpan Left(TimeSpan timeout, long began) => TimeSpan.FromTicks(Math.Max((timeout - Stopwatch.GetElapsedTime(began)).Ticks, 1));

    /// <summary>Resolves the remote actor first: a request may have side effects, so it is sent only once, and messages to a host that has just restarted are lost.</summary>
    private async Task<IActorRef> FindAsync(NodeId host, TimeSpan timeout, CancellationToken cancellation)
    {
        long began = Stopwatch.GetTimestamp();
        for (int attempt = 1, resets = 0; ; attempt++)
        {
            // This host's own admin system may have restarted since the last attempt.
            ActorSystem system = await _supervisor.Ask<ActorSystem>(new GetAdminSystem(), Left(timeout, began), cancellation);
            ActorSelection there = system.ActorSelection(new RootActorPath(AdminAddress.Of(host)) / "user" / HostActor.Name);
            TimeSpan wait = new BackOff(FirstTry, timeout).After(attempt);
            TimeSpan left = Left(timeout, began);
            Task next = Task.Delay(wait, cancellation);
            try
            {
                return await there.ResolveOne(left < wait ? left : wait, cancellation);
            }
            catch (ActorNotFoundException) when (left > wait)
            {
                // The lookup can fail at once if the actor does not exist yet, so wait before retrying.
                await next;
                if (attempt == 1 && resets == 0)
                {
                    // Only a link from before this request: a newer one may just be on a slow path.
                    _links.ResetUnanswered(host, Stopwatch.GetElapsedTime(began));
                }
                else if (attempt >= LookupsBeforeReset + resets)
                {
                    // Akka drops what is sent just after a link has ended, so the lookups start again with the shortest timeout.
                    _links.Reset(host);
                    (attempt, resets) = (0, resets + 1);
                }
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        try
        {
            await _supervisor.Ask<Done>(new EndAdmin(), SupervisorTimeout);
        }
        finally
        {
            await _supervisor.GracefulStop(EndTimeout);
            await _receiver.GracefulStop(EndTimeout);
            _api.Dispose();
        }
    }
}
