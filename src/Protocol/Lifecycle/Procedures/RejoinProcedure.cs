namespace MeshNet.Protocol.Lifecycle.Procedures;

/// <summary>Who starts a rejoin, and with which knowledge.</summary>
public enum RejoinKind
{
    /// <summary>The daemon, which cannot know that the former host is off, unless it resumes a command.</summary>
    Automatic,

    /// <summary>An operator, who says that it is.</summary>
    Confirmed,

    /// <summary>An operator, who says that it stays.</summary>
    Clone,
}

/// <summary>
/// <c>meshnet rejoin</c>: a quarantined host takes a new id and joins with its stored key. Its former ids keep their
/// addresses until an operator has them removed, so I1 holds as for any lost host. The operator's word is stored before
/// anything changes, and every step can be repeated, so the next daemon finishes what a kill has interrupted.
/// </summary>
/// <param name="next">The id that the host gets, if it needs one.</param>
public sealed class RejoinProcedure(HostLife life, ReadBucket read, ProcedureTimes times, NodeId next, RejoinKind kind)
    : HostProcedure
{
    private const int ContactsMax = 8;

    private const string NothingToRejoin =
        "this host is neither restored nor a clone, so it has nothing to rejoin: see 'meshnet status'";

    private static readonly TimeSpan s_pollInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>For each of the waits, so that the command ends before its client gives up.</summary>
    private static readonly TimeSpan s_waitMax = TimeSpan.FromSeconds(15);

    private HostStanding _standing = HostStanding.Member;
    private bool _isStopped;

    /// <summary>The confirmation comes from a command that an earlier daemon did not finish.</summary>
    private bool _isResumed;

    /// <summary>What was done, unless it has failed.</summary>
    public string Result { get; private set; } = "";

    private bool HasFormerIds => !_standing.FormerIds.IsEmpty;

    protected override IEnumerable<HostStep> Run()
    {
        yield return new HostStep.ReadStanding(TimeSpan.Zero);
        _standing = (HostStanding)Answer!;
        if (kind == RejoinKind.Automatic && !_standing.IsRejoinDue && !RejoinRows.IsConfirmed(read))
        {
            yield break;
        }

        yield return new HostStep.AskMembership(new GetMembershipView(), times.Answer);
        MembershipView members = (MembershipView)Answer!;

        // A confirmation that is part of a backup says nothing about the restore.
        _isResumed = kind == RejoinKind.Automatic
            && _standing.Phase is HostPhase.Member or HostPhase.Joining
            && RejoinRows.IsConfirmed(read, members.Self);
        if (!_isResumed && RejoinRows.IsConfirmed(read))
        {
            yield return new HostStep.Commit(RejoinRows.NotConfirmed);
        }

        bool hasWork = kind != RejoinKind.Automatic || _standing.IsRejoinDue || (_isResumed && HasFormerIds);
        foreach (HostStep step in hasWork ? Rejoin(members) : [])
        {
            yield return step;
        }

        if (RejoinRows.IsConfirmed(read))
        {
            yield return new HostStep.Commit(RejoinRows.NotConfirmed);
        }
    }

    /// <summary>An operator who got a refusal must decide anew. Nobody reads that of a resumed command.</summary>
    protected override IEnumerable<HostStep> Recover(StepFailure failure)
    {
        bool mayPass = failure.Code is RefusalCode.Unavailable or RefusalCode.Timeout or RefusalCode.JoinFailed;
        if (!failure.IsInterruption && !(kind == RejoinKind.Automatic && mayPass))
        {
            yield return new HostStep.Commit(RejoinRows.NotConfirmed);
        }

        if (_isStopped)
        {
            yield return new HostStep.Start();
        }
    }

    private IEnumerable<HostStep> Rejoin(MembershipView members)
    {
        bool needsId = _standing.Phase == HostPhase.Quarantined || (kind == RejoinKind.Clone && members.HasTwin);
        FormerSelf? former = needsId ? GiveUp(members) : FormerSelf.Read(read, members.Self);
        if (Refusal(members, former, needsId) is { } refusal)
        {
            yield return new StepFailure(refusal, RefusalCode.NotReady);
        }

        NodeId self = former?.Successor ?? members.Self;
        bool isClone = kind == RejoinKind.Clone || (former is { IsClone: true } && (needsId || !HasFormerIds));
        bool removes = !isClone && (kind == RejoinKind.Confirmed || _isResumed);
        if (removes)
        {
            yield return new HostStep.Commit(RejoinRows.Confirmed(self));
        }

        IEnumerable<HostStep> steps = [];
        if (needsId)
        {
            yield return new HostStep.Warn("this host's state is a copy, so it joins its mesh under a new id");
            steps = Restart(former!);
        }
        else if (isClone && !former!.IsClone)
        {
            steps = Restart(former with { IsClone = true, IsInPlace = false });
        }

        Result = $"this host has rejoined as {self.ToShortString()}";
        Result += isClone ? $", and host {former!.Id.ToShortString()} keeps all that it has" : "";
        foreach (HostStep step in steps.Concat(Join(former)).Concat(removes ? RemoveFormerIds(former) : []))
        {
            yield return step;
        }
    }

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
        null or { IsClone: true } when !needsId && kind == RejoinKind.Confirmed && HasFormerIds => null,
        { IsClone: true } when !needsId && kind == RejoinKind.Confirmed && _standing.Phase == HostPhase.Member =>
            NothingToRejoin,
        null when !_isResumed => NothingToRejoin,
        { Contacts.IsEmpty: true } when needsId =>
            "this host knows no other host: run 'meshnet reset --force', start the daemon, and join with a token",
        { IsClone: false } when needsId && members.HasTwin && !members.HasCopyYielded =>
            "another machine runs as this host: run 'meshnet rejoin --clone' on the one that is the copy",
        _ => null,
    };

    private IEnumerable<HostStep> Restart(FormerSelf former)
    {
        _isStopped = true;
        yield return new HostStep.Shutdown(IsRestart: true);
        yield return new HostStep.ChangeIdentity(former);
        yield return new HostStep.Start();
        _isStopped = false;
        yield return new HostStep.ReadStanding(TimeSpan.Zero);
        _standing = (HostStanding)Answer!;
    }

    /// <summary>A failure keeps the new id, and the daemon tries again, then beginning with any contact.</summary>
    private IEnumerable<HostStep> Join(FormerSelf? former)
    {
        if (former is not { Contacts.IsEmpty: false })
        {
            yield break;
        }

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

    /// <summary>
    /// Behind NAT, machines can share an address, so membership must have found the former ids dead. Voters may be
    /// missing for a moment, while other restored hosts take their new ids.
    /// </summary>
    private IEnumerable<HostStep> RemoveFormerIds(FormerSelf? former)
    {
        MembershipView members;
        Member[] known;
        Member? running;
        TimeSpan end = Now + s_waitMax;
        do
        {
            yield return new HostStep.ReadStanding(s_pollInterval);
            _standing = (HostStanding)Answer!;
            yield return new HostStep.AskMembership(new GetMembershipView(), times.Answer);
            members = (MembershipView)Answer!;
            known = [.. _standing.FormerIds.Select(members.Members.GetValueOrDefault).OfType<Member>()];
            running = known.FirstOrDefault(member => member.Status is MemberStatus.Alive or MemberStatus.Suspect);
        }
        while (Now < end && HasFormerIds && (running is not null || !_standing.CanRemoveFormer));

        // Gossip may be all that is blocked, or may not have arrived since this daemon's start.
        foreach (Member member in known.Where(one => former is not { IsInPlace: true } && CanDial(members, one)))
        {
            yield return new HostStep.Connect(member.Address);
            running ??= Answer is true ? member : null;
        }

        if (running is not null)
        {
            yield return new StepFailure(
                $"{Result}, but its former id still answers at {running.Address}: switch that machine off and run "
                    + "'meshnet rejoin' again, or keep both with 'meshnet rejoin --clone'",
                RefusalCode.HostReachable);
        }

        if (HasFormerIds)
        {
            RemoveNodes removal = new([.. _standing.FormerIds.Select(id => $"{id}")], AssertOff: true);
            yield return new HostStep.AskMesh(removal with { IsReplacement = true }, times.Answer);
            Result += $"; {((NodesRemoved)Answer!).Text}";
        }

        foreach (HostStep step in WaitWhile(() => _standing.Problem is not null, times.TakeBack))
        {
            yield return step;
        }

        Result += _standing.Problem is { } left ? $"; {left}" : "";
    }

    /// <summary>Whether only that member can answer at its address.</summary>
    private static bool CanDial(MembershipView members, Member member) => !member.IsOutboundOnly
        && !members.Members.Values.Any(one => one.Status == MemberStatus.Alive && one.Address.Equals(member.Address));

    private IEnumerable<HostStep> WaitWhile(Func<bool> isPending, TimeSpan timeout)
    {
        for (TimeSpan end = Now + timeout; isPending() && Now < end;)
        {
            yield return new HostStep.ReadStanding(s_pollInterval);
            _standing = (HostStanding)Answer!;
        }
    }
}
