using MeshNet.Contracts;

namespace MeshNet.Docker.Import.Bridges;

/// <summary>What a conversion asks of Docker and of the daemon.</summary>
/// <exception cref="Actors.Docker.EngineException">From the calls to Docker.</exception>
/// <exception cref="CliException">From the calls to the daemon.</exception>
public interface IConversionHost
{
    Task<HostSurvey> SurveyAsync(CancellationToken cancellation);

    Task<LocalNetwork?> FindNetworkAsync(string name, CancellationToken cancellation);

    Task CreateBridgeAsync(LocalNetwork bridge, CancellationToken cancellation);

    /// <summary>Removes a network from this host's Docker.</summary>
    Task RemoveNetworkAsync(string id, CancellationToken cancellation);

    Task StopAsync(string container, CancellationToken cancellation);

    Task StartAsync(string container, CancellationToken cancellation);

    /// <returns><see cref="EndpointHealth.Exited"/> unless it runs, or is about to.</returns>
    Task<EndpointHealth> ReadHealthAsync(string container, CancellationToken cancellation);

    /// <summary>Opens a TCP connection from inside a container, and closes it.</summary>
    Task<SocketError> ProbeAsync(string container, IPEndPoint server, CancellationToken cancellation);

    Task ConnectAsync(string container, Attachment settings, CancellationToken cancellation);

    Task DisconnectAsync(string container, string network, CancellationToken cancellation);

    /// <summary>Makes the host's NAT forget the UDP flows that containers have begun from these ports.</summary>
    /// <exception cref="IOException">The kernel refused.</exception>
    void DeleteUdpFlows(IReadOnlySet<ushort> ports);

    Task<MeshUsage> ReadMeshAsync(CancellationToken cancellation);

    Task CreateMeshNetworkAsync(NetworkRequest network, CancellationToken cancellation);

    Task RemoveMeshNetworkAsync(string name, CancellationToken cancellation);

    Task UnexposeAsync(string network, CancellationToken cancellation);

    Task PauseAsync(TimeSpan time, CancellationToken cancellation);
}
