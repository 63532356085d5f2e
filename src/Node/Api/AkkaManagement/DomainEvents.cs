namespace MeshNet.Node.Api.AkkaManagement;

/// <summary>What Akka would have told between two views of the members: see <see cref="ClusterView"/> for the words.</summary>
public static class DomainEvents
{
    /// <summary>The types that a client may ask for, with the groups that Akka has; the last ones never happen here, where nobody has roles or data centres.</summary>
    private static readonly ImmutableSortedDictionary<string, ImmutableArray<string>> s_groups = new Dictionary<string, ImmutableArray<string>>
    {
        ["MemberEvent"] = ["MemberJoined", "MemberWeaklyUp", "MemberUp", "MemberLeft", "MemberExited", "MemberDowned", "MemberRemoved"],
        ["ReachabilityEvent"] = ["UnreachableMember", "ReachableMember"],
        ["DataCenterReachabilityEvent"] = ["UnreachableDataCenter", "ReachableDataCenter"],
        ["ClusterDomainEvent"] = ["LeaderChanged", "RoleLeaderChanged", "ClusterShuttingDown"],
    }.ToImmutableSortedDictionary(StringComparer.Ordinal);

    private static readonly ImmutableSortedSet<string> s_all = [.. s_groups.Values.SelectMany(types => types)];

    /// <summary>The types that are meant by those asked for; all when none is.</summary>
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

    /// <param name="before">Null for a client that knows nothing yet: it is told how things are as if it had just happened.</param>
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

        // Departures first, as in Akka: a node that has started anew has its old address, and who goes by that would take it for gone.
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

    /// <summary>This host is out of the mesh, and nothing more will happen there.</summary>
    public static bool HasLeft(MembershipView view) => view.Members.TryGetValue(view.Self, out Member? self) && self.Status == MemberStatus.Left;

    /// <summary>Who says goodbye is Leaving before it is gone; who is taken out, or has started anew, is gone from whatever it was.</summary>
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

    /// <summary>Akka's unique address: after a restart a node is another one.</summary>
    private readonly record struct MemberKey(IPEndPoint Address, ulong StartNonce)
    {
        public static MemberKey Of(Member member) => new(member.Address, member.StartNonce);
    }
}

/// <summary>One event of Akka's cluster, as its Management API writes it.</summary>
/// <param name="Type">One of Akka's, such as MemberUp.</param>
/// <param name="Member">Whom it is about.</param>
/// <param name="PreviousStatus">What a removed member was before.</param>
/// <param name="Address">The new leader's.</param>
public sealed record DomainEvent(string Type, DomainEventMember? Member = null, string? PreviousStatus = null, string? Address = null);

public sealed record DomainEventMember(UniqueAddress UniqueAddress, string Status, ImmutableArray<string> Roles, string DataCenter);

/// <param name="LongUid">Another one after each start.</param>
public sealed record UniqueAddress(string Address, long LongUid);
