namespace MeshNet.Actors.Docker.Mirror;

/// <summary>
/// Prepares the removal of an engine network whose mesh network has ended. A container that was created before this
/// host heard of that keeps a removed network, which the container's start then publishes again.
/// </summary>
internal sealed class RetireRequestActor(
    IEngine engine, IActorRef mesh, TimeSpan timeout, MirrorStep step, EngineNetwork network)
    : RequestActor(timeout)
{
    protected override void Begin() => Ask<Acknowledged>(mesh, new RetireNetwork(network.Id), _ =>
    {
        engine.ListNewContainersAsync(CancellationToken.None).PipeTo(NextReply);
        Await<ImmutableArray<EngineContainer>>("the engine", OnListed);
    });

    protected override void Fail(string reason) => End(new MirrorFailed(step, reason));

    private void OnListed(ImmutableArray<EngineContainer> containers)
    {
        if (step is MirrorStep.Remove && containers.FirstOrDefault(IsWaiting) is { } waiting)
        {
            Fail($"container {waiting.Name} was created for it: start or remove that container");
        }
        else
        {
            End(new MirrorRetired(step, network.Id));
        }
    }

    private bool IsWaiting(EngineContainer container) =>
        container.References.Any(one => one.NetworkName == network.Name || one.NetworkName == network.Id);

    private void End(object outcome)
    {
        Context.Parent.Tell(outcome);
        Finish();
    }
}
