using MeshNet.Protocol.AdminCluster;

namespace MeshNet.Actors.AdminCluster;

/// <summary>To the admin supervisor. Reply: the admin <see cref="ActorSystem"/>, as soon as it runs.</summary>
public sealed record GetAdminSystem;

/// <summary>To the admin supervisor. Reply: <see cref="AdminStatus"/>.</summary>
public sealed record GetAdminStatus;

/// <summary>The admin system's state. Its text form appears in <c>meshnet status</c>.</summary>
/// <param name="Members">Empty while it is not in a cluster.</param>
/// <param name="Hosts">Live hosts whose admin systems run, this one included.</param>
/// <param name="Restarts">Restarts since the daemon started.</param>
/// <param name="Expulsions">Restarts caused by its removal from the admin cluster.</param>
/// <param name="Error">Why it does not run; null if it does, or is about to.</param>
public sealed record AdminStatus(IReadOnlyList<AdminMember> Members, IReadOnlyList<NodeId> Hosts, int Restarts, int Expulsions, string? Error)
{
    /// <summary>Akka.Cluster keeps a dead host up until it is downed, so only live hosts count.</summary>
    private int Together => Members.Where(member => member.Status == AdminMemberStatus.Up).Select(member => member.Host).Intersect(Hosts).Count();

    public int Count(AdminMemberStatus status) => Members.Count(member => member.Status == status);

    public override string ToString() =>
        Error is not null ? $"not running: {Error}"
        : Members.Count == 0 ? "looking for the other hosts"
        : string.Create(CultureInfo.InvariantCulture, $"{Together} of {Hosts.Count} hosts together");
}

/// <summary>To the admin supervisor: restart the admin system, whatever its state. Reply: <see cref="Akka.Done"/>, immediately.</summary>
public sealed record RestartAdmin;

/// <summary>To the admin supervisor: stop the admin system permanently. Reply: <see cref="Akka.Done"/>, once it has terminated.</summary>
public sealed record EndAdmin;

/// <summary>A new admin system has started.</summary>
internal sealed record AdminMade(ActorSystem System);

/// <summary>A new admin system failed to start, or the previous one failed to terminate.</summary>
internal sealed record AdminFailed(Exception Cause);

/// <summary>Akka.Cluster's members, oldest first, and whether it has converged: all are reachable and have seen this state.</summary>
internal sealed record AdminMembersSeen(ActorSystem System, IReadOnlyList<AdminMember> Members, bool HasConverged);

/// <summary>An admin system has terminated, or the other members have quarantined it.</summary>
internal sealed record AdminExpelled(ActorSystem System);
