namespace MeshNet.Actors.Docker.Mirror;

/// <summary>Inspects an engine network and reports it to the mesh.</summary>
/// <param name="request">Builds the request to the mesh; throws if the network is unsuitable.</param>
internal sealed class MirrorRequestActor(
    IEngine engine, IActorRef mesh, TimeSpan timeout, MirrorStep step, string engineNetworkId, Func<EngineNetwork, IMeshRequest> request)
    : RequestActor(timeout)
{
    protected override void Begin()
    {
        engine.InspectNetworkAsync(engineNetworkId, CancellationToken.None).PipeTo(NextReply, success: ToInspected);
        Await<Inspected>("the engine", inspected =>
        {
            if (inspected.Request is null)
            {
                End(new MirrorGone(step, engineNetworkId));
            }
            else
            {
                Ask<NetworkBound>(mesh, inspected.Request, bound => End(new MirrorDone(step, bound.Conflict)));
            }
        });
    }

    protected override void Fail(string reason) =>
        End(new MirrorFailed(step, reason, IsQuarantined: Refusal == RefusalCode.Quarantined));

    private Inspected ToInspected(EngineNetwork? network) => new(network is null ? null : request(network));

    private void End(object outcome)
    {
        Context.Parent.Tell(outcome);
        Finish();
    }

    private sealed record Inspected(IMeshRequest? Request);
}

/// <summary>Prepares the mesh for the plugin calls that creating a mirror will trigger.</summary>
internal sealed class ExpectRequestActor(IActorRef mesh, TimeSpan timeout, MirrorStep.Create step, bool mayRace)
    : RequestActor(timeout)
{
    protected override void Begin() => Ask<Acknowledged>(
        mesh, new ExpectMirror(step.Network) { MayRace = mayRace }, _ => End(new MirrorExpected(step)));

    protected override void Fail(string reason) => End(new MirrorFailed(step, reason));

    private void End(object outcome)
    {
        Context.Parent.Tell(outcome);
        Finish();
    }
}
