using Akka.Actor;
using Akka.Event;
using MeshNet.Actors.Plugin;
using MeshNet.Contracts;
using MeshNet.Docker.Engine;
using MeshNet.Docker.Plugin;
using MeshNet.Hosting.ActorRuntime;
using MeshNet.Hosting.Configuration;
using MeshNet.Hosting.Logging;
using MeshNet.Linux.Host;

namespace MeshNet.Features.Reset;

/// <summary>Serves the plugin socket after the daemon has stopped: without a plugin, dockerd waits 15 s per call and keeps its networks.</summary>
public sealed class AbsentPlugin : IAsyncDisposable
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    private readonly DaemonLog _log;
    private readonly ActorSystem _system;
    private readonly PluginServer _server;

    private AbsentPlugin(DaemonLog log, ActorSystem system, PluginServer server)
    {
        _log = log;
        _system = system;
        _server = server;
    }

    /// <exception cref="CliException">Another process holds the plugin's socket.</exception>
    public static async Task<AbsentPlugin> StartAsync(MeshNetSettings settings, EngineAdapter engine, CancellationToken cancellation)
    {
        DaemonLog log = DaemonLog.OnStandardError(LogLevel.ErrorLevel);
        ActorSystem system = ActorSystems.Create("reset", log);
        try
        {
            ContainerProcesses processes = ContainerProcesses.OfThisHost(TimeSpan.Zero, engine.Directories);
            IActorRef plugin = system.ActorOf(PluginActor.Props(engine, processes, new PluginOptions()), "plugin");
            plugin.Tell(MeshAbsent.Instance);
            PluginServer server = await PluginServer.StartAsync(
                new PluginServerOptions { SocketPath = settings.PluginSocket },
                new PluginHandler(new PluginCalls(plugin, Timeout), AddressProbe.FindHereAsync),
                (method, defect) => system.Log.Error(defect, "the call {0} failed because of a bug", method),
                cancellation);
            return new(log, system, server);
        }
        catch (PluginSocketException taken)
        {
            system.Dispose();
            log.Dispose();
            throw new CliException(
                $"{taken.Message} If systemd holds the socket, first run '{SystemdUnits.StopCommand}'");
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        await _system.Terminate();
        _system.Dispose();
        _log.Dispose();
    }
}
