using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MeshNet.Contracts;
using MeshNet.Daemon.AkkaManagement;
using MeshNet.Daemon.Api;
using MeshNet.Daemon.Http;
using Microsoft.AspNetCore.Http.Metadata;
using Microsoft.AspNetCore.Routing;

namespace MeshNet.Node.Tests.Api;

/// <summary>Writes openapi.json from the routes that a server has, their metadata, and the types that they read and write.</summary>
internal static partial class OpenApiGenerator
{
    private const string Introduction =
        "Served on the daemon's own socket, /run/meshnet/meshnet.sock, which only root can open, and on TCP port 8558. Over TCP, an operation marked with a lock needs "
        + "`meshnet.management.token`, and gets 403 while `meshnet.management.read-only` is true, or 405 below "
        + "/cluster as in Akka. "
        + "One that also lists `pageKey` takes the key in the link of `meshnet page` too, and works while read-only. "
        + "A client that exceeds a limit gets "
        + "413, 429 or 503. Routes that need no token also answer HEAD, except for streams. Every response has an `X-Request-Id` header, the client's own if it sent one.";

    private static readonly JsonSerializerOptions s_format = new() { WriteIndented = true, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static string Generate(IEnumerable<RouteEndpoint> routes)
    {
        JsonObject paths = [];
        foreach (IGrouping<(string Path, string Verb), RouteEndpoint> copies in routes
            .SelectMany(route => route.Metadata.GetRequiredMetadata<HttpMethodMetadata>().HttpMethods.Except(["HEAD"]), (route, verb) => (route, verb))
            .GroupBy(pair => (Path: $"/{pair.route.RoutePattern.RawText!.TrimStart('/')}".Replace("*", "", StringComparison.Ordinal), Verb: pair.verb), pair => pair.route)
            .OrderBy(copies => $"{copies.Key.Path} {copies.Key.Verb}", StringComparer.Ordinal))
        {
            // Of the copies for the unix socket and for TCP, only the latter can need the token.
            bool needsToken = copies.Any(route => route.Metadata.GetMetadata<WritePermission.Needed>() is not null);
            (paths[copies.Key.Path] ??= new JsonObject())[copies.Key.Verb.ToLowerInvariant()] = Operation(copies.First(), copies.Key.Path, needsToken);
        }

        JsonObject errors = new() { [nameof(Failure)] = Response("The error", typeof(Failure)), [nameof(ClusterMessage)] = Response("The error", typeof(ClusterMessage)) };
        return new JsonObject
        {
            ["openapi"] = "3.1.0",
            ["info"] = new JsonObject { ["title"] = "MeshNet management", ["version"] = "1", ["description"] = Introduction },
            ["paths"] = paths,
            ["components"] = new JsonObject
            {
                ["securitySchemes"] = JsonNode.Parse("""
                    {"token": {"type": "http", "scheme": "bearer"}, "pageKey": {"type": "http", "scheme": "bearer"}}
                    """),
                ["responses"] = errors,
                ["schemas"] = Schemas(References(paths).Concat(References(errors))),
            },
        }.ToJsonString(s_format) + "\n";
    }

    private static JsonObject Operation(RouteEndpoint route, string path, bool needsToken)
    {
        string? summary = route.Metadata.GetMetadata<IEndpointSummaryMetadata>()?.Summary;
        Assert.True(summary is not null, $"the route {path} has no summary: call .Describe(…) where it is mapped");
        ILookup<bool, RouteParameter> isField = route.Metadata.GetOrderedMetadata<RouteParameter>().ToLookup(parameter => parameter.IsFormField);
        JsonNode? body = route.Metadata.GetMetadata<RouteBody>() is { } json ? Body(RouteDescriptions.Json, Schema(json.Type), JsonNode.Parse(json.Example)!)
            : isField[true].Any() ? Form([.. isField[true]])
            : null;
        return Present(
            ("summary", summary),
            ("description", route.Metadata.GetMetadata<IEndpointDescriptionMetadata>()?.Description),
            ("parameters", isField[false].Any() ? new JsonArray([.. isField[false].Select(parameter => Parameter(route, parameter))]) : null),
            ("requestBody", body),
            ("responses", Responses(route, path)),
            ("security", needsToken ? JsonNode.Parse("""[{"token": []}]""") : ReadersOf(route)));
    }

    private static JsonNode? ReadersOf(RouteEndpoint route) => route.Metadata.GetMetadata<PrivateMark>() is null
        ? null
        : JsonNode.Parse("""[{"token": []}, {"pageKey": []}]""");

    private static JsonObject Parameter(RouteEndpoint route, RouteParameter parameter)
    {
        bool isInPath = route.RoutePattern.GetParameter(parameter.Name) is not null;
        return Present(
            ("name", parameter.Name),
            ("in", isInPath ? "path" : "query"),
            ("required", isInPath || parameter.IsRequired ? true : null),
            ("description", parameter.Description),
            ("schema", parameter.Type == "array" ? Schema(typeof(string[])) : Present(("type", parameter.Type))),
            ("example", parameter.Type switch { "array" => new JsonArray(parameter.Example), "integer" => JsonNode.Parse(parameter.Example), _ => parameter.Example }));
    }

    private static JsonObject Form(RouteParameter[] fields) => Body(
        "application/x-www-form-urlencoded",
        Present(
            ("type", "object"),
            ("properties", Present([.. fields.Select(field => (field.Name, (JsonNode?)Present(("type", field.Type), ("description", field.Description))))])),
            ("required", new JsonArray([.. fields.Select(field => (JsonNode)field.Name)]))),
        Present([.. fields.Select(field => (field.Name, (JsonNode?)field.Example))]));

    private static JsonObject Body(string mediaType, JsonNode schema, JsonNode example) =>
        Present(("required", true), ("content", Present((mediaType, Present(("schema", schema), ("example", example))))));

    private static JsonObject Responses(RouteEndpoint route, string path)
    {
        if (ClusterRoutes.IsHealthCheck(path))
        {
            return Present(("200", Present(("description", "Yes"))), ("500", Response("No, and why", typeof(string), "text/plain")));
        }

        JsonObject responses = [];
        foreach (IProducesResponseTypeMetadata produces in route.Metadata.GetOrderedMetadata<IProducesResponseTypeMetadata>())
        {
            JsonNode response = responses[$"{produces.StatusCode}"] ??= Present(("description", $"{(HttpStatusCode)produces.StatusCode}"), ("content", new JsonObject()));
            response["content"]![produces.ContentTypes.Single()] = Present(("schema", Schema(produces.Type!)));
        }

        responses["default"] = Present(("$ref", $"#/components/responses/{(ClusterRoutes.IsAkkaRoute(path) ? nameof(ClusterMessage) : nameof(Failure))}"));
        return responses;
    }

    private static JsonObject Response(string description, Type type, string mediaType = RouteDescriptions.Json) =>
        Present(("description", description), ("content", Present((mediaType, Present(("schema", Schema(type)))))));

    private static JsonObject Schema(Type type) =>
        type == typeof(string) ? Present(("type", "string"))
        : type == typeof(JsonElement) ? []
        : type.IsArray ? Present(("type", "array"), ("items", Schema(type.GetElementType()!)))
        : Present(("$ref", $"#/components/schemas/{type.Name}"));

    private static JsonObject Schemas(IEnumerable<string> roots)
    {
        SortedDictionary<string, JsonNode?> schemas = new(StringComparer.Ordinal);
        Queue<string> names = new(roots);
        while (names.TryDequeue(out string? name))
        {
            if (!schemas.ContainsKey(name))
            {
                References(schemas[name] = AnswerSchemas.Of(name)).ToList().ForEach(names.Enqueue);
            }
        }

        return new(schemas);
    }

    private static JsonObject Present(params (string Name, JsonNode? Value)[] fields) =>
        new(fields.Where(field => field.Value is not null).Select(field => KeyValuePair.Create(field.Name, field.Value)));

    private static IEnumerable<string> References(JsonNode node) => Reference().Matches(node.ToJsonString()).Select(match => match.Groups["name"].Value);

    [GeneratedRegex(@"#/components/schemas/(?<name>\w+)")]
    private static partial Regex Reference();
}
