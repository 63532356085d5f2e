namespace MeshNet.Actors.Docker.Mirror;

/// <summary>Looks a network of the engine up as it is now, and tells the mesh about it.</summary>
/// <param name="request">What the mesh is told about it; throws if there is nothing to tell.</param>
internal sealed class MirrorRequestActor(
    IEngine engine, IActorRef mesh, TimeSpan timeout, MirrorStep step, string engineNetworkId, Func<EngineNetwork, IMeshRequest> request)
    : RequestActor(timeout)
{
    protected override void Begin()
    {
        engine.InspectNetworkAsync(engineNetworkId, CancellationToken.None).PipeTo(NextReply, success: Look);
        Await<Looked>("the engine", looked =>
        {
            if (looked.Request is null)
            {
                End(new MirrorGone(step, engineNetworkId));
            }
            else
            {
                Ask<NetworkBound>(mesh, looked.Request, _ => End(new MirrorDone(step)));
            }
        });
    }

    protected override void Fail(string reason) => End(new MirrorFailed(step, reason));

    private Looked Look(EngineNetwork? network) => new(network is null ? null : request(network));

    private void End(object outcome)
    {
        Context.Parent.Tell(outcome);
        Finish();
    }

    private sealed record Looked(IMeshRequest? Request);
}

/// <summary>Has the mesh expect the engine's calls for a network that is about to be made there.</summary>
internal sealed class ExpectRequestActor(IActorRef mesh, TimeSpan timeout, MirrorStep.Create step) : RequestActor(timeout)
{
    protected override void Begin() =>
        Ask<Acknowledged>(mesh, new ExpectMirror(step.Network), _ => End(new MirrorExpected(step)));

    protected override void Fail(string reason) => End(new MirrorFailed(step, reason));

    private void End(object outcome)
    {
        Context.Parent.Tell(outcome);
        Finish();
    }
}
