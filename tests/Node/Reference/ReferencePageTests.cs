using System.Text.Json;
using MeshNet.Actors.Docker.Labels;
using MeshNet.Node.AdminCluster;
using MeshNet.Node.Cli;
using MeshNet.Node.Contracts;
using MeshNet.Node.Tests.Api;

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
        ReferencePage.Check("settings.md", SettingsReference.Of(section => !IsGossip(section) && section != "docker-api"));
        ReferencePage.Check("docker-api.md", SettingsReference.Of(section => section == "docker-api"));
        ReferencePage.Check("gossip-settings.md", SettingsReference.Of(IsGossip));
    }

    [Fact]
    public void The_network_options_page_is_current() => ReferencePage.Check(
        "network-options.md",
        ReferencePage.Table(
            ["Option", "Long name", "Meaning"], DriverOption.All.Select(option => new[] { $"`{option.Name}`", $"`{option.LongName}`", option.Description })));

    [Fact]
    public void The_labels_page_is_current() => ReferencePage.Check(
        "labels.md",
        ReferencePage.Table(
            ["Label", "Example", "Meaning", "Works with `--network` alone"],
            LabelNames.All.Select(label => new[] { $"`{label.Name}`", $"`{label.Example}`", label.Description, LabelNames.IsForJoining(label.Name) ? "no" : "yes" })));

    [Fact]
    public void The_problems_pages_are_current() => Assert.All(ProblemsReference.Pages, page => ReferencePage.Check(page, ProblemsReference.Of(page)));

    [Fact]
    public void The_events_page_is_current() => ReferencePage.Check(
        "events.md",
        ReferencePage.Table(
            ["Kind", "Meaning"],
            Enum.GetValues<EventKind>().Select(kind => new[]
            {
                $"`{EventJson.NameOf(kind)}`", DocComments.Summary($"F:{typeof(EventKind).FullName}.{kind}") ?? throw new InvalidOperationException($"{kind} has no summary"),
            })));

    [Fact]
    public void The_limits_page_is_current() => ReferencePage.Check("limits.md", LimitsReference.Of());

    [Fact]
    public void The_http_page_is_current()
    {
        using JsonDocument openApi = JsonDocument.Parse(OpenApiFile.Text);
        IEnumerable<string[]> routes = openApi.RootElement.GetProperty("paths").EnumerateObject().OrderBy(path => path.Name, StringComparer.Ordinal)
            .SelectMany(path => path.Value.EnumerateObject().Select(method => Route(method.Name.ToUpperInvariant(), path.Name, method.Value)));

        ReferencePage.Check("http-api.md", ReferencePage.Table(["Route", "Token", "Remote", "Purpose"], routes));
    }

    private static bool IsGossip(string section) => section is "membership" or "gossip";

    private static string[] Route(string method, string path, JsonElement operation) =>
    [
        $"`{method} {path}`",
        operation.TryGetProperty("security", out _) ? "yes" : "",
        AskableRoutes.Contain(method, path) ? "yes" : "",
        operation.GetProperty("summary").GetString()!,
    ];
}
