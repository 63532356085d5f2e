namespace MeshNet.Protocol.Lifecycle.Procedures;

/// <summary>A daemon's start: finishes or undoes what a crash has cut short, and enters the stored mesh.</summary>
public sealed class ResumeProcedure(HostLife life, ReadBucket read) : HostProcedure
{
    protected override IEnumerable<HostStep> Run()
    {
        LifeRows rows = new(read);
        if (rows.IsJoining && MeshLoader.HasJoined(read))
        {
            // Any member can deliver the state long before the contact replies. Erasing would leave a dead voter.
            yield return new HostStep.Warn(
                "the daemon stopped during a join that other hosts had already accepted, so this host stays in the "
                + "mesh: to take it out, run 'meshnet leave'");
            yield return new HostStep.Commit(LifeRows.Settled);
        }
        else if (rows.IsErasable)
        {
            yield return new HostStep.Warn(
                "the daemon stopped while this host was joining or leaving a mesh, so it is in none now: "
                + "run 'meshnet init' or 'meshnet join'");
            yield return new HostStep.Erase();
        }

        yield return new HostStep.Start();
        if (Answer is true)
        {
            life.MoveTo(HostPhase.Member);
        }
    }
}
