namespace MeshNet.Runner.Tests;

/// <summary>What each tier of tests/run takes.</summary>
public sealed class StageTests : IDisposable
{
    private readonly MockCheckout _checkout = new();

    public void Dispose() => _checkout.Dispose();

    [Fact]
    public async Task No_stage_is_skipped_however_long_the_run_has_taken()
    {
        _checkout.Override("started_at=1.000000");
        CommandResult run = await _checkout.Run("pass", ["--all", "--share", "1"]);
        run.EndsWith(0, "0 retried", "11 passed, 0 failed, 0 skipped");
        Assert.Equal(["pass on 20.10", "pass on 28"], _checkout.Runs);
        Assert.Matches("(?s)share 1 of 31: SlowTests.*ok +Lab: 1 passed.*ok +Lab-rest: 1 passed.*ok +Lab-28: 2 passed.*ok +demo-28", run.Stdout);
    }

    [Fact]
    public async Task Every_class_with_long_tests_that_fit_into_ci_is_in_exactly_one_share()
    {
        string[] dealt = (await Command.Run("bash", ["-ec", """
            repository=$0 && . "$0/tests/lib/tiers.sh"
            for share in $(seq "$long_shares"); do long_classes "$share"; done
            """, Repository.Root])).Output.Split(',', '\n');
        Assert.Contains("MachineTests", dealt);
        Assert.DoesNotContain("ComposeLabTests", dealt);
        Assert.Contains("DocsTests", dealt);
        Assert.Distinct(dealt);
    }

    [Theory]
    [InlineData("--quick --long", "--quick goes only with")]
    [InlineData("--all --no-lab", "--all runs everything")]
    [InlineData("--share 2", "--share works only with --all")]
    [InlineData("--all --share 32", "give 1 to 31")]
    public async Task Options_that_contradict_each_other_are_refused(string options, string expected) =>
        (await _checkout.Run("pass", options.Split(' '))).Complains(expected);
}
