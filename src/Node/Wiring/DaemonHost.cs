using Akka.Actor;
using Akka.Event;
using Docker.DotNet;
using MeshNet.Actors;
using MeshNet.Actors.Docker.Labels;
using MeshNet.Actors.Events;
using MeshNet.Actors.Gossip;
using MeshNet.Actors.Identity;
using MeshNet.Actors.MeshNode;
using MeshNet.Actors.Plugin;
using MeshNet.Contracts;
using MeshNet.Contracts.Client;
using MeshNet.Daemon.AdminCluster;
using MeshNet.Daemon.Api;
using MeshNet.Daemon.Events;
using MeshNet.Daemon.Journal;
using MeshNet.Daemon.Lifecycle;
using MeshNet.Daemon.Mesh;
using MeshNet.Docker.Api;
using MeshNet.Docker.Engine;
using MeshNet.Docker.Plugin;
using MeshNet.Features;
using MeshNet.Features.Alerts;
using MeshNet.Hosting.ActorRuntime;
using MeshNet.Hosting.Configuration;
using MeshNet.Hosting.Logging;
using MeshNet.Hosting.Service;
using MeshNet.Hosting.Storage;
using MeshNet.Hosting.Transport;
using MeshNet.Linux.Host;

namespace MeshNet.Node.Wiring;

/// <summary><c>meshnet node</c>: opens the store and the sockets, and runs until stopped.</summary>
public static class DaemonHost
{
    private static readonly TimeSpan PluginTimeout = TimeSpan.FromSeconds(10);

    /// <summary>A poll costs some milliseconds, and a problem is reported once two in a row have found it.</summary>
    private static readonly TimeSpan HostWatchInterval = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan PortInterval = TimeSpan.FromSeconds(5);

    /// <summary>Memory use peaks at startup. By then the daemon has rejoined its mesh and reconciled the kernel and the engine.</summary>
    private static readonly TimeSpan TrimDelay = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan TrimInterval = TimeSpan.FromMinutes(5);

    /// <param name="started">The settings at startup.</param>
    /// <param name="again">Reloads the settings on SIGHUP.</param>
    /// <param name="stop">Ends the daemon, as SIGTERM does.</param>
    public static async Task RunAsync(LoadedSettings started, Func<LoadedSettings> again, CancellationToken stop)
    {
        RootUser.Require("the daemon programs the kernel's network", "node");
        DescriptorLimit.Raise();
        using Signals signals = new();
        MeshNetSettings settings = started.Settings;
        try
        {
            using SqliteStore store = new(settings.StateDirectory);
            using DockerClient docker = EngineClient.Open(settings.DockerSocket, activation: new(settings.DockerSocket));
            using EngineExtras extras = EngineClient.OpenExtras(settings.DockerSocket, new(settings.DockerSocket));
            using DaemonLog lines = DaemonLog.OnStandardError(settings.LogLevel, settings.LogFormat);
            using ActorSystem system = ActorSystems.Create("meshnet", lines);
            Action<string> warn = failure => system.Log.Warning("{0}", failure);
            EngineAdapter engine = new(docker, TimeProvider.System, new ImageLabels(store, warn))
            {
                Directories = EngineDirectories.OfThisHost(store, warn),
                Extras = extras,
            };
            if (Platform.Problem is { } unsupported)
            {
                system.Log.Error("{0}", unsupported.Message);
            }

            foreach (string failureMessage in NeighbourLimits.Raise())
            {
                system.Log.Warning("{0}", failureMessage);
            }

            foreach (Feature feature in FeatureList.All)
            {
                feature.Prepare?.Invoke(settings, system.Log);
            }

            EventJournal events = OpenJournal(settings, system);
            system.Scheduler.Advanced.ScheduleRepeatedly(TrimDelay, TrimInterval, HeapTrimmer.GiveBack);
            using SocketHandover handover = new(
                new(Environment.GetEnvironmentVariable, system.Log), InheritedSockets.All(Environment.GetEnvironmentVariable, Environment.ProcessId), TimeProvider.System);
            HostAdapters adapters = new(settings, engine, handover);
            SettingsReload reload = new(started, again, changed => Apply(changed, adapters, lines), () => adapters.Listening, system.Log);
            signals.OnHangUp(reload.Run);
            await ServeAsync(settings, store, adapters, engine, system, events, reload, signals, stop);
            system.Log.Info("stopped; the containers keep their networks");
            await system.Terminate();
        }
        catch (Exception error) when (error is StoreException or PluginSocketException or PortException or ControlException)
        {
            throw new CliException(error.Message);
        }
    }

    private static EventJournal OpenJournal(MeshNetSettings settings, ActorSystem system)
    {
        EventJournal journal = new(settings.RunDirectory, Environment.MachineName, TimeProvider.System, system.Log);
        journal.Add([new(EventKind.DaemonStarted, "", $"meshnet {ProductVersion.Text} started")]);
        system.ActorOf(PropsFactory.Create(() => new EventsActor(journal)), "events");
        return journal;
    }

