using System.Text.Json;
using MeshNet.Contracts;
using MeshNet.Daemon.AdminCluster;
using MeshNet.Docker.Api;
using MeshNet.Node.Tests.Api;
using MeshNet.Protocol.Containers;

namespace MeshNet.Node.Tests.Reference;

/// <summary>The generated pages match the code. The metrics page needs a scrape, so <c>MetricsTests</c> checks it.</summary>
[Trait("Category", ReferencePage.Category)]
public sealed class ReferencePageTests
{
    [Fact]
    public void The_command_line_page_is_current() => ReferencePage.Check("cli.md", CliReference.Of(CommandTree.Create()));

    [Fact]
    public void The_settings_pages_are_current()
    {
        ReferencePage.Check("settings.md", SettingsReference.Of("settings.md"));
        ReferencePage.Check("tuning.md", SettingsReference.Of("tuning.md"));
    }

    [Fact]
    public void The_docker_api_page_is_current()
    {
        string calls = ReferencePage.Table(
            ["`GET`, with any version prefix", "Parameters", "Filters"],
            DockerRoutes.Calls.Select(call => new[] { $"`{call.Path}`", CodeList(call.Parameters), CodeList(call.Filters) }));

        ReferencePage.Check("docker-api.md", $"## Calls\n\n{calls}\n\n{SettingsReference.Of("docker-api.md")}");
    }

    [Fact]
    public void The_files_and_ports_page_is_current() => ReferencePage.Check("files-and-ports.md", SettingsReference.FilesAndPorts());

    [Fact]
    public void The_states_page_is_current() => ReferencePage.Check(
        "host-states.md",
        ReferencePage.Table(["State", "Meaning"], typeof(HostState).GetFields().Select(state => Meaning($"{state.GetValue(null)}", typeof(HostState), state.Name))));

    [Fact]
    public void The_network_options_page_is_current() => ReferencePage.Check(
        "network-options.md",
        ReferencePage.Table(
            ["Option", "Long name", "Meaning"], DriverOption.All.Select(option => new[] { $"`{option.Name}`", $"`{option.LongName}`", option.Description })));

    [Fact]
    public void The_labels_page_is_current() => ReferencePage.Check(
        "labels.md",
        ReferencePage.Table(
            ["Label", "Example", "Meaning", "Needs `meshnet.network`"],
            LabelNames.All.Select(label => new[] { $"`{label.Name}`", $"`{label.Example}`", label.Description, LabelNames.IsForJoining(label.Name) ? "yes" : "no" })));

    [Fact]
    public void The_problems_pages_are_current()
    {
        string severities = ReferencePage.Table(
            ["Severity", "Meaning"], Enum.GetValues<Severity>().Select(severity => Meaning($"{severity}".ToLowerInvariant(), typeof(Severity), $"{severity}")));

        Assert.All(ProblemsReference.Pages, page => ReferencePage.Check(page, (page == ProblemsReference.HostPage ? $"{severities}\n\n" : "") + ProblemsReference.Of(page)));
    }

    [Fact]
    public void The_events_page_is_current() => ReferencePage.Check(
        "events.md", ReferencePage.Table(["Kind", "Meaning"], Enum.GetValues<EventKind>().Select(kind => Meaning(EventJson.NameOf(kind), typeof(EventKind), $"{kind}"))));

    [Fact]
    public void The_limits_page_is_current() => ReferencePage.Check("limits.md", LimitsReference.Of());

    [Fact]
    public void The_http_page_is_current()
    {
        using JsonDocument openApi = JsonDocument.Parse(OpenApiFile.Text);
        IEnumerable<string[]> routes = openApi.RootElement.GetProperty("paths").EnumerateObject().OrderBy(path => path.Name, StringComparer.Ordinal)
            .SelectMany(path => path.Value.EnumerateObject().Select(method => Route(method.Name.ToUpperInvariant(), path.Name, method.Value)));

        IEnumerable<string[]> codes = Enum.GetValues<RefusalCode>().OrderBy(code => code.Class())
            .Select(code => (string[])[$"`{Failure.Of("", code).Code}`", .. Meaning(Failure.Of("", code).Reason, typeof(RefusalCode), $"{code}")]);

        ReferencePage.Check(
            "http-api.md",
            $"## Routes\n\n{ReferencePage.Table(["Route", "Token", "Remote", "Purpose"], routes)}\n\n"
            + $"## Error codes\n\n{ReferencePage.Table(["Code", "Reason", "Meaning"], codes)}");
    }

    /// <summary>A row: the name that users see, and the summary of its field.</summary>
    private static string[] Meaning(string name, Type type, string field) =>
        [$"`{name}`", DocComments.Summary($"F:{type.FullName}.{field}") ?? throw new InvalidOperationException($"{type.Name}.{field} has no summary")];

    private static string CodeList(string[] words) => string.Join(", ", words.Select(word => $"`{word}`"));

    private static string[] Route(string method, string path, JsonElement operation) =>
    [
        $"`{method} {path}`",
        !operation.TryGetProperty("security", out JsonElement any) ? "" : any.GetArrayLength() > 1 ? "or key" : "yes",
        AskableRoutes.Contain(method, path) ? "yes" : "",
        operation.GetProperty("summary").GetString()!,
    ];
}
