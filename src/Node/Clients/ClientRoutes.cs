using MeshNet.Node.Api;
using MeshNet.Node.Contracts;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace MeshNet.Node.Clients;

/// <summary>The HTTP routes for WireGuard clients.</summary>
internal sealed class ClientRoutes(IMeshControl control) : IDisposable
{
    public const string Path = "/meshnet/clients";
    public const string MeshWidePath = "/meshnet/survey/clients";

    private const string Example = """{"Name": "laptop", "Networks": ["demo"], "PublicKey": "hSDwCYkwp1R0i33ctD73Wg2/Og0mOBr066SpjqqbTmo="}""";

    private readonly SharedAnswers<ClientRow[]> _others = new(TimeSpan.FromSeconds(1));

    public static void MapWriting(IEndpointRouteBuilder routes, IMeshClients clients)
    {
        RequestDelegate add = async context =>
        {
            ClientRequest request = await ManagementRoutes.ReadAsync(context, RequestJson.Default.ClientRequest).ConfigureAwait(false);
            ClientConfiguration added = await clients.AddAsync(request, context.RequestAborted).ConfigureAwait(false);
            await ManagementRoutes.WriteAsync(context, added, ModelJson.Default.ClientConfiguration).ConfigureAwait(false);
        };
        RequestDelegate remove = async context =>
        {
            Answer answer = new(await clients.RemoveAsync(ManagementRoutes.Value(context, "name"), context.RequestAborted).ConfigureAwait(false));
            await ManagementRoutes.WriteAsync(context, answer, ModelJson.Default.Answer).ConfigureAwait(false);
        };
        routes.MapPost(Path, add).Returns<ClientConfiguration>().WithMetadata(new RouteBody(typeof(ClientRequest), Example)).Describe("Adds a WireGuard client to this host");
        routes.MapDelete($"{Path}/{{name}}", remove).Returns<Answer>()
            .Describe("Removes a WireGuard client of any host", new RouteParameter("name", "The client's name", "laptop"));
    }

    public void MapReading(IEndpointRouteBuilder routes)
    {
        ManagementRoutes.Get(routes, Path, ModelJson.Default.ClientRowArray, context => control.Clients.ListAsync(context.RequestAborted))
            .Describe("Lists the WireGuard clients of all hosts, with the traffic of this host's");
        ManagementRoutes.Get(routes, MeshWidePath, ModelJson.Default.ClientRowArray, context => ListMeshWideAsync(context.RequestAborted))
            .Describe("Lists the WireGuard clients of all hosts, with their traffic")
            .WithDescription("Cached: the hosts are queried at most once a second.");
    }

    public void Dispose() => _others.Dispose();

    private async Task<ClientRow[]> ListMeshWideAsync(CancellationToken cancellation)
    {
        ClientRow[] clients = await control.Clients.ListAsync(cancellation).ConfigureAwait(false);
        string[] hosts = [.. clients.Where(client => client.Traffic is null).Select(client => client.Node).Distinct()];
        ClientRow[] others = await _others.GetAsync(
            string.Join(' ', hosts),
            async () => [.. (await Task.WhenAll(hosts.Select(host => AskAsync(host, cancellation))).ConfigureAwait(false)).SelectMany(rows => rows)],
            cancellation).ConfigureAwait(false);
        ILookup<(string, string), ClientTrafficRow?> traffic = others.Where(row => row.Traffic is not null).ToLookup(row => (row.Node, row.PublicKey), row => row.Traffic);
        return [.. clients.Select(client => client with { Traffic = client.Traffic ?? traffic[(client.Node, client.PublicKey)].FirstOrDefault() })];
    }

    private async Task<ClientRow[]> AskAsync(string host, CancellationToken cancellation)
    {
        try
        {
            HostResult result = await control.Hosts.AskAsync(host, HostQuestion.Get(Path), MeshWideQuery.Timeout, cancellation).ConfigureAwait(false);
            return MeshWideQuery.Read(result, ModelJson.Default.ClientRowArray).Answer ?? [];
        }
        catch (ControlException)
        {
            // The admin cluster is off, or the host was just removed. Its clients are listed with unknown traffic.
            return [];
        }
    }
}
