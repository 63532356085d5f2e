using MeshNet.Actors.Egress;
using MeshNet.Actors.Policy;
using MeshNet.Contracts;
using MeshNet.Daemon.Control;
using MeshNet.Features.Egress;

namespace MeshNet.Features.Policy;

public interface IMeshPolicy
{
    /// <summary>Lists this host's containers that have a policy.</summary>
    Task<PolicyRow[]> PolicyAsync(CancellationToken cancellation);

    /// <summary>Lists this host's containers that have rules, are watched, or have recorded connections.</summary>
    Task<ContainerAccess[]> ConnectionsAsync(CancellationToken cancellation);
}

internal sealed class MeshPolicy(IMeshAccess mesh) : IMeshPolicy
{
    public const string Actor = "the recorder of connections";

    public async Task<PolicyRow[]> PolicyAsync(CancellationToken cancellation) =>
        (await ReadAsync(cancellation)).Rows(mesh.Settings.ExitFor);

    public async Task<ContainerAccess[]> ConnectionsAsync(CancellationToken cancellation) =>
        (await ReadAsync(cancellation)).Containers();

    /// <summary>The egress actor is asked first, which makes it add its latest counts to the history.</summary>
    private async Task<PolicyReport> ReadAsync(CancellationToken cancellation)
    {
        MeshView view = await mesh.AskAsync<MeshView>(GetMeshView.Instance, cancellation);
        EgressStatus egress = await new MeshEgress(mesh).EgressAsync(cancellation);
        GetConnectionHistory question = new(ReadsKernel: true);
        RecordedConnections history = await mesh
            .AskAsync<ConnectionsActor, RecordedConnections>(Actor, question, cancellation);
        return new(view, egress, history) { Problems = mesh.Problems };
    }
}
