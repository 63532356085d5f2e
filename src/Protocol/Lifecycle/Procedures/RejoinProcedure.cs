using MeshNet.Protocol.Membership;

namespace MeshNet.Protocol.Lifecycle.Procedures;

/// <summary>Who starts a rejoin, and with which knowledge.</summary>
public enum RejoinKind
{
    /// <summary>The daemon, which cannot know that the former host is off.</summary>
    Automatic,

    /// <summary>An operator, who says that it is.</summary>
    Confirmed,

    /// <summary>An operator, who says that it stays.</summary>
    Clone,
}

/// <summary>
/// <c>meshnet rejoin</c>: a quarantined host takes a new id and joins with its stored key. The former id keeps its
/// addresses until an operator has it removed, so I1 holds as for any lost host. Every step can be repeated.
/// </summary>
/// <param name="next">The id that the host gets, if it needs one.</param>
public sealed class RejoinProcedure(HostLife life, ReadBucket read, ProcedureTimes times, NodeId next, RejoinKind kind)
    : HostProcedure
{
    private const int ContactsMax = 8;

    private static readonly TimeSpan s_pollInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>For each of the waits, so that the command ends before its client gives up.</summary>
    private static readonly TimeSpan s_waitMax = TimeSpan.FromSeconds(15);

    private HostStanding _standing = HostStanding.Member;
    private bool _isStopped;

    /// <summary>What was done; empty after a failure.</summary>
    public string Result { get; private set; } = "";

    protected override IEnumerable<HostStep> Run()
    {
        yield return new HostStep.ReadStanding(TimeSpan.Zero);
        _standing = (HostStanding)Answer!;
        if (kind == RejoinKind.Automatic && !_standing.IsRejoinDue)
        {
            yield break;
        }

        yield return new HostStep.AskMembership(new GetMembershipView(), times.Answer);
        MembershipView members = (MembershipView)Answer!;
        FormerSelf? former = FormerSelf.Read(read, members.Self);
        former = former is { IsClone: true } && _standing.Phase == HostPhase.Member ? null : former;
        bool needsId = _standing.Phase == HostPhase.Quarantined || (kind == RejoinKind.Clone && HasTwin(members));
        former = needsId ? GiveUp(members) : former;
        if (Refusal(members, former, needsId) is { } refusal)
        {
            yield return new StepFailure(refusal, RefusalCode.NotReady);
        }

        IEnumerable<HostStep> steps = needsId ? Restart(new HostStep.ChangeIdentity(former!)) : [];
        foreach (HostStep step in steps.Concat(Join(former!)).Concat(Finish(former!)))
        {
            yield return step;
        }
    }

    protected override IEnumerable<HostStep> Recover(StepFailure failure) => _isStopped ? [new HostStep.Start()] : [];

    private static bool HasTwin(MembershipView members) => members.Problems.Any(problem =>
        problem.Type == MemberProblems.Cloned
        && problem.Message.Contains(members.Self.ToShortString(), StringComparison.Ordinal));

    private FormerSelf GiveUp(MembershipView members)
    {
        IEnumerable<IPEndPoint> contacts =
            from member in members.Members.Values
            where member.Id != members.Self && member.Status != MemberStatus.Left
            orderby member.Status, member.IsOutboundOnly
            select member.Address;
        bool isClone = kind == RejoinKind.Clone || members.Identity == IdentityState.Clone;
        bool isInPlace = _standing.IsInPlace && !isClone;
        return new(members.Self, next, isClone, [.. contacts.Take(ContactsMax)]) { IsInPlace = isInPlace };
    }

    private string? Refusal(MembershipView members, FormerSelf? former, bool needsId) => former switch
    {
        _ when _standing is { Phase: HostPhase.Removed, IsRejoinDue: false } or { Phase: HostPhase.ShutOut } =>
            $"{_standing.Problem}",
        null => "this host is neither restored nor a clone, so it has nothing to rejoin: see 'meshnet status'",
        { Contacts.IsEmpty: true } =>
            "this host knows no other host: run 'meshnet reset --force', start the daemon, and join with a token",
        { IsClone: false } when needsId && HasTwin(members) && !members.HasCopyYielded =>
            "another machine runs as this host: run 'meshnet rejoin --clone' on the one that is the copy",
        _ => null,
    };

    private IEnumerable<HostStep> Restart(HostStep change)
    {
        _isStopped = true;
        yield return new HostStep.Shutdown(IsRestart: true);
        yield return change;
        yield return new HostStep.Start();
        _isStopped = false;
        yield return new HostStep.ReadStanding(TimeSpan.Zero);
        _standing = (HostStanding)Answer!;
    }

    /// <summary>A failure keeps the new id, and the daemon tries again, then beginning with any contact.</summary>
    private IEnumerable<HostStep> Join(FormerSelf former)
    {
        int turn = former.Successor == next ? 0 : (int)(next.Value % ContactsMax);
        for (TimeSpan end = Now + s_waitMax; _standing.Phase == HostPhase.Joining && Now < end; turn++)
        {
            IPEndPoint contact = former.Contacts[turn % former.Contacts.Length];
            yield return new HostStep.AskMembership(new JoinCluster(contact), times.Answer);
            TimeSpan wait = Answer is MembershipEvent.JoinFailed ? s_pollInterval : s_waitMax;
            foreach (HostStep step in WaitWhile(() => _standing.Phase == HostPhase.Joining, wait))
            {
                yield return step;
            }
        }

        if (_standing.Phase == HostPhase.Removed)
        {
            yield return new HostStep.AskMembership(LeaveCluster.Instance, times.Answer);
            foreach (HostStep step in ForgetProcedure.Steps(life, HostPhase.Removed))
            {
                yield return step;
            }

            yield return new StepFailure(
                "this host had been removed from the mesh, so it needs a token: run 'meshnet join'",
                RefusalCode.JoinFailed);
        }
        else if (_standing.Phase != HostPhase.Member)
        {
            yield return new StepFailure($"{_standing.Problem}", RefusalCode.JoinFailed);
        }
    }

    private IEnumerable<HostStep> Finish(FormerSelf former)
    {
        Result = $"this host has rejoined as {former.Successor.ToShortString()}";
        if (former.IsClone || kind == RejoinKind.Clone)
        {
            Result += $", and host {former.Id.ToShortString()} keeps all that it has";
        }

        return kind switch
        {
            _ when former.IsClone => [],
            RejoinKind.Clone =>
                Restart(new HostStep.ChangeIdentity(former with { IsClone = true, IsInPlace = false })),
            RejoinKind.Confirmed => Replace(former.Id),
            _ => [],
        };
    }

    /// <summary>Behind NAT, machines can share an address, so membership must have found the former dead.</summary>
    private IEnumerable<HostStep> Replace(NodeId former)
    {
        for (TimeSpan end = Now + s_waitMax; ;)
        {
            yield return new HostStep.AskMembership(new GetMembershipView(), times.Answer);
            Member? member = ((MembershipView)Answer!).Members.GetValueOrDefault(former);
            if (member?.Status is not (MemberStatus.Alive or MemberStatus.Suspect))
            {
                break;
            }

            yield return Now < end ? new HostStep.ReadStanding(s_pollInterval) : new StepFailure(
                $"{Result}, but its former id still answers at {member.Address}: switch that machine off and run "
                    + "'meshnet rejoin' again, or keep both with 'meshnet rejoin --clone'",
                RefusalCode.HostReachable);
        }

        RemoveNodes removal = new([$"{former}"], AssertOff: true) { IsReplacement = true };
        yield return new HostStep.AskMesh(removal, times.Answer);
        Result += $"; {((NodesRemoved)Answer!).Text}";
        foreach (HostStep step in WaitWhile(() => _standing.Problem is not null, times.TakeBack))
        {
            yield return step;
        }

        Result += _standing.Problem is { } left ? $"; {left}" : "";
    }

    private IEnumerable<HostStep> WaitWhile(Func<bool> isPending, TimeSpan timeout)
    {
        for (TimeSpan end = Now + timeout; isPending() && Now < end;)
        {
            yield return new HostStep.ReadStanding(s_pollInterval);
            _standing = (HostStanding)Answer!;
        }
    }
}
