using MeshNet.Contracts;
using MeshNet.Daemon.Control;
using MeshNet.Daemon.Http;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace MeshNet.Features.Clients;

/// <summary>The HTTP routes for WireGuard clients.</summary>
internal sealed class ClientRoutes(IMeshControl control) : IFeatureRoutes, IDisposable
{
    private const string Example = """{"Name": "laptop", "Networks": ["demo"], "PublicKey": "hSDwCYkwp1R0i33ctD73Wg2/Og0mOBr066SpjqqbTmo="}""";

    private readonly SharedAnswers<ClientRow[]> _others = new(TimeSpan.FromSeconds(1));

    private readonly IMeshClients _clients = control.Service<IMeshClients>();

    public void Map(IEndpointRouteBuilder reading, IEndpointRouteBuilder writing)
    {
        MapReading(reading);
        MapWriting(writing, _clients);
    }

    private static void MapWriting(IEndpointRouteBuilder routes, IMeshClients clients)
    {
        RequestDelegate add = async context =>
        {
            ClientRequest request =
                await JsonRoutes.ReadAsync(context, RequestJson.Default.ClientRequest);
            ClientConfiguration added = await clients.AddAsync(request, context.RequestAborted);
            await JsonRoutes.WriteAsync(context, added, ModelJson.Default.ClientConfiguration);
        };
        routes.MapPost(ClientPaths.Local, add).Returns<ClientConfiguration>()
            .WithMetadata(new RouteBody(typeof(ClientRequest), Example))
            .Describe("Adds a WireGuard client to this host");
        JsonRoutes.Delete(routes, $"{ClientPaths.Local}/{{name}}", clients.RemoveAsync)
            .Describe("Removes a WireGuard client of any host", new RouteParameter("name", "The client's name", "laptop"));
    }

    private void MapReading(IEndpointRouteBuilder routes)
    {
        JsonRoutes.Get(routes, ClientPaths.Local, ModelJson.Default.ClientRowArray, context =>
                _clients.ListAsync(context.RequestAborted))
            .Describe("Lists the WireGuard clients of all hosts, with the traffic of this host's");
        JsonRoutes.Get(routes, ClientPaths.MeshWide, ModelJson.Default.ClientRowArray, context =>
                ListMeshWideAsync(context.RequestAborted))
            .Describe("Lists the WireGuard clients of all hosts, with their traffic")
            .WithDescription("Cached: the hosts are queried at most once a second.");
    }

    public void Dispose() => _others.Dispose();

    private async Task<ClientRow[]> ListMeshWideAsync(CancellationToken cancellation)
    {
        ClientRow[] clients = await _clients.ListAsync(cancellation);
        string[] hosts = [.. clients.Where(client => client.Traffic is null).Select(client => client.Node).Distinct()];
        ClientRow[] others = await _others.GetAsync(
            string.Join(' ', hosts),
            async () => [.. (await Task.WhenAll(hosts.Select(host => AskAsync(host, cancellation)))).SelectMany(rows => rows)],
            cancellation);
        ILookup<(string, string), ClientTrafficRow?> traffic = others.Where(row => row.Traffic is not null).ToLookup(row => (row.Node, row.PublicKey), row => row.Traffic);
        return [.. clients.Select(client => client with { Traffic = client.Traffic ?? traffic[(client.Node, client.PublicKey)].FirstOrDefault() })];
    }

    private async Task<ClientRow[]> AskAsync(string host, CancellationToken cancellation)
    {
        try
        {
            HostResult result = await control.Hosts
                .AskAsync(host, HostQuestion.Get(ClientPaths.Local), HostAnswers.Timeout, cancellation);
            return HostAnswers.Read(result, ModelJson.Default.ClientRowArray).Answer ?? [];
        }
        catch (ControlException)
        {
            // The admin cluster is off, or the host was just removed. Its clients are listed with unknown traffic.
            return [];
        }
    }
}
