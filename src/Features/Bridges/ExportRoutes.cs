using MeshNet.Contracts;
using MeshNet.Daemon.Control;
using MeshNet.Daemon.Http;
using Microsoft.AspNetCore.Routing;

namespace MeshNet.Features.Bridges;

/// <summary>The HTTP routes for exported bridges.</summary>
internal sealed class ExportRoutes(IMeshControl control) : IFeatureRoutes
{
    private const string Path = "/meshnet/bridges";

    private readonly IMeshBridges _bridges = control.Service<IMeshBridges>();

    public void Map(IEndpointRouteBuilder reading, IEndpointRouteBuilder writing)
    {
        JsonRoutes.Get(writing, Path, ModelJson.Default.BridgeRowArray, context =>
                _bridges.BridgesAsync(context.RequestAborted))
            .Describe("Lists the exported bridges of all hosts, and whether this host reaches them");
        JsonRoutes.Post(writing, Path, RequestJson.Default.BridgeRequest, """{"Name": "docker0"}""", ExportAsync)
            .Describe("Exports a bridge of this host, so that other hosts reach its containers");
        RouteParameter bridge = new("name", "The bridge's name", "docker0");
        JsonRoutes.Delete(writing, $"{Path}/{{name}}", WithdrawAsync)
            .Describe("Withdraws an exported bridge of this host", bridge);
    }

    private Task<string> ExportAsync(BridgeRequest request, CancellationToken cancellation) =>
        _bridges.ExportBridgeAsync(request.Name, cancellation);

    private async Task<string> WithdrawAsync(string name, CancellationToken cancellation)
    {
        await control.AskAsync<Acknowledged>(new WithdrawBridge(name), cancellation);
        return $"withdrew {name}";
    }
}
