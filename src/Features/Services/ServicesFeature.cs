using MeshNet.Actors.MeshNode;
using MeshNet.Actors.Services;
using MeshNet.Cli.Services;
using MeshNet.Contracts;
using MeshNet.Daemon.Control;
using MeshNet.Daemon.Http;
using MeshNet.Protocol.Services;
using Microsoft.AspNetCore.Routing;

namespace MeshNet.Features.Services;

public static class ServicesFeature
{
    public static readonly Feature Choices = new(
        _ => FeatureActor.Of("services", (_, parts) => new ServicesActor(parts.Mesh)),
        new ProblemFeature(
            "Services",
            [ServiceProblems.Failed, ServiceProblems.Crashing, ServiceProblems.DataSplit, ServiceProblems.Ambiguous]))
    {
        Service = mesh => new ServiceControl(mesh),
        Routes = control => new ServiceRoutes(control.Service<IServiceControl>()),
        Commands = (root, context) => root.Add(ServiceCommands.Create(context)),
    };

    public static readonly Feature Crashes =
        new(_ => FeatureActor.Of("crashes", (_, parts) => new CrashesActor(parts.Mesh)));

    private sealed class ServiceRoutes(IServiceControl services) : IFeatureRoutes
    {
        private static readonly RouteParameter s_name =
            new("name", "The service's name, with %2F for its slash, or as NAME.PROJECT", "db.shop");

        public void Map(IEndpointRouteBuilder reading, IEndpointRouteBuilder writing)
        {
            JsonRoutes.Get(reading, ServiceCommands.Route, ModelJson.Default.ServiceRowArray, context =>
                    services.ListAsync(context.RequestAborted))
                .Describe("Lists the services of all hosts");
            JsonRoutes.Get(
                    reading,
                    $"{ServiceCommands.Route}/{{name}}",
                    ModelJson.Default.ServiceInspectionArray,
                    call => services.InspectAsync(JsonRoutes.Value(call, "name"), call.RequestAborted))
                .Describe("Says who gets which container of a service, and why", s_name);
            JsonRoutes.Post(
                    writing,
                    ServiceCommands.ChoiceRoute,
                    RequestJson.Default.ServiceChoiceRequest,
                    """{"Service": "shop/db", "Host": "docker-node2"}""",
                    services.UseAsync)
                .Describe("Chooses the containers that a service's clients use");
            JsonRoutes.Delete(writing, $"{ServiceCommands.ChoiceRoute}/{{name}}", services.ForgetAsync)
                .Describe("Drops a service's choice, and what the mesh remembers of its removed containers", s_name);
        }
    }
}
