namespace MeshNet.Protocol.Epochs;

public static class EpochProblems
{
    public static readonly ProblemType<string> RemovalPending = new(
        "removal-pending", Severity.Warning, "{progress}", Remedy.Inspect("meshnet node ls"))
    {
        MessageHasAdvice = true,
        HasOwnEvent = true,
        Help = "A removed host's addresses cannot be reused yet: the removal waits for the hosts named. See /usr/share/doc/meshnet/docs/operations/remove-a-host.md.",
    };

    public static readonly ProblemType<NoValues> NoVoters = new(
        "no-voters",
        Severity.Critical,
        "no host of the mesh is a voter, so no host can be removed or replaced. If the host that ran 'meshnet init' is off, start it; if it is gone, reset all hosts and "
            + "create the mesh again",
        Remedy.Inspect("meshnet node ls"))
    {
        Delay = TimeSpan.FromSeconds(15),
        MessageHasAdvice = true,
        Help = "Removing a host needs a majority of the voters, and this host knows no voter. Either it never received the state of the host that created the mesh, or all "
            + "voters are gone.",
    };

    public static readonly ProblemType<(string host, string id, string remover)> HostRemoved = new(
        "other-host-removed", Severity.Notice, "{host} ({id}) was removed from the mesh by {remover}", Remedy.None)
    {
        Help = "Somebody ran `meshnet node rm`. Once the machine has rejoined, the notice says \"the former HOST\".",
    };

    public static readonly ProblemType<(string self, string host, string id)> AssertedOff = new(
        "host-asserted-off", Severity.Notice, "an operator asserted on {self} that {host} ({id}) is off for good: its addresses may be used again", Remedy.None)
    {
        Help = "Somebody ran `meshnet node rm --assert-off`. That host must not come back with its containers running.",
    };

    public static readonly ProblemType<string> RemovalUndecided = new(
        "removal-undecided",
        Severity.Warning,
        "{host} is locked out, and will be removed once a majority of the voting hosts can be reached",
        Remedy.Inspect("meshnet node ls --all"))
    {
        Help = "`meshnet node rm --force` cuts a host and its containers off at once. Its addresses stay reserved "
            + "until the removal is decided, so bring the other hosts back. If half of the voters are locked out, "
            + "the message gives a command instead.",
    };

    private static readonly ProblemType<(string host, string deadlock)> s_deadlocked =
        new(RemovalUndecided, "{host} is locked out, and {deadlock}", RemovalUndecided.Remedy)
        {
            MessageHasAdvice = true,
        };

    public static IEnumerable<Problem> OfUndecided(EpochReport epoch, MembershipView members)
    {
        string? deadlock = Deadlock(epoch.Voters, epoch.Undecided);
        return from member in members.Members.Values
               where member.Status != MemberStatus.Left && epoch.Undecided.Contains(member.Id)
               select deadlock is null
                   ? RemovalUndecided.Raise(member.Name, member.Name)
                   : s_deadlocked.Raise(member.Name, (host: member.Name, deadlock));
    }

    /// <summary>
    /// Says "the former HOST" in a message about a removal while a live member has that name. This is decided when the
    /// message is shown, because a host may rejoin at any time during a notice's hour.
    /// </summary>
    public static Problem MarkFormer(Problem problem, EpochReport epoch, MembershipView members)
    {
        ProblemType[] aboutRemovals = [HostRemoved, AssertedOff, RemovalPending, RemovalUndecided];
        if (!aboutRemovals.Any(type => type.Code == problem.Type.Code) || !members.Members.Values.Any(IsNamesake))
        {
            return problem;
        }

        // A message names the host with its id, or else begins with its name.
        int at = Math.Max(0, problem.Message.IndexOf($"{problem.Subject} (", StringComparison.Ordinal));
        return problem with { Message = problem.Message.Insert(at, "the former ") };

        bool IsNamesake(Member member) => member.Name == problem.Subject
            && member.Status == MemberStatus.Alive
            && !epoch.IsRemoved(member.Id)
            && !epoch.Undecided.Contains(member.Id);
    }

    /// <summary>A locked-out host cannot vote. The advice has ids, because a host may rejoin under its name.</summary>
    /// <returns>Null if a majority can still return.</returns>
    internal static string? Deadlock(IReadOnlyCollection<NodeId> voters, IReadOnlyCollection<NodeId> lockedOut)
    {
        if (lockedOut.Count == 0 || new EpochQuorum([.. voters]).IsReached(voters.Except(lockedOut)))
        {
            return null;
        }

        string ids = string.Join(' ', lockedOut.Order().Select(host => host.ToShortString()));
        return "too few voters remain for a majority: switch every locked-out host off or reset it, "
            + $"then run 'meshnet node rm {ids} --assert-off'";
    }
}
