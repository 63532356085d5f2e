namespace MeshNet.Protocol.Lifecycle.Procedures;

/// <summary><c>meshnet init</c>, or a join through one contact. A failure is rolled back.</summary>
/// <param name="self">The id that the host gets.</param>
/// <param name="contact">Null for an init.</param>
public sealed class EntryProcedure(
    HostLife life, ReadBucket read, ProcedureTimes times, NodeId self, IPEndPoint? contact) : HostProcedure
{
    private static readonly TimeSpan s_pollInterval = TimeSpan.FromMilliseconds(20);

    private bool _mayBeKnown;

    protected override IEnumerable<HostStep> Run()
    {
        life.MoveTo(HostPhase.Joining);
        if (new LifeRows(read).IsErasable)
        {
            // The previous attempt ended while the store was unwritable.
            yield return new HostStep.Erase();
        }

        yield return new HostStep.CreateIdentity(LifeRows.Begun(founds: contact is null));
        yield return new HostStep.Start();
        foreach (HostStep step in contact is null ? Found() : Join(contact))
        {
            yield return step;
        }

        yield return new HostStep.Commit(LifeRows.Settled);
        life.MoveTo(HostPhase.Member);
    }

    protected override IEnumerable<HostStep> Recover(StepFailure failure)
    {
        foreach (HostStep step in _mayBeKnown ? TakeBack(failure) : [])
        {
            yield return step;
        }

        if (Answer is StepFailure { Code: RefusalCode.InUse } && _mayBeKnown)
        {
            // The state arrived without the contact's reply, and containers have addresses already.
            yield return new HostStep.Commit(LifeRows.Settled);
            life.MoveTo(HostPhase.Member);
            Failure = Answer as StepFailure;
            yield break;
        }

        yield return new HostStep.Shutdown();
        life.MoveTo(HostPhase.Outside);
        yield return new HostStep.Erase();
        if (Answer is StepFailure refused)
        {
            // The state is still marked erasable, so the next attempt or start erases it.
            yield return new HostStep.Warn($"the unfinished join cannot be erased now: {refused.Reason}");
        }
    }

    /// <summary>The mesh exists as soon as the actors respond. It inherits no path in clear.</summary>
    private IEnumerable<HostStep> Found()
    {
        yield return new HostStep.AskMesh(new DescribeInheritedPaths([]), times.Answer);
        yield return new HostStep.ReadStanding(TimeSpan.Zero);
    }

    private IEnumerable<HostStep> Join(IPEndPoint member)
    {
        _mayBeKnown = true;
        yield return new HostStep.AskMembership(new JoinCluster(member), times.Answer);
        if (Answer is MembershipEvent.JoinFailed { IsUnanswered: true } silent)
        {
            yield return new HostStep.ExplainSilence(member);
            yield return new StepFailure($"{silent.Reason}. {Answer}", RefusalCode.JoinFailed);
        }
        else if (Answer is MembershipEvent.JoinFailed failed)
        {
            yield return new StepFailure(failed.Reason, RefusalCode.JoinFailed);
        }

        TimeSpan deadline = Now + times.Sync;
        yield return new HostStep.ReadStanding(TimeSpan.Zero);
        while (Answer is HostStanding { Phase: HostPhase.Joining } && Now < deadline)
        {
            yield return new HostStep.ReadStanding(s_pollInterval);
        }

        if (Answer is HostStanding { Phase: not HostPhase.Member } standing)
        {
            yield return FailureIn(standing);
        }
    }

    private StepFailure FailureIn(HostStanding standing) => standing.Phase switch
    {
        HostPhase.Joining => new(
            $"the mesh's state did not arrive within {times.Sync.TotalSeconds:0} s, so this host is in no mesh: "
            + "run 'meshnet doctor' on both hosts to see which paths between them are blocked, then join again",
            RefusalCode.Timeout),

        // A new key is made only for hosts whose join is complete, so the rest of the state would arrive unreadable.
        HostPhase.ShutOut => new(
            "the mesh's key was rotated during this join, so this host is in no mesh: "
            + "run 'meshnet token' on a host of the mesh, and paste what it prints",
            RefusalCode.JoinFailed),
        _ => new($"{standing.Problem}", RefusalCode.JoinFailed),
    };

    /// <summary>Leaves with a short timeout: other hosts may know this one even if no reply came.</summary>
    private IEnumerable<HostStep> TakeBack(StepFailure failure)
    {
        yield return new HostStep.AskMesh(LeaveMesh.Instance, times.TakeBack);
        if (Answer is not StepFailure)
        {
            yield return new HostStep.AskMembership(LeaveCluster.Instance, times.TakeBack);
        }

        if (Answer is StepFailure { Code: not RefusalCode.InUse } unconfirmed)
        {
            string reason = failure.IsInterruption ? "the join was interrupted" : failure.Reason;
            string advice = "the other hosts may still list this one: "
                + $"run 'meshnet node rm {self} --assert-off' on one of them";
            Failure = failure with { Reason = $"{reason}; {advice}" };
            yield return new HostStep.Warn($"a join could not be undone ({unconfirmed.Reason}): {advice}");
        }
    }
}
