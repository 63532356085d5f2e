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
    public void The_report_names_the_engines() =>
        Assert.Contains("The hosts ran Docker 28.5.", Markdown.Of(new(["0\tmachine\tversions\tDocker 28.5"])));

    [Fact]
    public void A_near_miss_is_not_called_reached() => Assert.Equal("within 5 %", new Target(IsLeast: true, 100, "meshnet", "flow").Verdict(96));

    [Fact]
    public void The_report_names_a_missed_target()
    {
        string[] report = Markdown.Of(Measured("1 underlay flow 20", "1 direct flow 10")).Split('\n');

        Assert.Contains("| **MeshNet**, `-o mode=direct`: TCP, 1 flow: at least 0.93 × the hosts themselves | 0.50 | **missed** |", report);
    }

    [Fact]
    public void A_start_is_judged_by_the_time_that_it_adds_beside_a_driver_that_does_nothing()
    {
        // The whole times are only 1.06 apart. In the second round the driver that does nothing seems to save time.
        Samples samples = Measured("1 none run1 400", "1 noopgateway run1 500", "1 gateway run1 530", "2 none run1 400", "2 noopgateway run1 390", "2 gateway run1 530");

        Assert.Contains(
            "| **MeshNet**, `gateway = meshnet`: time added to `docker run`: at most 1.10 × a driver that does nothing, no `docker_gwbridge` | 1.30 | **missed** |",
            Markdown.Of(samples).Split('\n'));
    }

    [Fact]
    public void Many_hosts_are_judged_beside_as_many_of_Serf_and_one_failed_join_is_a_miss()
    {
        string[] report = Markdown.Of(Measured("1 serf25 lost 100", "1 serf150 lost 800", "1 meshnet150 lost 160", "1 meshnet150 failed 1", "1 meshnet150 hog 9")).Split('\n');

        Assert.Equal(
            [
                "| **MeshNet**, 150 hosts: failed joins: at most 0.00 | 1.00 | **missed** |",
                "| **MeshNet**, 150 hosts: at rest after a CPU hog: at most 60.0 s | 9.00 | reached |",
                "| **MeshNet**, 150 hosts: a dead host is known to all: at most 1.00 × Serf, 150 hosts | 0.20 | reached |",
            ],
            report.Where(line => line.Contains("at most", StringComparison.Ordinal)));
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
