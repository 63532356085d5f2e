namespace MeshNet.Actors.Docker.Labels;

/// <summary>Undoes <see cref="AttachRequestActor"/> in reverse order. A failed step is skipped and left to the next reconcile.</summary>
internal sealed class ReleaseRequestActor(MeshActors mesh, TimeSpan timeout, string containerId, ImmutableArray<EndpointId> endpoints)
    : RequestActor(timeout)
{
    private readonly Queue<(IActorRef Target, object Request)> _steps = new();
    private readonly ILoggingAdapter _log = Context.GetLogger();

    protected override void Begin() => Ask<MeshView>(mesh.Mesh, GetMeshView.Instance, Plan, Skip);

    protected override void Fail(string reason) => Skip(reason);

    private void Plan(MeshView view)
    {
        foreach (EndpointId endpoint in endpoints)
        {
            Plan(view, endpoint);
        }

        Next();
    }

    private void Plan(MeshView view, EndpointId endpoint)
    {
        _steps.Enqueue((mesh.Names, new ReleaseSandbox(endpoint)));
        _steps.Enqueue((mesh.Gateway, new DisconnectGatewayBridge(endpoint)));
        foreach (NetworkView network in view.Networks.Values.Where(network => network.Endpoints.ContainsKey(endpoint)))
        {
            _steps.Enqueue((mesh.Driver, new RemoveLink(network.Id, endpoint)));
        }

        _steps.Enqueue((mesh.Mesh, new DeleteEndpoint(endpoint)));
    }

    private void Next()
    {
        if (_steps.TryDequeue(out (IActorRef Target, object Request) step))
        {
            Ask<Acknowledged>(step.Target, step.Request, _ => Next(), Skip);
            return;
        }

        foreach (EndpointId endpoint in endpoints)
        {
            _log.Info("endpoint {0}: released", endpoint.ToShortString());
        }

        Context.Parent.Tell(new ReleaseDone(containerId));
        Finish();
    }

    private void Skip(string reason)
    {
        _log.Warning("cleaning up after container {0}: {1}", new About(Container: containerId).Says(containerId), reason);
        Next();
    }
}

internal sealed record ReleaseDone(string ContainerId);
