using MeshNet.Protocol.Containers;

namespace MeshNet.Actors.Docker;

/// <summary>The steps that connect a container to mesh networks, whether for the plugin or by its label.</summary>
internal abstract class ConnectionRequestActor(MeshActors mesh, TimeSpan timeout) : RequestActor(timeout)
{
    private Answer<MeshView> _view = new();

    protected MeshActors Mesh { get; } = mesh;

    protected ILoggingAdapter Log { get; } = Context.GetLogger();

    /// <summary>What the last <see cref="ReadView"/> has brought.</summary>
    protected MeshView View => _view.Value;

    protected override void Begin() => Run(Steps());

    protected abstract IEnumerable<Step> Steps();

    /// <summary>The question for the join hooks, with the current <see cref="View"/>.</summary>
    protected abstract ContainerJoining Joining();

    protected Step ReadView() => Ask(Mesh.Mesh, GetMeshView.Instance, out _view);

    /// <summary>
    /// Continues once every one of the <see cref="MeshActors.JoinHooks"/> has agreed. They are asked before a container
    /// gets its gateway, and again after MeshNet has made that link, so that a list holds from the first packet.
    /// </summary>
    protected Step AskHooks() => Sequence(Mesh.JoinHooks.IsEmpty ? [] : HookSteps());

    protected void LogAddress(EndpointBound created, string container, string how = "") => Log.Info(
        "endpoint {0}: container {1} has {2} in network {3}{4}",
        created.Endpoint.ToShortString(),
        new About(null, created.NetworkName, container).Says(container),
        created.AddressText,
        created.Network.ToShortString(),
        how);

    private IEnumerable<Step> HookSteps()
    {
        yield return ReadView();
        ContainerJoining joining = Joining();
        foreach (IActorRef hook in Mesh.JoinHooks)
        {
            yield return Ask<Acknowledged>(hook, joining, out _);
        }
    }
}
