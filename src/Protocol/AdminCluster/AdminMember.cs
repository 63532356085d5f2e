namespace MeshNet.Protocol.AdminCluster;

/// <summary>A member of this host's admin cluster, as Akka.Cluster sees it.</summary>
/// <param name="Start">The incarnation of the host's admin system: the uid of its unique address.</param>
public sealed record AdminMember(NodeId Host, uint Start, AdminMemberStatus Status);

/// <summary>A member's stage in joining or leaving the admin cluster.</summary>
public enum AdminMemberStatus
{
    Joining,
    Up,

    /// <summary>No messages go to or come from it. It can rejoin only as a new incarnation.</summary>
    Quarantined,

    /// <summary>Downed, or leaving.</summary>
    Down,
}
