using MeshNet.Cli.Drains;
using MeshNet.Contracts;
using MeshNet.Daemon.Control;
using MeshNet.Daemon.Http;
using Microsoft.AspNetCore.Routing;

namespace MeshNet.Features.Drains;

public static class DrainsFeature
{
    /// <summary>Its commands join those of <c>node</c> and <c>service</c>, so it comes after the services.</summary>
    public static readonly Feature Rotation = new(Open: null)
    {
        Service = mesh => new DrainControl(mesh),
        Routes = control => new DrainRoutes(control.Service<IDrainControl>()),
        Metrics = Observe,
        Commands = (root, context) =>
        {
            DrainCommands.AddTo(root, context);
            root.Subcommands.Single(command => command.Name == "service").Add(UpdateCommand.Create(context));
        },
    };

    private static void Observe(FigureReader read) => read.Gauge(
        "meshnet.hosts.drained",
        $"The hosts that the operator has drained, and those that shut down in the last {HostDrain.AbsenceMinutesMax} "
            + "minutes and are not back.",
        now => now.Told?.View is { } view ? Count(view, now.Status) : []);

    private static Values Count(MeshView view, StatusReport status) => new()
    {
        { view.Nodes.Keys.Count(host => view.DrainOf(host).ByOperator), "reason", DrainStatus.ByOperator },
        { status.ShutDownHosts().Length, "reason", DrainStatus.ForShutdown },
    };

    /// <summary>Even the two that only read need a credential over TCP, because they make Docker work.</summary>
    private sealed class DrainRoutes(IDrainControl drains) : IFeatureRoutes
    {
        private const string Example = """{"Containers": ["web1"]}""";

        public void Map(IEndpointRouteBuilder reading, IEndpointRouteBuilder writing)
        {
            JsonRoutes.Get(writing, "/meshnet/drain", ModelJson.Default.DrainStatus, call =>
                    drains.StatusAsync(call.RequestAborted))
                .Describe("Lists this host's drained containers, and their open connections");
            JsonRoutes.Post(writing, "/meshnet/drain", RequestJson.Default.DrainRequest, Example, drains.DrainAsync)
                .Describe("Drains some of this host's containers, or without any the host. It does not wait");
            JsonRoutes.Post(writing, "/meshnet/resume", RequestJson.Default.DrainRequest, Example, drains.ResumeAsync)
                .Describe("Ends the drain of some of this host's containers, or without any that of the host");
            JsonRoutes.Get(writing, "/meshnet/readiness/{name}", ModelJson.Default.ReadinessRow, call =>
                    drains.ReadinessAsync(JsonRoutes.Value(call, "name"), call.RequestAborted))
                .Describe(
                    "Says whether a container of this host listens and is healthy",
                    new RouteParameter("name", "The container's name or id", "web1"));
        }
    }
}
