namespace MeshNet.Protocol.Lifecycle.Procedures;

/// <summary><c>meshnet leave</c>. A failure undoes nothing, and the command can be repeated.</summary>
public sealed class LeaveProcedure(HostLife life, ProcedureTimes times) : HostProcedure
{
    private bool _isHandedOver;

    protected override IEnumerable<HostStep> Run()
    {
        yield return new HostStep.AskMesh(LeaveMesh.Instance, times.Answer);
        _isHandedOver = true;
        yield return new HostStep.AskMembership(LeaveCluster.Instance, times.Answer);
        foreach (HostStep step in ForgetProcedure.Steps(life, HostPhase.Left))
        {
            yield return step;
        }
    }

    protected override IEnumerable<HostStep> Recover(StepFailure failure)
    {
        if (failure.IsInterruption)
        {
            Failure = failure with
            {
                Reason = "the leave was interrupted, and cannot be undone if it had begun: "
                    + "run 'meshnet leave' again when the daemon runs",
            };
        }
        else if (failure.Code == RefusalCode.Timeout && !_isHandedOver)
        {
            Failure = failure with
            {
                Reason = $"this host is leaving, but no other host confirmed within {times.Answer.TotalSeconds:0} s "
                    + "that it has everything: let the daemon run, check in 'meshnet status' which hosts are "
                    + "unreachable, and run 'meshnet leave' again",
            };
        }

        return [];
    }
}

/// <summary>Erases a host that has left or was removed. After a crash, the next start finishes the job.</summary>
public sealed class ForgetProcedure(HostLife life, HostPhase phase) : HostProcedure
{
    internal static IEnumerable<HostStep> Steps(HostLife life, HostPhase phase)
    {
        life.MoveTo(phase);
        yield return new HostStep.EndBootstrap();
        yield return new HostStep.Commit(LifeRows.Erasable);
        yield return new HostStep.Shutdown();
        life.MoveTo(HostPhase.Outside);
        yield return new HostStep.Erase();
    }

    protected override IEnumerable<HostStep> Run() => Steps(life, phase);
}
