namespace MeshNet.Messages;

/// <summary>To membership: join the mesh through the contact. Answer: a <see cref="MembershipEvent"/> of success or failure.</summary>
public sealed record JoinCluster(IPEndPoint Contact);

/// <summary>To membership: ask whoever is at this address for its claim. It may be a member that has moved, or a host that waits to join.</summary>
public sealed record TryAddress(IPEndPoint Address);

/// <summary>To membership: announce that this node leaves. Answer: <see cref="MembershipEvent.LeaveAnnounced"/>, after some retransmissions.</summary>
public sealed record LeaveCluster
{
    public static readonly LeaveCluster Instance = new();
}

/// <summary>To membership: this node's underlay address has changed. Idempotent.</summary>
public sealed record ChangeAddress(IPEndPoint Address);

/// <summary>To membership: announce how gossip reaches this node. Idempotent.</summary>
public sealed record ChangeReach(Reach Reach);

/// <summary>To membership: announce which admin cluster this node is in. Idempotent.</summary>
public sealed record MoveAdmin(AdminPosition Place);

/// <summary>To membership: an epoch has removed this node; nothing under its id is accepted ever again (R12).</summary>
public sealed record ForgetMember(NodeId Id);

/// <summary>To membership: this dead member counts as having left. If it is alive, it refutes that.</summary>
public sealed record DismissMember(NodeId Id);

/// <summary>To membership: the replicated state has put this host in quarantine, which the others must know.</summary>
public sealed record AnnounceQuarantine;

/// <summary>To membership: answer with the <see cref="MembershipView"/>. Its changes are published on the event stream.</summary>
public sealed record GetMembershipView;

/// <summary>To membership: answer with its statistics.</summary>
public sealed record GetMembershipStatus;
