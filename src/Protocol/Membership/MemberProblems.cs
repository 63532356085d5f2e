namespace MeshNet.Protocol.Membership;

public static class MemberProblems
{
    public static readonly ProblemType<(string host, string address)> Unreachable = new(
        "host-unreachable", Severity.Warning, "{host} ({address}) is unreachable. If only its daemon is down, its containers still work", Remedy.Inspect("meshnet doctor"))
    {
        Delay = TimeSpan.FromSeconds(3),
        HasOwnEvent = true,
        Help = "The host answers no gossip: it is off, its daemon is down, or a firewall is in between. See /usr/share/doc/meshnet/docs/operations/troubleshooting.md.",
    };

    /// <summary>Takes the place of <see cref="Unreachable"/> while a reboot may last.</summary>
    public static readonly ProblemType<string> ShutDown = new(
        Unreachable.Code,
        Severity.Notice,
        $"{{host}} was shut down, which is no problem for {HostDrain.AbsenceMinutesMax} minutes",
        Remedy.Inspect("meshnet node ls"))
    {
        HasOwnEvent = true,
    };

    public static readonly ProblemType<(string hosts, string open)> NoOpenHost = new(
        "no-open-host",
        Severity.Critical,
        "this host reaches no open host, so it cannot gossip with {hosts}, which may be off or at another site: "
            + "start them, bring back {open}, or allow UDP to its gossip port",
        Remedy.Inspect("meshnet doctor"))
    {
        Delay = TimeSpan.FromSeconds(3),
        MessageHasAdvice = true,
        Help = "Hosts behind NAT gossip with other sites through open hosts, which everyone can reach. Containers' packets still flow on every path that needs no relay. Hosts "
            + "of other sites count as dead meanwhile: do not remove them.",
    };

    private static readonly ProblemType<(string host, string address)> s_unreachableOrMoved =
        Unreachable with { Message = Unreachable.Message + ". If it has a new address, run 'meshnet join ADDRESS' here" };

    private static readonly ProblemType<(string host, string address, string own)> s_unreachableAfterMove = new(
        Unreachable,
        "{host} ({address}) is unreachable, and may not know this host's new address",
        Remedy.Steps("if that host is on, run 'meshnet join {own}' there"))
    {
        Delay = Unreachable.Delay,
        HasOwnEvent = true,
    };

    private static readonly ProblemType<(string host, string address, string id)> s_formerIdentity = new(
        Unreachable,
        "{host} ({address}) is unreachable, and a live member has its name and address",
        Remedy.Steps("if that machine was restored from a backup, run 'meshnet rejoin' there. If it was reset or "
            + "reinstalled, run 'meshnet node rm {id} --assert-off'"))
    {
        Delay = Unreachable.Delay,
        HasOwnEvent = true,
    };

    public static readonly ProblemType<string> PathBlocked = new(
        "path-blocked",
        Severity.Warning,
        "this host reaches {hosts} only through other hosts' gossip, so containers there may be unreachable from here",
        Remedy.Inspect("meshnet doctor"))
    {
        Delay = TimeSpan.FromSeconds(3),
        Help = "A firewall or a missing route drops the packets between two hosts that both work. It may drop only "
            + "gossip, in which case `meshnet trace` finds nothing wrong between their containers.",
    };

    public static readonly ProblemType<string> Cloned = new(
        "host-cloned", Severity.Critical, "{reason}", Remedy.Inspect("meshnet node ls"))
    {
        MessageHasAdvice = true,
        Help = "Two machines use one host id. Run `meshnet rejoin --clone` on the copy, or switch it off. The problem "
            + "ends a little later. The host in quarantine may be the original. See "
            + "/usr/share/doc/meshnet/docs/operations/recover.md.",
    };

    public static readonly ProblemType<(string host, string address)> PeerQuarantined = new(
        "peer-quarantined",
        Severity.Warning,
        "{host} ({address}) is in quarantine, so its containers get no requests that others can serve",
        Remedy.Steps("run 'meshnet status' on that host"))
    {
        Help = "That host was restored from a backup, has a clone, or has lost records. A restored host rejoins by "
            + "itself within a minute. See /usr/share/doc/meshnet/docs/operations/recover.md.",
    };

