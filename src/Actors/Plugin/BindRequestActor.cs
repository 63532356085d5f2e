using MeshNet.Actors.Docker;
using MeshNet.Protocol.Endpoints;

namespace MeshNet.Actors.Plugin;

/// <summary>
/// Handles one NetworkDriver.CreateEndpoint, and has the veth created while Docker prepares its Join. Docker 29 drops
/// the network from the container after any later error. It also names the container, so its name, its veth and its
/// ports are checked here already. The join repeats these steps for every engine.
/// </summary>
/// <param name="engine">Null while its API does not answer, as at a boot.</param>
internal sealed class BindRequestActor(
    MeshActors mesh, IEngine? engine, PluginOptions options, BindAddress bind, IActorRef caller)
    : RequestActor(options.Timeout)
{
    private readonly PluginOptions _options = options;
    private EndpointBound? _created;

    private EndpointBound Created => _created!;

    private PrepareLink Link => new(Created.Network, new(Created.Endpoint, Created.Address, Created.Mac));

    protected override void Begin() => Ask<EndpointBound>(mesh.Mesh, bind, created =>
    {
        _created = created;

        // Before the reply, so that the driver gets it before a removal of the endpoint.
        mesh.Driver.Tell(Link, ActorRefs.NoSender);
        if (created.ContainerName.Length == 0 || engine is null)
        {
            End(created);
            return;
        }

        engine.FindContainerNamedAsync(created.ContainerName, CancellationToken.None)
            .PipeTo(NextReply, success: container => new Found(container));
        Await<Found>("the engine", found => TakeName(found.Container), _ => End(created), _options.LookUp);
    });

    /// <summary>Docker sends no DeleteEndpoint after a refused CreateEndpoint.</summary>
    protected override void Fail(string reason)
    {
        if (_created is not null)
        {
            mesh.Driver.Tell(new RemoveLink(Created.Network, Created.Endpoint), ActorRefs.NoSender);
            mesh.Mesh.Tell(new DeleteEndpoint(Created.Endpoint), ActorRefs.NoSender);
        }

        End(new Refused(reason, RefusalCode.StepFailed));
    }

    private void TakeName(EngineContainer? container)
    {
        if (container is null)
        {
            End(Created);
            return;
        }

        JoinEndpoint join = new(Created.Endpoint, container.Name, container.Id)
        {
            IsNameGenerated = EndpointNames.IsGenerated(container.Name, container.Labels),
        };
        Ask<EndpointBound>(
            mesh.Mesh,
            join,
            _ => Ask<LinkReady>(mesh.Driver, Link, link => CheckPorts(container, link)),
            reason => Ask<MeshView>(mesh.Mesh, GetMeshView.Instance, view => OnNameTaken(view, reason)));
    }

    /// <summary>Names are unique in an engine, so a local holder has ended, and the join replaces it.</summary>
    private void OnNameTaken(MeshView view, string reason)
    {
        IEnumerable<EndpointView> others = view.Networks.GetValueOrDefault(Created.Network)?.Endpoints.Values ?? [];
        if (others.Any(other => other.Owner == view.Self && other.Name == Created.ContainerName))
        {
            End(Created);
        }
        else
        {
            Fail(reason);
        }
    }

    /// <summary>With several networks, only Docker knows which one will publish the ports.</summary>
    private void CheckPorts(EngineContainer container, LinkReady link)
    {
        if (link.HasNatGateway && !bind.Ports.IsEmpty && container is { Running: false, NetworkCount: 1 })
        {
            Ask<Acknowledged>(mesh.Gateway, new CheckPorts(bind.Ports), _ => End(Created));
        }
        else
        {
            End(Created);
        }
    }

    private void End(object answer)
    {
        caller.Tell(answer);
        Finish();
    }

    private sealed record Found(EngineContainer? Container);
}