    private static void Apply(MeshNetSettings changed, HostAdapters adapters, DaemonLog log)
    {
        log.Level = changed.LogLevel;
        adapters.Use(changed);
    }

    private static async Task ServeAsync(
        MeshNetSettings settings,
        SqliteStore store,
        HostAdapters adapters,
        EngineAdapter engine,
        ActorSystem system,
        EventJournal events,
        SettingsReload reload,
        Signals signals,
        CancellationToken stop)
    {
        ContainerProcesses processes = ContainerProcesses.OfThisHost(settings.Driver.StartTimeout, engine.Directories);
        IActorRef plugin = system.ActorOf(PluginActor.Props(engine, processes, PluginBehaviour(settings.GatewayBridge)), "plugin");
        ILoggingAdapter log = system.Log;
        using BackgroundFailures failures = new(log);
        string cliSocket = Path.Combine(settings.RunDirectory, OwnSocket.Name);

        // Open the plugin socket first: dockerd may be starting in parallel, and each unanswered call stalls it for 15 s.
        await using PluginServer pluginServer = await ServePluginAsync(settings, system, plugin, stop);
        RetriedListener port = new("the management API", DaemonProblems.ApiClosed, log, PortInterval);
        RetriedListener dockerSocket = new("the mesh's Docker API", DaemonProblems.DockerApiClosed, log, PortInterval);
        DaemonContext context = new(
            system,
            settings,
            new MeasuredStore(store),
            new NodeIdentityStore(store, new StartWitnessFile(settings.StateDirectory)),
            MachineFingerprint.Read(),
            adapters,
            setup => PropsFactory.Create(() => new MeshNodeActor(setup)))
        {
            Features = FeatureList.All,
            Causes = ProblemRegistry.Causes,
            Reload = reload,
            Port = port,
            DockerApi = dockerSocket,
            Failures = failures,
            Events = events,
            Admin = settings.Admin ? (node, parts) => AdminSystem.Start(system, node, parts.Transport, parts.Membership, cliSocket, events) : null,
        };
        await using NodeDaemon daemon = new(context, plugin);
        await daemon.ResumeAsync();
        ServiceManager manager = new(Environment.GetEnvironmentVariable, log);
        system.ActorOf(PropsFactory.Create(() => new WatchdogActor(manager, plugin)), "watchdog");
        await using HostWatch watch = new(daemon, system, HostWatchInterval);
        await using WebhookSender webhook = new(daemon, system, settings.Webhook);
        ManagementServer management = await ManagementServer.StartAsync(cliSocket, null, daemon, RequestLog.On(log));
        DockerApiServer dockerApi = new(
            settings.DockerApi.Socket, new(daemon.WatchViews, TimeProvider.System), bug => log.Error(bug, "a call of the mesh's Docker API failed"), adapters.Handover);
        await using (management)
        await using (port)
        await using (dockerApi)
        await using (dockerSocket)
        {
            await dockerSocket.OpenAsync(dockerApi.StartAsync);
            await port.OpenAsync(() => management.ServeAsync(settings.Management, daemon));
            log.Info("meshnet {0} serves Docker at {1} and its command line at {2}", ProductVersion.Text, settings.PluginSocket, cliSocket);
            manager.NotifyReady();
            await RunFeaturesAsync(daemon, system, signals.UntilStopAsync(stop));
            adapters.PrepareToStop();
            await daemon.EndChangesAsync();
        }
    }

    /// <summary>A feature that fails ends the daemon, which its service manager starts again.</summary>
    private static async Task RunFeaturesAsync(NodeDaemon daemon, ActorSystem system, Task stopping)
    {
        using CancellationTokenSource stop = new();
        CancellationToken token = stop.Token;
        Task running = Task.WhenAll(FeatureList.All.Where(feature => feature.Run is not null)
            .Select(feature => Task.Run(() => feature.Run!(daemon, system, token), token)));
        await await Task.WhenAny(stopping, running);
        await stop.CancelAsync();
        await running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private static PluginOptions PluginBehaviour(GatewayBridgeSettings egress)
    {
        bool ownGateway = egress.Gateway == GatewayKind.MeshNet;
        return new() { OwnGateway = ownGateway, HasIpv6Egress = (ownGateway ? egress.Bridges.OwnIpv6Subnet : egress.Bridges.EngineIpv6Subnet) is not null };
    }

    private static Task<PluginServer> ServePluginAsync(MeshNetSettings settings, ActorSystem system, IActorRef plugin, CancellationToken stop)
    {
        PluginServerOptions options = new()
        {
            SocketPath = settings.PluginSocket,
            InheritedDescriptor = InheritedSockets.Find(settings.PluginSocket),
            OnRefusal = (method, reason) => system.EventStream.Publish(new MeshEvent(EventKind.Refused, method, reason)),
        };
        return PluginServer.StartAsync(
            options,
            new PluginHandler(
                new LoggedCalls(new PluginCalls(plugin, PluginTimeout), LogLines.OfActor(system, plugin, typeof(PluginActor))), AddressProbe.FindHereAsync),
            (method, defect) => system.Log.Error(defect, "the call {0} failed because of a bug", method),
            stop);
    }
}
