using Docker.DotNet.Models;
using MeshNet.Contracts;
using MeshNet.Contracts.Client;
using MeshNet.Docker.Engine;
using MeshNet.Linux.Conntrack;
using MeshNet.Linux.Namespaces;

namespace MeshNet.Docker.Import.Bridges;

/// <summary>The real Docker and daemon of this host.</summary>
public sealed class DockerConversionHost(EngineAdapter engine, DaemonClient daemon) : IConversionHost
{
    private static readonly TimeSpan s_probeTimeout = TimeSpan.FromSeconds(2);

    /// <summary>A stop takes as long as the container's own timeout, and an inspection waits for a start.</summary>
    public static EngineLimits Limits { get; } = new()
    {
        Read = TimeSpan.FromMinutes(1),
        Inspect = TimeSpan.FromMinutes(1),
        Change = TimeSpan.FromMinutes(15),
    };

    public Task<HostSurvey> SurveyAsync(CancellationToken cancellation) =>
        new Surveyor(engine, daemon).SurveyAsync(cancellation);

    public async Task<LocalNetwork?> FindNetworkAsync(string name, CancellationToken cancellation) =>
        (await engine.ListNetworksAsync(cancellation)).Where(one => one.Name == name).Select(Surveyor.ToNetwork)
            .FirstOrDefault();

    public Task CreateBridgeAsync(LocalNetwork bridge, CancellationToken cancellation) => engine.CreateNetworkAsync(
        new NetworksCreateParameters
        {
            Name = bridge.Name,
            Driver = bridge.Driver,
            Internal = bridge.Internal,
            Attachable = bridge.Attachable,
            EnableIPv4 = bridge.EnablesIpv4 ? null : false,
            EnableIPv6 = bridge.EnablesIpv6,
            IPAM = new()
            {
                Driver = "default",
                Config = [.. bridge.Pools.Select(one =>
                    EngineRecords.Pool(one.Subnet, one.Gateway, one.Auxiliary, one.Range))],
            },
            Options = bridge.Options,
            Labels = bridge.Labels,
        },
        cancellation);

    public Task RemoveNetworkAsync(string id, CancellationToken cancellation) =>
        engine.RemoveNetworkAsync(id, cancellation);

    public Task StopAsync(string container, CancellationToken cancellation) =>
        engine.StopContainerAsync(container, cancellation);

    public Task StartAsync(string container, CancellationToken cancellation) =>
        engine.StartContainerAsync(container, cancellation);

    public async Task<EndpointHealth> ReadHealthAsync(string container, CancellationToken cancellation) =>
        await engine.InspectContainerAsync(container, cancellation) switch
        {
            { Restarting: true } => EndpointHealth.Starting,
            { Running: true } details => details.Health,
            _ => EndpointHealth.Exited,
        };

    public async Task<SocketError> ProbeAsync(string container, IPEndPoint server, CancellationToken cancellation)
    {
        if (await engine.InspectContainerAsync(container, cancellation) is not { Running: true } details)
        {
            return SocketError.NetworkDown;
        }

        using NetworkNamespace inside = NetworkNamespace.OpenOfProcess(details.ProcessId);
        using Socket socket = inside.Run(() => new Socket(server.AddressFamily, SocketType.Stream, ProtocolType.Tcp));
        using CancellationTokenSource limit = new(s_probeTimeout);
        try
        {
            await socket.ConnectAsync(server, limit.Token);
            return SocketError.Success;
        }
        catch (Exception failure) when (failure is SocketException or OperationCanceledException)
        {
            return (failure as SocketException)?.SocketErrorCode ?? SocketError.TimedOut;
        }
    }

    public Task ConnectAsync(string container, Attachment settings, CancellationToken cancellation) =>
        engine.ConnectAsync(container, settings.ToConfigured(), cancellation);

    public Task DisconnectAsync(string container, string network, CancellationToken cancellation) =>
        engine.DisconnectAsync(network, container, cancellation);

    public void DeleteUdpFlows(IReadOnlySet<ushort> ports)
    {
        using NetworkNamespace host = NetworkNamespace.OpenCurrent();
        using ConntrackOperations flows = ConntrackOperations.Open(host);
        IEnumerable<ConntrackEntry> begun = flows.List(IsWanted, AddressFamily.Unspecified, FlowPorts.Source);
        flows.Delete(begun.Where(flow => !flow.TranslatedSource.Equals(flow.Source)));

        bool IsWanted(byte protocol, ushort port) => protocol == (byte)ProtocolType.Udp && ports.Contains(port);
    }

    public Task<MeshUsage> ReadMeshAsync(CancellationToken cancellation) =>
        daemon.GetAsync("/meshnet/usage", ModelJson.Default.MeshUsage, cancellation);

    public Task CreateMeshNetworkAsync(NetworkRequest network, CancellationToken cancellation) =>
        daemon.PostAsync("/meshnet/networks", network, RequestJson.Default.NetworkRequest, cancellation);

    public Task RemoveMeshNetworkAsync(string name, CancellationToken cancellation) =>
        daemon.DeleteAsync($"/meshnet/networks/{Uri.EscapeDataString(name)}", cancellation);

    public Task UnexposeAsync(string network, CancellationToken cancellation) =>
        daemon.DeleteAsync($"/meshnet/exposures/{Uri.EscapeDataString(network)}", cancellation);

    public Task PauseAsync(TimeSpan time, CancellationToken cancellation) => Task.Delay(time, cancellation);
}
