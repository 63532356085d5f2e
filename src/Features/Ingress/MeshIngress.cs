using MeshNet.Actors.Edges;
using MeshNet.Actors.Ingress;
using MeshNet.Contracts;
using MeshNet.Daemon.Control;

namespace MeshNet.Features.Ingress;

public interface IMeshIngress
{
    /// <summary>Lists the ingress ports, which every host forwards to services.</summary>
    Task<IngressRow[]> IngressAsync(CancellationToken cancellation);
}

internal sealed class MeshIngress(IMeshAccess mesh) : IMeshIngress
{
    public async Task<IngressRow[]> IngressAsync(CancellationToken cancellation)
    {
        MeshView view = await mesh.AskAsync<MeshView>(GetMeshView.Instance, cancellation).ConfigureAwait(false);
        IngressStatus status = await mesh
            .AskAsync<IngressActor, IngressStatus>("the ingress actor", new GetIngressStatus(), cancellation)
            .ConfigureAwait(false);
        if (view.Edges.IsEmpty)
        {
            return [.. IngressRows.Of(status, view, mesh.Problems)];
        }

        EdgesStatus edges = await mesh
            .AskAsync<EdgesActor, EdgesStatus>("the edges' actor", new GetEdgesStatus(), cancellation)
            .ConfigureAwait(false);
        return [.. status.Ports.Select(port => EdgePortRows.Of(port, edges, view, mesh.Problems))];
    }
}
