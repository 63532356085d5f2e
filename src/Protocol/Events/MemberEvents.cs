using MeshNet.Protocol.Membership;

namespace MeshNet.Protocol.Events;

/// <summary>The events between two membership views of one node. Suspicions raise none: most end within a second.</summary>
public static class MemberEvents
{
    private const string JoinedTheMesh = "joined the mesh";

    public static IEnumerable<MeshEvent> Between(MembershipView before, MembershipView after)
    {
        foreach (Member member in after.Members.Values)
        {
            if (Change(before.Members.GetValueOrDefault(member.Id), member) is var (kind, what))
            {
                yield return new(kind, member.Name, $"{member.Name} ({member.Address}) {what}") { Code = kind == EventKind.MemberLost ? MemberProblems.Unreachable.Code : null };
            }
        }
    }

    /// <summary>A host's own join event, worded as on the other hosts, and with its credential if it had one that only admits.</summary>
    public static MeshEvent Joined(Member member, HostAdmission? admission) =>
        new(EventKind.MemberJoined, member.Name, $"{member.Name} ({member.Address}) {JoinedTheMesh}{(admission is null ? "" : $" with {admission}")}");

    /// <summary>Events for the unreachable members, on a node that has just started and has no earlier view.</summary>
    public static IEnumerable<MeshEvent> Lost(MembershipView view) =>
        Between(view with { Members = ImmutableSortedDictionary<NodeId, Member>.Empty }, view).Where(memberEvent => memberEvent.Kind == EventKind.MemberLost);

    private static (EventKind Kind, string What)? Change(Member? former, Member member) => (former?.Status, member.Status) switch
    {
        (not MemberStatus.Dead, MemberStatus.Dead) =>
            (EventKind.MemberLost, "is unreachable; if only its daemon is down, its containers still work"),
        (null or MemberStatus.Left, MemberStatus.Alive or MemberStatus.Suspect) => (EventKind.MemberJoined, JoinedTheMesh),
        (MemberStatus.Dead, MemberStatus.Alive or MemberStatus.Suspect) => (EventKind.MemberReturned, "is reachable again"),
        (not (null or MemberStatus.Left), MemberStatus.Left) => (EventKind.MemberLeft, "left the mesh"),
        _ when former is not null && !former.Address.Equals(member.Address) => (EventKind.MemberMoved, $"moved from {former.Address}"),
        _ => null,
    };
}
