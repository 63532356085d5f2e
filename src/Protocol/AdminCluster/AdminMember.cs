namespace MeshNet.Protocol.AdminCluster;

/// <summary>A member of this host's cluster of admin systems, as Akka.Cluster sees it.</summary>
/// <param name="Start">Which start of the host's admin system it is: the uid of its unique address.</param>
public sealed record AdminMember(NodeId Host, uint Start, AdminMemberStatus Status);

/// <summary>How far a member is on its way in and out.</summary>
public enum AdminMemberStatus
{
    Joining,
    Up,

    /// <summary>Nothing is said to it any more, and nothing that it says is heard. Only as a new start can it be a member again.</summary>
    Quarantined,

    /// <summary>It was declared down, or leaves.</summary>
    Down,
}
