namespace MeshNet.Report.Tests;

/// <summary>What bench/compare says of its measurements.</summary>
public sealed class ReportTests
{
    [Fact]
    public void Rows_are_compared_within_a_round()
    {
        // The machine was half as fast in the second round.
        Samples samples = Measured("1 underlay flow 20", "1 meshnet flow 16", "2 underlay flow 10", "2 meshnet flow 8");

        Assert.Equal(new Spread(0.8, 0.8, 0.8), samples.Of("meshnet", "flow", Relation.Ratio, "underlay"));
        Assert.Equal(new Spread(12, 8, 16), samples.Of("meshnet", "flow"));
    }

    [Fact]
    public void A_row_that_was_not_measured_reaches_and_misses_nothing()
    {
        Samples samples = Measured("1 underlay flow 20");

        Assert.All(Target.All, target => Assert.Null(target.Reached(samples)));
        Assert.DoesNotContain("MeshNet", Markdown.Of(samples), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, 96, false)]
    [InlineData(true, 94, true)]
    [InlineData(false, 104, false)]
    [InlineData(false, 106, true)]
    public void A_target_is_missed_by_more_than_five_percent(bool isLeast, double value, bool isMissed) =>
        Assert.Equal(isMissed, new Target(isLeast, 100, "meshnet", "flow").IsMissedBy(value));

    [Fact]
    public void A_near_miss_is_not_called_reached() => Assert.Equal("within 5 %", new Target(IsLeast: true, 100, "meshnet", "flow").Verdict(96));

    [Fact]
    public void The_report_names_a_missed_target()
    {
        string[] report = Markdown.Of(Measured("1 underlay flow 20", "1 direct flow 10")).Split('\n');

        Assert.Contains("| **MeshNet**, `-o mode=direct`: TCP, 1 flow: at least 0.93 × the hosts themselves | 0.50 | **missed** |", report);
    }

    [Fact]
    public void A_network_that_was_refused_says_why() =>
        Assert.Contains("no such kernel", Markdown.Of(new(["0\tencrypted\trefusal\tno such kernel"])), StringComparison.Ordinal);

    [Fact]
    public void New_figures_replace_the_old_and_leave_the_text()
    {
        string document = Document.WithFigures(
            "<!-- up to here -->\nbefore\n<!-- bench/gossip --write replaces what follows -->\nold\n<!-- up to here -->\nafter\n", "bench/gossip", "new\n");

        Assert.Equal("<!-- up to here -->\nbefore\n<!-- bench/gossip --write replaces what follows -->\n\nnew\n\n<!-- up to here -->\nafter\n", document);
        Assert.Throws<FormatException>(() => Document.WithFigures(document, "bench/compare", "new\n"));
    }

    private static Samples Measured(params string[] lines) => new(lines.Select(line => line.Replace(' ', '\t')));
}
