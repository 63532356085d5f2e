using MeshNet.Contracts;
using MeshNet.Daemon.Control;
using MeshNet.Daemon.Http;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace MeshNet.Features.Expose;

internal sealed class ExposeRoutes(IExposures exposures) : IFeatureRoutes
{
    public void Map(IEndpointRouteBuilder reading, IEndpointRouteBuilder writing)
    {
        RequestDelegate expose = ExposeAsync;
        writing.MapPost("/meshnet/exposures", expose)
            .Returns<ExposeResult>()
            .WithMetadata(new RouteBody(typeof(ExposeRequest), """{"Network": "demo"}"""))
            .Describe("Gives this host an address on a network");
        RouteParameter network = new("name", "A network's name", "demo");
        JsonRoutes.Delete(writing, "/meshnet/exposures/{name}", exposures.UnexposeAsync)
            .Describe("Withdraws this host's address from a network", network);
    }

    private async Task ExposeAsync(HttpContext context)
    {
        ExposeRequest request = await JsonRoutes.ReadAsync(context, RequestJson.Default.ExposeRequest);
        ExposeResult result = await exposures.ExposeAsync(request, context.RequestAborted);
        await JsonRoutes.WriteAsync(context, result, ModelJson.Default.ExposeResult);
    }
}

public interface IExposures
{
    /// <summary>Gives this host an address on a network.</summary>
    Task<ExposeResult> ExposeAsync(ExposeRequest request, CancellationToken cancellation);

    Task<string> UnexposeAsync(string network, CancellationToken cancellation);
}
