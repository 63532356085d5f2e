namespace MeshNet.Daemon.AkkaManagement;

/// <summary>
/// Maps member states to Akka's: alive is Up; suspect is Up and unreachable; dead is Down and unreachable, although its containers stay connected and it may return at
/// any time; left is removed, and so not listed.
/// </summary>
public static class ClusterView
{
    /// <summary>Akka's limit.</summary>
    private const int SeedNodesMax = 5;

    private const string Protocol = "akka://";
    private const string System = "meshnet";
    private const string Up = "Up";
    internal const string Down = "Down";

    public static ClusterMembers Members(MembershipView view)
    {
        Member[] members = [.. Present(view)];
        string self = Self(view);
        return new(
            self,
            [.. members.Select(Show)],
            [.. members.Where(IsUnreachable).Select(member => new UnreachableMember(Address(member), [self]))],
            Leader(view),
            ImmutableSortedDictionary<string, string>.Empty);
    }

    public static SeedNodes Seeds(MembershipView view) => new(
        Self(view),
        [
            .. Present(view).Where(member => !IsUnreachable(member) && !member.IsOutboundOnly).Take(SeedNodesMax)
                .Select(member => new SeedNode(Address(member), Uid(member), Status(member), [])),
        ]);

    /// <summary>The member at an address, given with or without the protocol prefix; null if there is none.</summary>
    public static Member? Find(MembershipView view, string address) =>
        Present(view).FirstOrDefault(member => Address(member) == address || Address(member) == Protocol + address);

    public static ClusterMember Show(Member member) =>
        new(Address(member), Uid(member).ToString(CultureInfo.InvariantCulture), Status(member), []);

    /// <summary>A member's address as Akka writes one. Hosts behind NAT may share an IP address, so their system's name has their id.</summary>
    public static string Address(Member member) => string.Create(
        CultureInfo.InvariantCulture, $"{Protocol}{System}{(member.IsOutboundOnly ? $"-{member.Id.ToShortString()}" : "")}@{Host(member.Address)}:{member.Address.Port}");

    /// <summary>The first alive member in address order; null if there is none.</summary>
    internal static string? Leader(MembershipView view) =>
        Present(view).FirstOrDefault(member => member.Status == MemberStatus.Alive) is { } leader ? Address(leader) : null;

    internal static string Status(Member member) => member.Status == MemberStatus.Dead ? Down : Up;

    internal static long Uid(Member member) => unchecked((long)member.StartNonce);

    internal static bool IsUnreachable(Member member) => member.Status is MemberStatus.Suspect or MemberStatus.Dead;

    internal static IOrderedEnumerable<Member> Present(MembershipView view) => view.Members.Values
        .Where(member => member.Status != MemberStatus.Left)
        .OrderBy(member => Host(member.Address), StringComparer.Ordinal)
        .ThenBy(member => member.Address.Port);

    private static string Self(MembershipView view) => view.Members.TryGetValue(view.Self, out Member? own) ? Address(own) : "";

    private static string Host(IPEndPoint address) =>
        address.AddressFamily == AddressFamily.InterNetworkV6 ? $"[{address.Address}]" : address.Address.ToString();
}