    public static readonly ProblemType<string> MeshFull = new(
        "mesh-full", Severity.Warning, "{reason}", Remedy.Inspect("meshnet node ls"))
    {
        MessageHasAdvice = true,
        Help = "A new host is refused, because the mesh has as many hosts as the setting `membership.members-max` allows. Remove hosts that are gone.",
    };

    public static IEnumerable<Problem> OfShutDown(
        MembershipView members, MeshView view, Func<NodeId, TimeSpan> absence) =>
        from member in members.Members.Values
        where member.Status is MemberStatus.Suspect or MemberStatus.Dead
        where view.DrainOf(member.Id).Excuses(absence(member.Id))
        select ShutDown.Raise(member.Name, member.Name);

    public static IEnumerable<Problem> OfQuarantined(MembershipView view) =>
        from member in view.Members.Values
        where member is { IsQuarantined: true, Status: MemberStatus.Alive } && member.Id != view.Self
        select PeerQuarantined.Raise(member.Name, (member.Name, $"{member.Address}"));

    /// <summary>Only between open hosts: the path prober watches the tunnels of a host behind NAT.</summary>
    public static IEnumerable<Problem> OfIndirect(MembershipView view)
    {
        string[] hosts = [.. view.Indirect.Where(IsOpen).Select(id => view.Members[id].Name)];
        return hosts.Length > 0 && IsOpen(view.Self) ? [PathBlocked.Raise("", Printable.List(hosts))] : [];

        bool IsOpen(NodeId id) =>
            view.Members.GetValueOrDefault(id) is { Status: MemberStatus.Alive, IsOutboundOnly: false };
    }

    /// <summary>A clone sends no probes, so its view of reachability means nothing. Without an open host, the silence of other sites means nothing either.</summary>
    public static IEnumerable<Problem> OfSilent(MembershipView view)
    {
        Member[] silent = view.Identity is IdentityState.Clone or IdentityState.OldCopy ? []
            : [.. view.Members.Values.Where(member => member.Status is MemberStatus.Suspect or MemberStatus.Dead)];
        bool isCutOff = silent.Any(MayBeAtAnotherSite)
            && !view.Members.Values.Any(member => member is { Status: MemberStatus.Alive, Reach.Inbound: Inbound.Open });
        ILookup<bool, Member> byExcuse = silent.ToLookup(member => isCutOff && MayBeAtAnotherSite(member));

        // An open host that moves cannot tell a host behind NAT.
        bool mayHaveMoved = view.Members.GetValueOrDefault(view.Self) is { IsOutboundOnly: true } && view.IsCutOff;
        bool isAloneAfterMove = view.HasMoved
            && view.Members.Values.All(member => member.Id == view.Self || member.Status != MemberStatus.Alive);
        IEnumerable<Problem> problems = byExcuse[false].Select(Describe);
        return !isCutOff ? problems
            : problems.Prepend(NoOpenHost.Raise("", (hosts: Names(byExcuse[true]), open: byExcuse[false].Any() ? Names(byExcuse[false]) : "a host with a public address")));

        Problem Describe(Member member)
        {
            (string host, string address) = (member.Name, $"{member.Address}");
            if (IsReplaced(member))
            {
                return s_formerIdentity.Raise(host, (host, address, id: member.Id.ToShortString()));
            }

            if (isAloneAfterMove && member.IsOutboundOnly)
            {
                return s_unreachableAfterMove.Raise(host, (host, address, own: $"{view.Members[view.Self].Address}"));
            }

            bool hasMoveAdvice = mayHaveMoved && !member.IsOutboundOnly;
            return (hasMoveAdvice ? s_unreachableOrMoved : Unreachable).Raise(host, (host, address));
        }

        bool IsReplaced(Member member) => view.Members.Values.Any(other => other.HasTakenPlaceOf(member));

        bool MayBeAtAnotherSite(Member member) => member.IsOutboundOnly && !IsReplaced(member);

        static string Names(IEnumerable<Member> members) => Printable.List([.. members.Select(member => member.Name).Order(StringComparer.Ordinal)]);
    }
}
