using MeshNet.Actors.Egress;
using MeshNet.Daemon.Control;

namespace MeshNet.Features.Egress;

public interface IMeshEgress
{
    /// <summary>Lists this host's containers that have an egress list, and what was refused.</summary>
    Task<EgressStatus> EgressAsync(CancellationToken cancellation);
}

internal sealed class MeshEgress(IMeshAccess mesh) : IMeshEgress
{
    public const string Actor = "the egress lists' actor";

    public Task<EgressStatus> EgressAsync(CancellationToken cancellation) =>
        mesh.AskAsync<EgressActor, EgressStatus>(Actor, new GetEgressStatus(), cancellation);
}
