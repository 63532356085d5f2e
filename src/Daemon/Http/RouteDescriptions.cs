using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace MeshNet.Daemon.Http;

/// <summary>Endpoint metadata from which tests/update-reference generates openapi.json. A test sends each route its examples.</summary>
public static class RouteDescriptions
{
    public const string Json = "application/json";

    public static IEndpointConventionBuilder Describe(this IEndpointConventionBuilder route, string summary, params RouteParameter[] parameters) =>
        route.WithSummary(summary).WithMetadata([.. parameters]);

    public static IEndpointConventionBuilder Returns<T>(this IEndpointConventionBuilder route, string mediaType = Json, int status = StatusCodes.Status200OK) =>
        route.WithMetadata(new ProducesResponseTypeMetadata(status, typeof(T), [mediaType]));
}

/// <summary>A parameter of the path if the route has one of that name, else of the query or of a form.</summary>
public sealed record RouteParameter(string Name, string Description, string Example)
{
    public static readonly RouteParameter From = new("from", "A container's name, address or id", "web");
    public static readonly RouteParameter To = From with { Name = "to", Example = "db" };

    public bool IsRequired { get; init; }

    public bool IsFormField { get; init; }

    /// <summary>As in JSON Schema: string, integer, or array (of strings).</summary>
    public string Type { get; init; } = "string";
}

/// <summary>A request's JSON body.</summary>
public sealed record RouteBody(Type Type, string Example);
