using MeshNet.Contracts;

namespace MeshNet.Daemon.AkkaManagement;

/// <summary>Derives Akka's cluster events from two membership views; <see cref="ClusterView"/> maps the states.</summary>
public static class DomainEvents
{
    /// <summary>The event types that a client may request, in Akka's groups. Role and data centre events never occur, as a mesh has neither.</summary>
    private static readonly ImmutableSortedDictionary<string, ImmutableArray<string>> s_groups = new Dictionary<string, ImmutableArray<string>>
    {
        ["MemberEvent"] = ["MemberJoined", "MemberWeaklyUp", "MemberUp", "MemberLeft", "MemberExited", "MemberDowned", "MemberRemoved"],
        ["ReachabilityEvent"] = ["UnreachableMember", "ReachableMember"],
        ["DataCenterReachabilityEvent"] = ["UnreachableDataCenter", "ReachableDataCenter"],
        ["ClusterDomainEvent"] = ["LeaderChanged", "RoleLeaderChanged", "ClusterShuttingDown"],
    }.ToImmutableSortedDictionary(StringComparer.Ordinal);

    private static readonly ImmutableSortedSet<string> s_all = [.. s_groups.Values.SelectMany(types => types)];

    /// <summary>Expands the requested types and groups; all types if none is given.</summary>
    /// <exception cref="ControlException">There is no such type.</exception>
    public static ImmutableSortedSet<string> Wanted(IEnumerable<string?> asked)
    {
        string[] names = [.. asked.Select(name => name ?? "")];
        return names.FirstOrDefault(name => !s_all.Contains(name) && !s_groups.ContainsKey(name)) is { } unknown
            ? throw ControlException.BadRequest($"there is no event type '{unknown}': there are {string.Join(", ", s_groups.Keys.Concat(s_all))}")
            : names.Length == 0 || names.Contains("ClusterDomainEvent")
            ? s_all
            : [.. names.SelectMany(name => s_groups.GetValueOrDefault(name, [name]))];
    }

    /// <param name="before">Null for a new client, which gets the current state as events.</param>
    public static IEnumerable<DomainEvent> Between(MembershipView? before, MembershipView after)
    {
        ImmutableDictionary<MemberKey, Member> former = Present(before);
        ImmutableDictionary<MemberKey, Member> present = Present(after);
        Member[] ordered = [.. ClusterView.Present(after)];
        foreach (Member member in ordered)
        {
            bool wasUnreachable = former.TryGetValue(MemberKey.Of(member), out Member? known) && ClusterView.IsUnreachable(known);
            if (ClusterView.IsUnreachable(member) != wasUnreachable)
            {
                yield return About(wasUnreachable ? "ReachableMember" : "UnreachableMember", member);
            }
        }

        // Departures first, as in Akka: a restarted host keeps its address, and a client keyed by address would otherwise drop it.
        foreach (DomainEvent departure in former.Values.Where(member => !present.ContainsKey(MemberKey.Of(member)))
            .OrderBy(member => member.Id)
            .SelectMany(member => Departure(member, after)))
        {
            yield return departure;
        }

        foreach (Member member in ordered)
        {
            if (!former.TryGetValue(MemberKey.Of(member), out Member? known) || ClusterView.Status(known) != ClusterView.Status(member))
            {
                yield return About(ClusterView.Status(member) == ClusterView.Down ? "MemberDowned" : "MemberUp", member);
            }
        }

        string? leader = ClusterView.Leader(after);
        if (before is null || ClusterView.Leader(before) != leader)
        {
            yield return new("LeaderChanged", Address: leader);
        }

        if (HasLeft(after))
        {
            yield return new("ClusterShuttingDown");
        }
    }

    /// <summary>Whether this host has left the mesh, so that no more events follow.</summary>
    public static bool HasLeft(MembershipView view) => view.Members.TryGetValue(view.Self, out Member? self) && self.Status == MemberStatus.Left;

    /// <summary>A member that leaves gracefully passes through Leaving; one that is removed or has restarted goes straight to Removed.</summary>
    private static IEnumerable<DomainEvent> Departure(Member member, MembershipView after)
    {
        bool saidGoodbye = after.Members.TryGetValue(member.Id, out Member? now) && now.Status == MemberStatus.Left;
        if (saidGoodbye)
        {
            yield return About("MemberLeft", member, "Leaving");
        }

        yield return About("MemberRemoved", member, "Removed") with { PreviousStatus = saidGoodbye ? "Leaving" : ClusterView.Status(member) };
    }

    private static DomainEvent About(string type, Member member, string? status = null) =>
        new(type, new DomainEventMember(new(ClusterView.Address(member), ClusterView.Uid(member)), status ?? ClusterView.Status(member), [], "default"));

    private static ImmutableDictionary<MemberKey, Member> Present(MembershipView? view) =>
        view is null ? [] : ClusterView.Present(view).ToImmutableDictionary(MemberKey.Of);

    /// <summary>Akka's unique address, which changes on every restart.</summary>
    private readonly record struct MemberKey(string Address, ulong StartNonce)
    {
        public static MemberKey Of(Member member) => new(ClusterView.Address(member), member.StartNonce);
    }
}

/// <summary>One event of Akka's cluster, as its Management API writes it.</summary>
/// <param name="Type">One of Akka's, such as MemberUp.</param>
/// <param name="Member">The event's subject.</param>
/// <param name="PreviousStatus">A removed member's last status.</param>
/// <param name="Address">The new leader's address.</param>
public sealed record DomainEvent(string Type, DomainEventMember? Member = null, string? PreviousStatus = null, string? Address = null);

public sealed record DomainEventMember(UniqueAddress UniqueAddress, string Status, ImmutableArray<string> Roles, string DataCenter);

/// <param name="LongUid">Changes on every start.</param>
public sealed record UniqueAddress(string Address, long LongUid);
