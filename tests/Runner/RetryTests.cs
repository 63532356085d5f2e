namespace MeshNet.Runner.Tests;

/// <summary>Which failures tests/run tries again. Its totals include the checks build, format, lint, publish and image, and one test of Deploy.</summary>
public sealed class RetryTests : IDisposable
{
    private readonly MockCheckout _checkout = new();

    public void Dispose() => _checkout.Dispose();

    [Fact]
    public async Task A_test_that_needs_no_engine_gets_no_retry()
    {
        CommandResult run = await _checkout.Run("", ["--no-lab"], deploy: "flaky");
        run.EndsWith(1, "0 retried", "5 passed, 1 failed, 0 skipped");
        Assert.Equal(["flaky on none"], _checkout.Runs);
    }

    [Fact]
    public async Task A_test_on_real_engines_that_passes_in_its_retry_is_named_and_counted()
    {
        _checkout.Override("progress_seconds=0.5");
        CommandResult run = await _checkout.Run("pass flaky", []);
        run.EndsWith(0, "1 retried", "8 passed, 0 failed, 0 skipped");
        Assert.Contains("failed at first: MeshNet.Lab.Tests.NetworkTests.Selected(kind: \"flaky\")", run.Stdout, StringComparison.Ordinal);
        Assert.Matches("(?s)failed at first: .*as it was told to.*all checks done", run.Stdout);
        Assert.Matches(@"(?m)^\.\.\. +Lab", run.Stdout);
    }

    [Fact]
    public async Task A_test_that_fails_twice_has_failed() =>
        (await _checkout.Run("flaky fail", [])).EndsWith(1, "2 retried", "7 passed, 1 failed, 0 skipped");

    [Fact]
    public async Task Three_retries_are_the_limit_of_all_stages_together()
    {
        CommandResult run = await _checkout.Run("flaky1 flaky2", ["--all"]);
        run.EndsWith(1, "2 retried", "12 passed, 2 failed, 0 skipped");
        Assert.Equal(["flaky1 on 20.10", "flaky2 on 20.10"], _checkout.Runs.Where(line => line.EndsWith("20.10", StringComparison.Ordinal)));
    }
}
