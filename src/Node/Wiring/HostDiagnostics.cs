using MeshNet.Actors.Docker;
using MeshNet.Contracts;
using MeshNet.Contracts.Client;
using MeshNet.Daemon.Mesh;
using MeshNet.Diagnostics.Doctor;
using MeshNet.Diagnostics.Probes;
using MeshNet.Diagnostics.Trace;
using MeshNet.Docker.Engine;
using MeshNet.Features.Clients;
using MeshNet.Hosting.Configuration;
using MeshNet.Linux.Overlay;

namespace MeshNet.Node.Wiring;

/// <param name="settings">Gives the settings that are in force now.</param>
internal sealed class HostDiagnostics(Func<MeshNetSettings> settings, EngineAdapter engine) : IHostDiagnostics
{
    /// <summary>Timeout for connecting to another host's gossip port: allows one SYN retransmission after a second.</summary>
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(1.5);

    /// <summary>A short timeout, as a running container is found at once.</summary>
    private static readonly CgroupProcessesOptions Running = new() { Limit = TimeSpan.FromMilliseconds(300) };

    public async Task<TraceHalf> TraceAsync(TracePath path, ProberClient prober, CancellationToken cancellation)
    {
        try
        {
            using OverlayHost host = OverlayHosts.Open(settings());
            TraceReader reader = new(host, (ushort)settings().VxlanPort, prober);
            if (path.ClientKey is { } key)
            {
                TraceClient client = ClientChecks.Read(host.Clients, key, settings().Tunnel.ClientPort);
                return await reader.ReadAsync(path, processId: 0, cancellation) with { Client = client };
            }

            Task<bool> paused = IsPausedAsync(path.ContainerId, cancellation);
            int process = await new CgroupProcesses(Running, TimeProvider.System).FindAsync(path.ContainerId, cancellation);
            TraceHalf half = await reader.ReadAsync(path, process, cancellation);
            return half with { Container = half.Container with { IsPaused = await paused } };
        }
        catch (IOException refusal)
        {
            throw ControlException.Unavailable($"the path to {path.PeerTraceEndpoint.Name} cannot be inspected: {refusal.Message}", refusal);
        }
    }

    /// <summary>False if the engine does not respond, so that the trace continues.</summary>
    private async Task<bool> IsPausedAsync(string containerId, CancellationToken cancellation)
    {
        try
        {
            return await engine.InspectContainerAsync(containerId, cancellation) is { Paused: true };
        }
        catch (EngineException)
        {
            return false;
        }
    }

    public async Task<SocketError> ConnectAsync(IPEndPoint address, CancellationToken cancellation)
    {
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(AnswerTimeout);
        try
        {
            using Socket socket = new(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(address, limit.Token);
            return SocketError.Success;
        }
        catch (SocketException failed)
        {
            return failed.SocketErrorCode;
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return SocketError.TimedOut;
        }
    }

    /// <summary>The doctor queries the daemon over its socket, like the CLI, so that a stuck part shows up as a timeout.</summary>
    public async Task<ImmutableArray<Diagnosis>> ExamineAsync(CancellationToken cancellation)
    {
        using DaemonClient daemon = new(Path.Combine(settings().RunDirectory, OwnSocket.Name));
        DoctorRun doctor = new(settings(), daemon, engine, FeatureList.Doctor);
        return await doctor.RunAsync(cancellation);
    }

    public Task<EngineContainerDetails?> InspectContainerAsync(string container, CancellationToken cancellation) =>
        engine.InspectContainerAsync(container, cancellation);

    public async Task<string> DescribeEngineAsync(CancellationToken cancellation)
    {
        try
        {
            return EngineDescription.Describe((await engine.DescribeAsync(cancellation)).Version);
        }
        catch (EngineException error)
        {
            return error.Message;
        }
    }
}
