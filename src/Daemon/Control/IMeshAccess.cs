using Akka.Actor;
using MeshNet.Actors.Docker;
using MeshNet.Contracts;
using MeshNet.Hosting.Configuration;

namespace MeshNet.Daemon.Control;

/// <summary>What a feature's service may ask of the running mesh.</summary>
/// <exception cref="ControlException">This host is in no mesh, or a request was refused or timed out.</exception>
public interface IMeshAccess
{
    MeshNetSettings Settings { get; }

    /// <summary>The address or DNS name that <c>advertise-external</c> gives; null for none.</summary>
    string? ExternalGiven { get; }

    /// <summary>The problems that this host's parts report now.</summary>
    ImmutableArray<Problem> Problems { get; }

    /// <summary>Asks Docker about a container, by name or id. Null if there is none.</summary>
    /// <exception cref="EngineException">Docker does not answer.</exception>
    Task<EngineContainerDetails?> InspectContainerAsync(string container, CancellationToken cancellation);

    /// <summary>Sends a request to the replicated state.</summary>
    Task<T> AskAsync<T>(IMeshRequest request, CancellationToken cancellation);

    /// <param name="whom">Names the actor in the error that a timeout gives.</param>
    Task<T> AskAsync<TActor, T>(string whom, object question, CancellationToken cancellation)
        where TActor : ActorBase;
}
