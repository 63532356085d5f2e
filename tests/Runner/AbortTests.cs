namespace MeshNet.Runner.Tests;

/// <summary>A run that does not reach its end has failed, and what it had counted stays counted. Six checks pass beside the Lab project.</summary>
public sealed class AbortTests : IDisposable
{
    private readonly MockCheckout _checkout = new();

    public void Dispose() => _checkout.Dispose();

    [Fact]
    public async Task A_failure_followed_by_a_crash_gets_no_retry()
    {
        (await _checkout.Run("flaky last crash", [])).EndsWith(1, "0 retried", "7 passed, 2 failed, 0 skipped");
        Assert.Single(_checkout.Runs, "flaky on newest");
    }

    [Fact]
    public async Task The_labs_are_removed_although_an_earlier_step_of_the_clean_up_fails()
    {
        _checkout.Override("""stop_compiler() { false; }; remove_labs() { echo removed >>"$SPECIMEN_RUNS"; }""");

        CommandResult run = await _checkout.Run("flaky last crash", []);

        Assert.Equal(1, run.ExitCode);
        Assert.Equal("removed", _checkout.Runs[^1]);
    }

    [Fact]
    public async Task A_retry_that_crashes_recovers_nothing() =>
        (await _checkout.Run("flaky last crash-in-retry", [])).EndsWith(1, "1 retried", "8 passed, 1 failed, 0 skipped");

    [Fact]
    public async Task A_project_that_reaches_its_time_limit_keeps_its_count() =>
        (await _checkout.Run("pass last time-up", [])).EndsWith(1, "0 retried", "8 passed, 1 failed, 0 skipped");

    [Fact]
    public async Task A_filter_that_matches_nothing_is_no_success() =>
        (await _checkout.Run("pass", ["--only", "Lab", "--filter", "FullyQualifiedName~Misspelt"])).EndsWith(1, "0 retried", "3 passed, 1 failed, 0 skipped");
}
