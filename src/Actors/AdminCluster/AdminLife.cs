using MeshNet.Protocol.AdminCluster;
using AkkaCluster = Akka.Cluster.Cluster;

namespace MeshNet.Actors.AdminCluster;

/// <summary>One start of the admin system, which is in one cluster at most until it ends.</summary>
internal sealed class AdminLife
{
    /// <summary>A member that was declared down ends by itself within a second.</summary>
    private static readonly TimeSpan DownTimeout = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan EndTimeout = TimeSpan.FromSeconds(5);

    private readonly AkkaCluster _cluster;
    private readonly SilentHosts _silent;

    /// <param name="supervisor">Hears of the cluster's members, and of the end.</param>
    public AdminLife(ActorSystem system, IActorRef supervisor)
    {
        System = system;
        _cluster = AkkaCluster.Get(system);
        _silent = SilentHosts.Of(system.EventStream);
        system.ActorOf(PropsFactory.Create(() => new AdminMembersActor(supervisor)), "island");
        system.WhenTerminated.ContinueWith(
            _ => supervisor.Tell(new AdminShutOut(system), ActorRefs.NoSender), CancellationToken.None, TaskContinuationOptions.None, TaskScheduler.Default);
    }

    public ActorSystem System { get; }

    /// <summary>The random number of this start.</summary>
    public uint Start => unchecked((uint)_cluster.SelfUniqueAddress.Uid);

    /// <summary>By the last word of the cluster, the oldest first.</summary>
    public IReadOnlyList<AdminMember> Members { get; private set; } = [];

    public void See(IReadOnlyList<AdminMember> members)
    {
        Members = members;
        foreach (Address other in members.Select(member => AdminAddress.Of(member.Host)).Where(address => address != _cluster.SelfAddress))
        {
            // Without heartbeats Akka would never make a detector for it.
            if (!_cluster.FailureDetector.IsMonitoring(other))
            {
                _cluster.FailureDetector.Heartbeat(other);
            }
        }
    }

    /// <param name="silent">Members that do not live any more.</param>
    /// <param name="isCalm">Akka.Cluster has nothing to do.</param>
    public void See(IEnumerable<NodeId> silent, bool isCalm)
    {
        _silent.Are(silent);
        ((IIdleScheduler)System.Scheduler).IsCalm = isCalm;
    }

    /// <summary>Into the cluster of this host; that of a new one if it is this host itself.</summary>
    public void Join(NodeId host) => _cluster.Join(AdminAddress.Of(host));

    public void Down(NodeId host) => _cluster.Down(AdminAddress.Of(host));

    /// <summary>A member that ends without having been declared down keeps the others waiting, and itself.</summary>
    public async Task EndAsync()
    {
        if (Members.Count > 0)
        {
            _cluster.Down(_cluster.SelfAddress);
            try
            {
                await System.WhenTerminated.WaitAsync(DownTimeout).ConfigureAwait(false);
            }
            catch (TimeoutException)
            {
                // It is ended below.
            }
        }

        await System.Terminate().WaitAsync(EndTimeout).ConfigureAwait(false);
    }
}
