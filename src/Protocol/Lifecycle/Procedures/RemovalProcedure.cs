namespace MeshNet.Protocol.Lifecycle.Procedures;

/// <summary>
/// <c>meshnet node rm</c>, and the end of <c>join --replace</c>. A reachable host is removed only by force, and can
/// never be asserted off.
/// </summary>
public sealed class RemovalProcedure(RemoveNodes command, ProcedureTimes times) : HostProcedure
{
    /// <summary>Asked for only if an argument matches several hosts.</summary>
    private EpochReport? _epoch;

    /// <summary>What was done; empty after a failure.</summary>
    public string Result { get; private set; } = "";

    protected override IEnumerable<HostStep> Run()
    {
        yield return new HostStep.AskMembership(new GetMembershipView(), times.Answer);
        MembershipView view = (MembershipView)Answer!;
        Member self = view.Members[view.Self];
        Member[] others = [.. view.Members.Values.Where(one => one.Id != self.Id && one.Status != MemberStatus.Left)];
        List<string> hosts = [];
        foreach (string text in command.Nodes)
        {
            Member[] meant = HostNames.Find(others, text, member => (member.Id, member.Name));
            if (meant.Length > 1)
            {
                yield return new HostStep.AskMesh(GetEpoch.Instance, times.Answer);
                _epoch = (EpochReport)Answer!;
            }

            foreach (HostStep step in meant.SelectMany(member => RefuseReachable(self, member, text, meant)))
            {
                yield return step;
            }

            // The replicated state may lack the best match, and must not fall back to a host that was not checked.
            bool hasWeakerMatch = HostNames.Find(others.Except(meant), text, one => (one.Id, one.Name)).Length > 0;
            if (hasWeakerMatch && meant.Length > 1)
            {
                yield return new StepFailure(Ambiguity(text, meant), RefusalCode.BadArgument);
            }

            hosts.Add(hasWeakerMatch ? $"{meant[0].Id}" : text);
        }

        yield return new HostStep.AskMesh(command with { Nodes = [.. hosts] }, times.Answer);
        Result = ((NodesRemoved)Answer!).Text;
    }

    /// <summary>A rejoined host shares its name with its former identity, so advice could hit the wrong one.</summary>
    private string Ambiguity(string text, Member[] meant)
    {
        IEnumerable<string> matches =
            from member in meant
            select $"{member.Id.ToShortString()} ({StateOf(member, _epoch!)}, {member.Address})";
        return $"{text} matches {string.Join(", ", matches)}: give 'meshnet node rm' the id of the one that you mean";
    }

    private static string StateOf(Member member, EpochReport epoch) => member switch
    {
        _ when epoch.IsRemoved(member.Id) => "removed",
        _ when epoch.Undecided.Contains(member.Id) => "being removed",
        _ => member.Status.ToString().ToLowerInvariant(),
    };

    /// <summary>
    /// Membership takes seconds to detect a failure, so a member believed alive is probed, except one at this host's
    /// own address, which is its former identity. If either host is behind NAT, an address does not identify a machine,
    /// so membership alone decides.
    /// </summary>
    private IEnumerable<HostStep> RefuseReachable(Member self, Member member, string text, Member[] meant)
    {
        bool canDial = !member.IsOutboundOnly && !self.IsOutboundOnly;
        bool wasOwnId = command.IsReplacement && (text == $"{member.Id}" || text == member.Id.ToShortString());
        bool isFormer = member.Address.Equals(self.Address) && (canDial || wasOwnId);
        if (command is { Force: true, AssertOff: false } || member.Status == MemberStatus.Dead || isFormer)
        {
            yield break;
        }

        if (canDial)
        {
            yield return new HostStep.Connect(member.Address);
        }

        if (!canDial || Answer is true)
        {
            string reason = meant.Length > 1 ? Ambiguity(text, meant) : Reachable($"{member.Name} ({member.Address})");
            yield return new StepFailure(reason, RefusalCode.HostReachable);
        }
    }

    private string Reachable(string host) => command switch
    {
        { IsReplacement: true } => $"{host} is reachable, so it stays a member: "
            + "'meshnet node ls' shows whether a former identity is left to remove",
        { AssertOff: true } => $"{host} is reachable, so it is not off: leave out --assert-off, "
            + "and it gives up its addresses when it learns of its removal",
        _ => $"{host} is reachable, and removing it would cut its containers off: to take it out, "
            + "run 'meshnet leave' there; to remove it anyway, add --force",
    };
}
