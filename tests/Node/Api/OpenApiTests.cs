using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MeshNet.Architecture.Tests;
using Microsoft.AspNetCore.Routing;
using Microsoft.OpenApi;
using Microsoft.OpenApi.Reader;

namespace MeshNet.Node.Tests.Api;

/// <summary>
/// src/Node/Api/openapi.json describes what is served, all of it, and nothing else. A failure prints what to put into the file;
/// only the sentences in it are yours to write.
/// </summary>
public sealed partial class OpenApiTests : IAsyncLifetime
{
    private static readonly JsonSerializerOptions s_indented = new() { WriteIndented = true };

    private static readonly JsonObject s_document =
        JsonNode.Parse(File.ReadAllText(Path.Combine(Repository.Root, "src", "Node", "Api", "openapi.json")))!.AsObject();

    private Served _served = null!;

    public async Task InitializeAsync() => _served = await Served.StartAsync();

    public async Task DisposeAsync() => await _served.DisposeAsync();

    [Fact]
    public void It_is_an_openapi_document()
    {
        ReadResult read = OpenApiDocument.Parse(s_document.ToJsonString(), "json");

        Assert.Empty(read.Diagnostic!.Errors.Select(error => error.ToString()));
        Assert.Equal(OpenApiSpecVersion.OpenApi3_1, read.Diagnostic.SpecificationVersion);
    }

    [Fact]
    public void Every_route_is_described_and_everything_described_is_a_route()
    {
        SortedSet<string> described = [.. Operations().Select(operation => $"{operation.Verb} {operation.Path}")];
        SortedSet<string> served =
        [
            .. _served.Server.Routes.SelectMany(route =>
                (route.Metadata.GetMetadata<HttpMethodMetadata>()?.HttpMethods ?? ["GET"]).Where(verb => verb != "HEAD").Select(verb => $"{verb} {PathOf(route)}")),
        ];

        Assert.True(
            described.SetEquals(served),
            $"openapi.json lacks [{string.Join(", ", served.Except(described))}] and describes [{string.Join(", ", described.Except(served))}], which nobody serves");
    }

    [Fact]
    public void Every_schema_is_that_of_the_type_of_its_name()
    {
        JsonObject given = s_document["components"]!["schemas"]!.AsObject();
        SortedDictionary<string, JsonNode> meant = new(StringComparer.Ordinal);
        Queue<string> names = new(References(s_document["paths"]!).Concat(References(s_document["components"]!["responses"]!)));
        while (names.TryDequeue(out string? name))
        {
            if (!meant.ContainsKey(name))
            {
                meant[name] = AnswerSchemas.Of(name);
                References(meant[name]).ToList().ForEach(names.Enqueue);
            }
        }

        JsonObject missing = new(meant.Where(schema => !JsonNode.DeepEquals(AnswerSchemas.Bare(given[schema.Key]), AnswerSchemas.Bare(schema.Value)))
            .Select(schema => KeyValuePair.Create(schema.Key, (JsonNode?)schema.Value)));
        Assert.True(missing.Count == 0, $"put these into components.schemas of openapi.json: {missing.ToJsonString(s_indented)}");
        Assert.Empty(given.Select(schema => schema.Key).Except(meant.Keys));
    }

    public static IEnumerable<object[]> Described => Operations().Select(operation => new object[] { operation.Verb, operation.Path });

    /// <summary>The request is made of the document's examples, and the first response that it names is the one to come.</summary>
    [Theory]
    [MemberData(nameof(Described))]
    public async Task What_is_answered_is_what_is_described(string verb, string path)
    {
        JsonNode operation = Operations().Single(known => known.Verb == verb && known.Path == path).Operation;
        using HttpRequestMessage request = OpenApiRequest.Of(verb, path, operation);
        using HttpResponseMessage response = await _served.ConnectLocally().SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        (string status, JsonNode? promised) = operation["responses"]!.AsObject().First();
        string type = response.Content.Headers.ContentType?.MediaType ?? "";
        bool streams = type is "text/event-stream" or "application/x-ndjson";
        string body = streams ? "" : await response.Content.ReadAsStringAsync();

        Assert.True(status == $"{(int)response.StatusCode}", $"{request.Method} {request.RequestUri} is answered with {(int)response.StatusCode}: {body}");
        if (Resolve(promised!)["content"] is not JsonObject content)
        {
            Assert.Equal("", body);
            return;
        }

        Assert.True(content.ContainsKey(type), $"{type} is not described");
        if (type == "application/json")
        {
            Assert.Equal("", AnswerSchemas.Complaints(s_document, content[type]!["schema"]!, body));
        }
    }

    private static IEnumerable<(string Verb, string Path, JsonNode Operation)> Operations() =>
        from path in s_document["paths"]!.AsObject()
        from operation in path.Value!.AsObject()
        select (operation.Key.ToUpperInvariant(), path.Key, operation.Value);

    /// <summary>As the document writes it: a parameter is called the same there, however much of the path it takes.</summary>
    private static string PathOf(RouteEndpoint route) => Catching().Replace($"/{route.RoutePattern.RawText!.TrimStart('/')}", "{");

    private static IEnumerable<string> References(JsonNode node) => Reference().Matches(node.ToJsonString()).Select(match => match.Groups["name"].Value);

    private static JsonNode Resolve(JsonNode response) =>
        response["$ref"] is { } reference ? s_document["components"]!["responses"]![reference.ToString().Split('/')[^1]]! : response;

    [GeneratedRegex(@"\{\*+")]
    private static partial Regex Catching();

    [GeneratedRegex(@"#/components/schemas/(?<name>\w+)")]
    private static partial Regex Reference();
}
