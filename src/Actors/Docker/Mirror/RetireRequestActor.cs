namespace MeshNet.Actors.Docker.Mirror;

/// <summary>
/// Prepares the removal of an engine network whose mesh network has ended. A container that was created before this
/// host heard of that delays the removal, because its start publishes the network again.
/// </summary>
/// <param name="failures">How often the removal has been put off, or has failed.</param>
internal sealed class RetireRequestActor(
    IEngine engine, IActorRef mesh, TimeSpan timeout, MirrorStep step, EngineNetwork network, int failures)
    : RequestActor(timeout)
{
    /// <summary>With the back-off, some seconds: a container that is never started must not keep the network.</summary>
    private const int DelaysMax = 4;

    protected override void Begin() => Ask<Acknowledged>(mesh, new RetireNetwork(network.Id), _ =>
    {
        engine.ListNewContainersAsync(CancellationToken.None).PipeTo(NextReply);
        Await<ImmutableArray<EngineContainer>>("the engine", OnListed);
    });

    protected override void Fail(string reason) => End(new MirrorFailed(step, reason));

    private void OnListed(ImmutableArray<EngineContainer> containers)
    {
        if (step is MirrorStep.Remove && failures < DelaysMax && containers.FirstOrDefault(IsWaiting) is { } waiting)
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
