namespace MeshNet.Runner.Tests;

/// <summary>What tests/run --release records and reports. Its stages one, two and three are made up, and do what the list of specimens says.</summary>
public sealed class ReleaseRunTests : IDisposable
{
    private readonly MockCheckout _checkout = new();

    public ReleaseRunTests() => _checkout.Write("tests/lib/release-stages.sh", """
        stages=(one two three)
        reason_not_to_run() { if [ "$SPECIMENS" = "$1:absent" ]; then echo "get its programs"; fi; }
        declare -A described=([one]=first [two]=second [three]=third)
        prepare_stage() { [[ $SPECIMENS != *"lacks-$1"* ]] || die "the machine lacks something"; }
        test_stage() {
          echo "$1" >>"$SPECIMEN_RUNS"
          if [[ $SPECIMENS = *"interrupts-$1"* ]]; then
            trap 'echo "$stage cleaned up" >>"$SPECIMEN_RUNS"' EXIT
            sh -c 'kill -TERM $0 && exec sleep 600' $$
          fi
          if [[ $SPECIMENS = *"tests-$1"* ]]; then "$repository/tests/run" --only Deploy; fi
          if [[ $SPECIMENS = *"labs-$1"* ]]; then exec "$repository/tests/run" --filter MeshNet; fi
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
        Assert.Matches($"one +FAILED +{commit}.*\n.*\ntwo +could not run +{commit} +.*lacks something\nthree +passed +{commit} +7 passed.*\n1 passed, 1 failed, 1 skipped\n$", first.Stdout);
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

        Assert.Matches("two +interrupted .*\nthree +not run +-", interrupted.Stdout);
        Assert.Equal(["one", "two", "two cleaned up", "two", "three"], _checkout.Runs);
    }

    [Fact]
    public async Task Named_stages_run_in_their_order_and_a_failure_voids_the_earlier_pass()
    {
        await _checkout.Commit();
        _ = (await Release("")).Output;
        await _checkout.Commit();

        Assert.Equal(1, (await Release("fails-one", "three", "one")).ExitCode);
        _ = (await Release("")).Output;

        Assert.Equal(["three", "one", "one"], _checkout.Runs[3..]);
    }

    [Fact]
    public async Task A_fix_repeats_only_the_stage_that_failed_and_the_table_names_each_commit()
    {
        string candidate = await _checkout.Commit();
        Assert.Equal(1, (await Release("fails-two")).ExitCode);
        _checkout.Write("src/Protocol/Fix.cs", "new");
        string fix = await _checkout.Commit();

        Assert.Matches(
            $"one +passed +{candidate} +7 passed.*\ntwo +passed +{fix}.*\nthree .*\n.*at an earlier commit",
            (await Release("")).Output);
        Assert.Equal(["two"], _checkout.Runs[3..]);
    }

    [Fact]
    public async Task A_pass_does_not_count_for_the_next_version()
    {
        const string Props = "Directory.Build.props";
        string real = await File.ReadAllTextAsync(Path.Combine(Repository.Root, Props));
        _checkout.Write(Props, real);
        await _checkout.Commit();
        _ = (await Release("")).Output;
        _checkout.Write(Props, real.Replace("<Version>", "<Version>1", StringComparison.Ordinal));
        await _checkout.Commit();

        _ = (await Release("")).Output;

        Assert.Equal(["one", "two", "three"], _checkout.Runs[3..]);
    }

    [Fact]
    public async Task A_pass_does_not_count_for_a_commit_that_lacks_what_was_tested()
    {
        string earlier = await _checkout.Commit();
        await _checkout.Commit();
        _ = (await Release("")).Output;
        _ = (await _checkout.Shell($"git checkout -q {earlier}")).Output;

        _ = (await Release("")).Output;

        Assert.Equal(["one", "two", "three"], _checkout.Runs[3..]);
    }

    [Theory]
    [InlineData("chaos", "tests/run")]
    [InlineData("simulator", "tests/simulate")]
    [InlineData("simulator-nat", "tests/simulate")]
    public async Task A_failed_seed_is_replayed_before_a_new_one_is_drawn(string stage, string script)
    {
        const string Stages = "tests/lib/release-stages.sh";
        string real = await File.ReadAllTextAsync(Path.Combine(Repository.Root, Stages));
        _checkout.Write(Stages, real + "prepare_stage() { :; }");
        _checkout.Write(script, "#!/bin/sh\necho $* >>runs; [ -e fix ]");
        await _checkout.Commit();
        CommandResult failed = await _checkout.Shell($"tests/release {stage}");
        _checkout.Write("fix", "");
        await _checkout.Commit();

        _ = (await _checkout.Shell($"tests/release {stage} {stage}")).Output;

        Assert.Matches($"{stage} +FAILED .*{script} {_checkout.Runs[0]};", failed.Stdout);
        Assert.Equal(_checkout.Runs[0], _checkout.Runs[1]);
        Assert.NotEqual(_checkout.Runs[0], _checkout.Runs[2]);
    }

    [Fact]
    public async Task Only_failed_tests_are_repeated_and_every_later_table_shows_the_first_failure()
    {
        await _checkout.Commit();
        Assert.Equal(1, (await Release("labs-one flaky")).ExitCode);

        string second = (await Release("labs-one flaky")).Output;
        await _checkout.Commit();
        string third = (await Release("")).Output;

        Assert.Contains("Deploy: passed in an earlier attempt", second, StringComparison.Ordinal);
        Assert.DoesNotContain("Remaining", _checkout.Read("artifacts/release/one/Lab.log"), StringComparison.Ordinal);
        Assert.All([second, third], table => Assert.Matches(
            "one +passed .*attempt 2, of the failed tests only.*\n +first failure: .*1 failed.*\n.*flaky.*\n.*told to",
            table));
    }

    [Fact]
    public async Task A_failed_test_that_does_not_run_again_has_not_passed()
    {
        _checkout.Write("artifacts/remaining/Lab", "MeshNet.Lab.Tests.NetworkTests.Gone");
        _checkout.Override("MESHNET_TESTS_REMAINING=$artifacts/remaining");

        CommandResult run = await _checkout.Run("pass", ["--only", "Lab", "--filter", "MeshNet"]);

        run.EndsWith(1, "0 retried", "3 passed, 1 failed, 0 skipped");
    }

    [Fact]
    public async Task A_failed_stage_runs_whole_after_a_fix()
    {
        await _checkout.Commit();
        Assert.Equal(1, (await Release("labs-one flaky")).ExitCode);
        _checkout.Write("tests/one/Fix.cs", "new");
        await _checkout.Commit();

        Assert.DoesNotMatch("attempt|first failure", (await Release("labs-one flaky")).Output);
        Assert.Contains("Remaining", _checkout.Read("artifacts/release/one/Lab.log"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Files_that_are_not_those_of_a_commit_get_no_record()
    {
        await _checkout.Commit();

        Assert.Matches("one +FAILED .*the checkout changed.*\ntwo +not run", (await Release("edits-one")).Stdout);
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

    [Fact]
    public async Task A_stage_without_its_programs_is_not_run_and_fails_nothing()
    {
        await _checkout.Commit();

        CommandResult run = await Release("two:absent");

        Assert.Matches("two +not run .*get its programs\n.*\n2 passed, 0 failed, 1 skipped$", run.Output);
    }

    private Task<CommandResult> Release(string plan, params string[] stages) => _checkout.Run(plan, ["--release", .. stages]);
}
