namespace MeshNet.Actors.Plugin;

/// <summary>
/// Handles one NetworkDriver.CreateEndpoint, and has the veth created while Docker prepares its Join. The join asks for the veth again, so it waits for what is
/// left to do, and reports a failure.
/// </summary>
internal sealed class BindRequestActor(MeshActors mesh, TimeSpan timeout, BindAddress bind, IActorRef caller) : RequestActor(timeout)
{
    protected override void Begin() => Ask<EndpointBound>(mesh.Mesh, bind, created =>
    {
        // Before the reply, so that the driver gets it before a removal of the endpoint.
        mesh.Driver.Tell(new PrepareLink(created.Network, new(created.Endpoint, created.Address, created.Mac)), ActorRefs.NoSender);
        End(created);
    });

    protected override void Fail(string reason) => End(new Refused(reason, RefusalCode.StepFailed));

    private void End(object answer)
    {
        caller.Tell(answer);
        Finish();
    }
}
