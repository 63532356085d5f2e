using MeshNet.Protocol.AdminCluster;

namespace MeshNet.Actors.AdminCluster;

/// <summary>To the steward. Answer: the admin <see cref="ActorSystem"/>, as soon as it runs.</summary>
public sealed record GetAdminSystem;

/// <summary>To the steward. Answer: <see cref="AdminStatus"/>.</summary>
public sealed record GetAdminStatus;

/// <summary>The admin system's state. As text it is what <c>meshnet status</c> says of it.</summary>
/// <param name="Members">Of its cluster; none while it is in none.</param>
/// <param name="Hosts">Live hosts whose admin systems run, this one included.</param>
/// <param name="Restarts">How often it began anew since the daemon's start.</param>
/// <param name="Expulsions">How many of these had to be because the others had shut it out.</param>
/// <param name="Error">Why it does not run; null if it does, or is about to.</param>
public sealed record AdminStatus(IReadOnlyList<AdminMember> Members, int Hosts, int Restarts, int Expulsions, string? Error)
{
    public int Count(AdminMemberStatus status) => Members.Count(member => member.Status == status);

    public override string ToString() =>
        Error is not null ? $"does not run: {Error}"
        : Members.Count == 0 ? "looks for the other hosts"
        : string.Create(CultureInfo.InvariantCulture, $"{Count(AdminMemberStatus.Up)} of {Hosts} hosts together");
}

/// <summary>To the steward: begin anew with the admin system, whatever its state. Answer: <see cref="Akka.Done"/>, at once.</summary>
public sealed record RestartAdmin;

/// <summary>To the steward: end the admin system for good. Answer: <see cref="Akka.Done"/>, when it has ended.</summary>
public sealed record EndAdmin;

/// <summary>A new admin system runs.</summary>
internal sealed record AdminMade(ActorSystem System);

/// <summary>A new admin system could not be made, or the one before it did not end.</summary>
internal sealed record AdminFailed(Exception Cause);

/// <summary>What Akka.Cluster says of its members, the oldest first, and whether it reaches all of them and all have seen this very state.</summary>
internal sealed record AdminMembersSeen(ActorSystem System, IReadOnlyList<AdminMember> Members, bool HasConverged);

/// <summary>An admin system has ended, or the others do not listen to it any more.</summary>
internal sealed record AdminShutOut(ActorSystem System);
