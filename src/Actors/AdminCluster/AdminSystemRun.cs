using MeshNet.Protocol.AdminCluster;
using AkkaCluster = Akka.Cluster.Cluster;

namespace MeshNet.Actors.AdminCluster;

/// <summary>One run of the admin system. It joins at most one Akka cluster.</summary>
internal sealed class AdminSystemRun
{
    /// <summary>A downed member terminates by itself within a second.</summary>
    private static readonly TimeSpan DownTimeout = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan EndTimeout = TimeSpan.FromSeconds(5);

    private readonly AkkaCluster _cluster;
    private readonly UnreachableHosts _silent;

    /// <param name="supervisor">Notified of member changes and of termination.</param>
    public AdminSystemRun(ActorSystem system, IActorRef supervisor)
    {
        System = system;
        _cluster = AkkaCluster.Get(system);
        _silent = UnreachableHosts.Of(system.EventStream);
        system.ActorOf(PropsFactory.Create(() => new AdminMembersActor(supervisor)), "island");
        system.WhenTerminated.ContinueWith(
            _ => supervisor.Tell(new AdminExpelled(system), ActorRefs.NoSender), CancellationToken.None, TaskContinuationOptions.None, TaskScheduler.Default);
    }

    public ActorSystem System { get; }

    /// <summary>The random UID of this run.</summary>
    public uint Start => unchecked((uint)_cluster.SelfUniqueAddress.Uid);

    /// <summary>As last reported by Akka.Cluster, oldest first.</summary>
    public IReadOnlyList<AdminMember> Members { get; private set; } = [];

    public void See(IReadOnlyList<AdminMember> members)
    {
        Members = members;
        Monitor(members.Select(member => member.Host));
    }

    /// <param name="silent">Members that are no longer alive.</param>
    /// <param name="interval">The period of Akka.Cluster's timers.</param>
    public void See(IReadOnlyCollection<NodeId> silent, TimeSpan interval)
    {
        _silent.Are(silent);
        Monitor(silent);
        ((IIdleScheduler)System.Scheduler).IntervalMin = interval;
    }

    /// <summary>Joins the host's cluster, or founds a new one if the host is this one.</summary>
    public void Join(NodeId host)
    {
        // An earlier attempt may have gone out on a link that nobody reads.
        System.Settings.Setup.Get<LinksSetup>().Value.Links.Reset(host);
        _cluster.Join(AdminAddress.Of(host));
    }

    public void Down(NodeId host) => _cluster.Down(AdminAddress.Of(host));

    /// <summary>Downs this member first: terminating without that stalls both it and the other members.</summary>
    public async Task EndAsync()
    {
        if (Members.Count > 0)
        {
            _cluster.Down(_cluster.SelfAddress);
            try
            {
                await System.WhenTerminated.WaitAsync(DownTimeout);
            }
            catch (TimeoutException)
            {
                // Terminated below.
            }
        }

        await System.Terminate().WaitAsync(EndTimeout);
    }

    /// <summary>Akka creates a member's failure detector only on its first heartbeat, and may drop it when the member list changes.</summary>
    private void Monitor(IEnumerable<NodeId> hosts)
    {
        foreach (Address other in hosts.Select(AdminAddress.Of).Where(address => address != _cluster.SelfAddress && !_cluster.FailureDetector.IsMonitoring(address)))
        {
            _cluster.FailureDetector.Heartbeat(other);
        }
    }
}
