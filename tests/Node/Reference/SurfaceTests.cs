using System.CommandLine;
using System.Text.Json.Nodes;
using MeshNet.Architecture.Tests;
using MeshNet.Node.Tests.Api;
using MeshNet.Protocol.Containers;

namespace MeshNet.Node.Tests.Reference;

/// <summary>What was written against a release keeps working. <c>MetricsTests</c> checks the metrics, and the lab what commands print as JSON.</summary>
[Trait("Category", ReferencePage.Category)]
public sealed class SurfaceTests
{
    /// <summary><c>OpenApiTests</c> holds this description against the server.</summary>
    private readonly JsonNode _openApi = JsonNode.Parse(OpenApiFile.Text)!;

    [Fact]
    public void No_command_or_flag_is_lost() => Surface.Check("commands.txt", Usages(CommandTree.Create(), "meshnet"));

    [Fact]
    public void No_setting_is_lost() => Surface.Check("settings.txt", SettingsReference.Names);

    [Fact]
    public void No_label_or_network_option_is_lost() => Surface.Check("docker.txt", LabelNames.All.Select(label => $"--label {label.Name}")
        .Concat(DriverOption.All.SelectMany(option => new[] { $"--opt {option.Name}", $"--opt {option.LongName}" })));

    [Fact]
    public void No_route_parameter_or_json_field_is_lost() => Surface.Check("http.txt", _openApi["paths"]!.AsObject().SelectMany(
        path => path.Value!.AsObject().SelectMany(method => Route($"{method.Key.ToUpperInvariant()} {path.Key}", method.Value!))));

    /// <summary>Otherwise deleting a line from a list would make the other tests pass.</summary>
    [Fact]
    public void The_lists_keep_every_line_that_was_recorded_with_a_release()
    {
        string folder = Path.Combine(Repository.Root, "tests", "Compatibility");
        string[] recorded = Directory.GetFiles(Path.Combine(folder, "stores"), "*.txt", SearchOption.AllDirectories);
        Assert.NotEmpty(recorded);
        Assert.All(recorded, list => Assert.Empty(File.ReadLines(list).Except(File.ReadLines(Path.Combine(folder, "surface", Path.GetFileName(list))))));
    }

    private static IEnumerable<string> Usages(Command command, string name) =>
    [
        name,
        .. command.Options.SelectMany(option => option.Aliases.Append(option.Name)).Select(flag => $"{name} {flag}"),
        .. command.Subcommands.SelectMany(child => child.Aliases.Append(child.Name).SelectMany(word => Usages(child, $"{name} {word}"))),
    ];

    private IEnumerable<string> Route(string route, JsonNode operation) =>
    [
        route,
        .. (operation["parameters"]?.AsArray() ?? []).Select(Resolve).Where(parameter => $"{parameter["in"]}" == "query").Select(parameter => $"{route} ?{parameter["name"]}"),
        .. Body(operation["requestBody"]).Select(field => $"{route} takes {field}"),
        .. operation["responses"]!.AsObject().Where(response => response.Key != "default")
            .SelectMany(response => Body(response.Value).Select(field => $"{route} {response.Key} {field}")),
    ];

    private IEnumerable<string> Body(JsonNode? body) =>
        body is null ? [] : (Resolve(body)["content"]?.AsObject() ?? []).SelectMany(content => Fields(content.Value!["schema"], ""));

    /// <summary>The path and the type of each value, such as <c>[].Name string</c>.</summary>
    private IEnumerable<string> Fields(JsonNode? reference, string path)
    {
        if (reference is not JsonObject)
        {
            return [];
        }

        JsonNode schema = Resolve(reference);
        return
        [
            .. path.Length > 0 && schema["type"] is { } type ? [$"{path} {type.ToJsonString().Trim('"')}"] : Array.Empty<string>(),
            .. (schema["properties"]?.AsObject() ?? []).SelectMany(property => Fields(property.Value, $"{path}.{property.Key}")),
            .. Fields(schema["items"], $"{path}[]"),
            .. Fields(schema["additionalProperties"], $"{path}.*"),
            .. ((schema["oneOf"] ?? schema["anyOf"] ?? schema["allOf"])?.AsArray() ?? []).SelectMany(choice => Fields(choice, path)),
        ];
    }

    private JsonNode Resolve(JsonNode? node) => node!["$ref"] is { } reference ? $"{reference}".Split('/').Skip(1).Aggregate(_openApi, (parent, key) => parent[key]!) : node;
}
