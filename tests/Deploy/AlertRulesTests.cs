using System.Text.RegularExpressions;

namespace MeshNet.Deploy.Tests;

/// <summary>deploy/alerts.yml, as Prometheus evaluates it.</summary>
public sealed partial class AlertRulesTests
{
    private static readonly string s_rules = File.ReadAllText(Path.Combine(Repository.Root, "deploy", "alerts.yml"));
    private static readonly string s_cases = Path.Combine(Repository.Root, "tests", "Deploy", "alerts.test.yml");

    [PromtoolFact]
    public async Task Alerts_fire_when_they_should_and_only_then()
    {
        CommandResult result = await Command.Run("promtool", ["test", "rules", s_cases]);
        Assert.True(result.Ok, result.ToString());
        Assert.All(Alert().Matches(s_rules), alert => Assert.Contains($"alertname: {alert.Value}\n", File.ReadAllText(s_cases), StringComparison.Ordinal));
    }

    [Fact]
    public void The_rules_ask_only_for_metrics_that_the_daemon_exports()
    {
        string exported = File.ReadAllText(Path.Combine(Repository.Root, "docs", "reference", "metrics.md"));
        Assert.NotEmpty(Metric().Matches(s_rules));
        Assert.All(Metric().Matches(s_rules), metric => Assert.Matches($"`{metric.Value}[{{`]", exported));
    }

    [GeneratedRegex(@"(?<=- alert: )\w+")]
    private static partial Regex Alert();

    [GeneratedRegex(@"meshnet_\w+")]
    private static partial Regex Metric();
}
