using Akka.Cluster;
using Akka.Remote;
using MeshNet.Protocol.AdminCluster;
using AkkaCluster = Akka.Cluster.Cluster;
using AkkaMember = Akka.Cluster.Member;
using AkkaStatus = Akka.Cluster.MemberStatus;
using ClusterEvent = Akka.Cluster.ClusterEvent;

namespace MeshNet.Actors.AdminCluster;

/// <summary>Runs in the admin system and reports the cluster's members, and this member's expulsion, to the admin supervisor.</summary>
internal sealed class AdminMembersActor : CoalescingActor
{
    private static readonly Comparer<AkkaMember> OldestFirst =
        Comparer<AkkaMember>.Create((left, right) => left.IsOlderThan(right) ? -1 : right.IsOlderThan(left) ? 1 : 0);

    private readonly AkkaCluster _cluster = AkkaCluster.Get(Context.System);
    private readonly SortedSet<UniqueAddress> _quarantined = [];

    public AdminMembersActor(IActorRef supervisor)
    {
        ActorSystem system = Context.System;
        Receive<ClusterEvent.CurrentClusterState>(state =>
        {
            _quarantined.IntersectWith(state.Members.Select(member => member.UniqueAddress));
            supervisor.Tell(new AdminMembersSeen(system, Members(state), HasConverged(state)), ActorRefs.NoSender);
        });

        // One gossip message may cause an event for every member.
        ReceiveNewest<ClusterEvent.IClusterDomainEvent>(_ => _cluster.SendCurrentClusterState(Self));
        Receive<QuarantinedEvent>(shut =>
        {
            _quarantined.Add(new UniqueAddress(shut.Address, shut.Uid));
            _cluster.SendCurrentClusterState(Self);
        });
        Receive<ThisActorSystemQuarantinedEvent>(_ => supervisor.Tell(new AdminExpelled(system), ActorRefs.NoSender));
    }

    protected override void PreStart()
    {
        _cluster.Subscribe(Self, typeof(ClusterEvent.IClusterDomainEvent));
        Context.System.EventStream.Subscribe<QuarantinedEvent>(Self);
        Context.System.EventStream.Subscribe<ThisActorSystemQuarantinedEvent>(Self);
    }

    private static bool HasConverged(ClusterEvent.CurrentClusterState state) =>
        state.Unreachable.IsEmpty && state.Members.All(member => state.SeenBy.Contains(member.Address));

    private AdminMember[] Members(ClusterEvent.CurrentClusterState state) =>
    [
        .. from member in state.Members.Order(OldestFirst)
           where AdminAddress.NodeOf(member.Address) is not null
           select new AdminMember(AdminAddress.NodeOf(member.Address)!.Value, unchecked((uint)member.UniqueAddress.Uid), StatusOf(member)),
    ];

    private AdminMemberStatus StatusOf(AkkaMember member) => member.Status switch
    {
        AkkaStatus.Down or AkkaStatus.Exiting or AkkaStatus.Removed => AdminMemberStatus.Down,
        _ when _quarantined.Contains(member.UniqueAddress) => AdminMemberStatus.Quarantined,
        AkkaStatus.Joining or AkkaStatus.WeaklyUp => AdminMemberStatus.Joining,
        _ => AdminMemberStatus.Up,
    };
}
