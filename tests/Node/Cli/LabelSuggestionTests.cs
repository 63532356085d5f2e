using System.Text.RegularExpressions;
using MeshNet.Cli.Policy;
using MeshNet.Contracts;

namespace MeshNet.Node.Tests.Cli;

public sealed class LabelSuggestionTests
{
    [Fact]
    public void Replicas_are_merged_by_service_and_name_and_refusals_stay_refused()
    {
        SuggestedLabels labels = Assert.Single(LabelSuggestion.Of(
        [
            Web(From("proxy", "tcp/80"), To("203.0.113.1", "tcp/443", "a.example"), To("10.0.0.1", "tcp/22", "a.lan")),
            Web(From("proxy", "tcp/81"), From("probe", "ping"), From("other", "tcp/22") with { Allowed = false }),
        ]));

        Assert.Equal("from:proxy tcp/80-81", labels.Allow);
        Assert.Contains("left out, as it needs an entry for all ports: ping from probe", labels.Notes);
        Assert.Equal("10.0.0.1 tcp/22, a.example tcp/443, a.lan tcp/22", labels.Egress);
        Assert.Contains("refused, and left out: tcp/22 from other", labels.Notes);
    }

    [Fact]
    public void Traffic_keeps_its_exit_host()
    {
        ContainerAccess mail = Web(To("203.0.113.1", "tcp/25", "mx.example")) with { Egress = "internet@edge" };

        SuggestedLabels labels = LabelSuggestion.Of([mail])[0];

        Assert.Equal("internet@edge", labels.Egress);
        Assert.Contains("enough for what was seen: meshnet.egress: 'internet@edge tcp/25'", labels.Notes);
    }

    [Fact]
    public void Present_rules_stay_and_the_unused_ones_are_named()
    {
        ContainerAccess web = Web(From("proxy", "tcp/80"), To("203.0.113.1", "tcp/443", "x.a.example")) with
        {
            Allow = "from:backup 22",
            Egress = "*.a.example 443, b.example",
            WatchedSeconds = 600,
        };

        SuggestedLabels labels = LabelSuggestion.Of([web, web with { Ended = true, Egress = "internet" }])[0];

        Assert.Equal("from:backup tcp/22, from:proxy tcp/80", labels.Allow);
        Assert.Equal("*.a.example tcp/443, b.example", labels.Egress);
        Assert.Contains("kept, but not seen in use: from:backup tcp/22, b.example", labels.Notes);
        Assert.StartsWith("watched: web-1 for 10 min", labels.Notes[0], StringComparison.Ordinal);
    }

    [Fact]
    public void Names_add_no_rule_and_no_yaml()
    {
        ContainerAccess odd =
            Web(From("a,22", "tcp/80"), From("it's$X", "tcp/80"), To("203.0.113.1", "tcp/1", "*.a.bc"));
        using StringWriter output = new();

        SuggestCommand.Print(output, LabelSuggestion.Of([odd, Web() with { Networks = "x\ny: z" }]));

        Assert.Equal("""
            services:
              'web':  # on shop
                # left out, as no rule names the sender: tcp/80 from a,22
                labels:
                  meshnet.allow: 'from:it''s$$X tcp/80'
                  meshnet.egress: '203.0.113.1 tcp/1'
            ---
            services:
              'web':  # on x\u000ay: z
                # no connection that needs a rule here is recorded
                labels:
                  meshnet.allow: ''
                  meshnet.egress: 'none'

            """, WithoutWatchNotes(output));
    }

    [Fact]
    public void Each_project_has_a_document_of_its_own()
    {
        ContainerAccess blog = Web() with { Project = "blog" };
        using StringWriter output = new();

        SuggestCommand.Print(
            output, LabelSuggestion.Of([blog, Web() with { Project = "app" }, blog with { Service = "cache" }]));

        Assert.Matches("(?s)^#.* --project app\n.*'web'.*---\n#.* --project blog\n.*'cache'.*'web'", $"{output}");
    }

    [Fact]
    public void Names_that_docker_made_up_become_neither_rules_nor_services()
    {
        using StringWriter output = new();

        SuggestCommand.Print(output, LabelSuggestion.Of(
        [
            Web(From("zen_wu", "tcp/80"), From("shop-job-run-0123456789ab", "tcp/80"), From("my_proxy", "tcp/80")),
            Web(To("203.0.113.1", "tcp/1", "a.example")) with { Service = "zen_wu" },
            Web(To("203.0.113.1", "tcp/2", "a.example")) with { Service = "bold_bell" },
        ]));

        Assert.Equal("""
            services:
            # 'unnamed containers':  # on shop
            #   labels:
            #     meshnet.allow: ''
            #     meshnet.egress: 'a.example tcp/1-2'
              'web':  # on shop
                # left out, as no rule names the sender: tcp/80 from unnamed containers
                labels:
                  meshnet.allow: 'from:my_proxy tcp/80'
                  meshnet.egress: 'none'

            """, WithoutWatchNotes(output));
    }

    private static string WithoutWatchNotes(StringWriter output) =>
        Regex.Replace($"{output}", ".*# watched: .*\n.*certificate renewals.*\n", "");

    private static ContainerAccess Web(params ImmutableArray<ConnectionRow> rows) =>
        new("host", "web-1", "web", "shop", Watched: true, rows);

    private static ConnectionRow From(string service, string what) => new(true, "x", [service], what, true, 1, default);

    private static ConnectionRow To(string address, string what, string name) =>
        new(false, address, [name], what, true, 1, default);
}
