namespace MeshNet.Runner.Tests;

/// <summary>What tests/run --release records and reports. Its stages one, two and three are made up, and do what the list of specimens says.</summary>
public sealed class ReleaseRunTests : IDisposable
{
    private readonly MockCheckout _checkout = new();

    public ReleaseRunTests() => _checkout.Write("tests/lib/release-stages.sh", """
        stages=(one two three)
        declare -A described=([one]=first [two]=second [three]=third)
        prepare_stage() { [[ $SPECIMENS != *"lacks-$1"* ]] || die "the machine lacks something"; }
        test_stage() {
          echo "$1" >>"$SPECIMEN_RUNS"
          if [[ $SPECIMENS = *"interrupts-$1"* ]]; then
            trap 'echo "$stage cleaned up" >>"$SPECIMEN_RUNS"' EXIT
            sh -c 'kill -TERM $0 && exec sleep 600' $$
          fi
          if [[ $SPECIMENS = *"tests-$1"* ]]; then "$repository/tests/run" --only Deploy; fi
          if [[ $SPECIMENS = *"edits-$1"* ]]; then echo >>"$repository/lab/demo"; fi
          [[ $SPECIMENS != *"fails-$1"* ]]
          echo "7 passed, 0 failed"
        }
        """);

    public void Dispose() => _checkout.Dispose();

    [Fact]
    public async Task A_stage_that_fails_or_cannot_run_is_not_passed_and_is_all_that_runs_next_time()
    {
        string commit = await _checkout.Commit();

        CommandResult first = await Release("fails-one lacks-two");
        CommandResult second = await Release("");

        Assert.Equal(1, first.ExitCode);
        Assert.Matches($"one +FAILED +never.*\ntwo +could not run +never +.*lacks something\nthree +passed +{commit} +7 passed.*\n1 passed, 1 failed, 1 skipped\n$", first.Stdout);
        Assert.EndsWith("3 passed, 0 failed, 0 skipped", second.Output, StringComparison.Ordinal);
        Assert.Equal(["one", "three", "one", "two"], _checkout.Runs);
    }

    [Fact]
    public async Task A_stage_that_cannot_run_fails_the_run()
    {
        await _checkout.Commit();
        Assert.Equal(1, (await Release("lacks-two")).ExitCode);
    }

    [Fact]
    public async Task An_interrupted_run_ends_its_stage_and_resumes_with_it()
    {
        await _checkout.Commit();

        CommandResult interrupted = await Release("interrupts-two");
        _ = (await Release("")).Output;

        Assert.Matches("two +interrupted +never.*\nthree +not run", interrupted.Stdout);
        Assert.Equal(["one", "two", "two cleaned up", "two", "three"], _checkout.Runs);
    }

    [Fact]
    public async Task A_pass_counts_for_its_commit_only_and_named_stages_run_in_their_order()
    {
        string earlier = await _checkout.Commit();
        _ = (await Release("")).Output;
        string later = await _checkout.Commit();

        CommandResult run = await Release("fails-one", "three", "one");

        Assert.Matches($"one +FAILED +{earlier}.*\ntwo +not run +{earlier}.*\nthree +passed +{later}", run.Stdout);
        Assert.Equal(["three", "one"], _checkout.Runs[3..]);
    }

    [Fact]
    public async Task Files_that_are_not_those_of_a_commit_get_no_record()
    {
        await _checkout.Commit();

        Assert.Matches("one +FAILED +never +the checkout changed", (await Release("edits-one", "one")).Stdout);
        (await Release("")).Complains("this checkout has changes");
    }

    [Fact]
    public async Task The_logs_of_a_stage_outlast_the_next_stage()
    {
        await _checkout.Commit();

        _ = (await Release("tests-one tests-two")).Output;

        Assert.Contains("Passed MeshNet.Deploy.Tests.One", _checkout.Read("artifacts/release/one/Deploy.log"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_unknown_stage_is_refused() => (await Release("", "four")).Complains("use one two three");

    private Task<CommandResult> Release(string plan, params string[] stages) => _checkout.Run(plan, ["--release", .. stages]);
}
