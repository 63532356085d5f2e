using System.Text.Json.Serialization.Metadata;
using MeshNet.Contracts;
using MeshNet.Daemon.Control;
using MeshNet.Daemon.Http;
using MeshNet.Diagnostics.Trace;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace MeshNet.Features.Edges;

/// <summary>The HTTP routes for edges.</summary>
internal sealed class EdgeRoutes(IMeshEdges edges) : IFeatureRoutes
{
    public const string TestPath = "/meshnet/edge-tests";

    private const string Path = "/meshnet/edges";

    public void Map(IEndpointRouteBuilder reading, IEndpointRouteBuilder writing)
    {
        JsonRoutes.Get(reading, Path, ModelJson.Default.EdgeRowArray, context =>
                edges.ListAsync(port: null, context.RequestAborted))
            .Describe("Lists the edges, and whether this host reaches them");
        JsonRoutes.Get(writing, "/meshnet/edge-visitors/{port}", ModelJson.Default.EdgeRowArray, context =>
                edges.ListAsync(TraceTarget.ParsePort(JsonRoutes.Value(context, "port")).First, context.RequestAborted))
            .Describe(
                "Lists the edges, and whether a visitor of a port has reached this host",
                new RouteParameter("port", "A TCP port", "443"));
        JsonRoutes.Get(writing, TestPath, ModelJson.Default.EdgeRowArray, context =>
                edges.TestAsync(context.RequestAborted))
            .Describe("Tests the edges' TCP ports from outside, and lists the edges");
        Post(writing, Path, RequestJson.Default.EdgeRequest, edges.AddAsync)
            .WithMetadata(new RouteBody(typeof(EdgeRequest), """{"Name": "cloud", "Address": "203.0.113.7"}"""))
            .Describe("Adds an edge, and returns its file with the server's private key");
        Post(writing, "/meshnet/edge-renewals", RequestJson.Default.EdgeRenewal, edges.RenewAsync)
            .WithMetadata(new RouteBody(typeof(EdgeRenewal), """{"Name": "cloud"}"""))
            .Describe("Returns a new file for an edge, with the present hosts");
        JsonRoutes.Delete(writing, $"{Path}/{{name}}", edges.RemoveAsync)
            .Describe("Removes an edge", new RouteParameter("name", "The edge's name", "cloud"));
    }

    private static IEndpointConventionBuilder Post<T>(
        IEndpointRouteBuilder routes, string path, JsonTypeInfo<T> type,
        Func<T, CancellationToken, Task<EdgeFile>> work)
        where T : class
    {
        RequestDelegate handler = async context =>
        {
            T request = await JsonRoutes.ReadAsync(context, type);
            EdgeFile file = await work(request, context.RequestAborted);
            await JsonRoutes.WriteAsync(context, file, ModelJson.Default.EdgeFile);
        };
        return routes.MapPost(path, handler).Returns<EdgeFile>();
    }
}
