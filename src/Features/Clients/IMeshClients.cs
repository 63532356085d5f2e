using MeshNet.Contracts;

namespace MeshNet.Features.Clients;

/// <summary>The mesh's WireGuard clients.</summary>
/// <exception cref="ControlException">Thrown by any method, with a message for the user.</exception>
public interface IMeshClients
{
    Task<ClientConfiguration> AddAsync(ClientRequest request, CancellationToken cancellation);

    /// <summary>Those of all hosts, with the traffic of this host's.</summary>
    Task<ClientRow[]> ListAsync(CancellationToken cancellation);

    /// <summary>Returns a confirmation.</summary>
    Task<string> RemoveAsync(string name, CancellationToken cancellation);
}
