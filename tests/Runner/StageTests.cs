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
        run.EndsWith(0, "0 retried", "12 passed, 0 failed, 0 skipped");
        Assert.Equal(["pass on newest", "pass on 20.10"], _checkout.Runs);
        Assert.Matches("(?s)share 1 of 1: SlowTests.*ok +Lab: 2 passed.*ok +Lab-crowded: 1 passed.*ok +Lab-20.10: 2 passed.*ok +demo", run.Stdout);
    }

    [Fact]
    public async Task The_simulations_run_beside_later_stages_and_their_failure_counts()
    {
        _checkout.Write("tests/Simulation.Tests/MeshNet.Simulation.Tests.csproj", "");
        _checkout.Write("sdk/dotnet", """
            #!/bin/bash
            case $1:$2 in
              test:*/Simulation.Tests/*) timeout 60 cat "$SPECIMEN_RUNS.fifo"; nice >>"$SPECIMEN_RUNS"; exit 1 ;;
              test:*) echo Deploy | timeout 60 tee "$SPECIMEN_RUNS" "$SPECIMEN_RUNS.fifo" ;;
            esac
            printf '  Passed MeshNet.Deploy.Tests.One [1 ms]\nTest Run Successful.\n'
            """);
        _ = (await _checkout.Shell("mkfifo runs.fifo")).Output;

        CommandResult run = await _checkout.Run("", ["--no-lab"]);

        run.EndsWith(1, "0 retried", "5 passed, 1 failed, 0 skipped");
        Assert.Equal(["Deploy", "19"], _checkout.Runs);
    }

    [Fact]
    public async Task Every_class_with_long_tests_that_fit_into_ci_is_in_exactly_one_share()
    {
        string[] dealt = (await Command.Run("bash", ["-ec", """
            repository=$0 && . "$0/tests/lib/tiers.sh"
            printf '%s\n' "${long_classes[@]}"
            """, Repository.Root])).Lines;
        Assert.Contains("MachineTests", dealt);
        Assert.DoesNotContain("ComposeLabTests", dealt);
        Assert.DoesNotContain("LimitTests", dealt);
        Assert.DoesNotContain("NatHealingTests", dealt);
        Assert.Contains("DocsTests", dealt);
        Assert.Contains("ComposeTests", dealt);
        Assert.Distinct(dealt);
    }

    /// <summary>A test that was renamed would otherwise be skipped in silence.</summary>
    [Fact]
    public async Task The_long_tests_of_every_run_exist()
    {
        string[] named = (await Command.Run("bash", ["-ec", """repository=$0; . "$0/tests/lib/tiers.sh"; printf '%s\n' "${long_always[@]}" """, Repository.Root])).Lines;
        Assert.NotEmpty(named);
        Assert.All(named.Select(name => name.Split('.')), name => Assert.Matches(
            $@"\[Long(Fact|Theory)\][^{{]* Task {name.ElementAtOrDefault(1) ?? @"\w+"}\(",
            File.ReadAllText(Assert.Single(Directory.GetFiles(Path.Combine(Repository.Root, "tests"), $"{name[0]}.cs", SearchOption.AllDirectories)))));
    }

    [Fact]
    public async Task A_repeated_test_counts_in_each_round_and_gets_no_retry()
    {
        CommandResult run = await _checkout.Run("flaky", ["--only", "Lab", "--filter", "NetworkTests", "--without", "OtherTests", "--repeat", "2"]);
        run.EndsWith(1, "0 retried", "6 passed, 1 failed, 0 skipped");
        Assert.Matches("(?s)FAILED +Lab-1: 1 passed, 1 failed.*ok +Lab-2: 2 passed", run.Stdout);
    }

    [Fact]
    public async Task The_guest_runs_the_kernel_tests_nat_and_both_rp_filters_and_repeats_none_that_passed()
    {
        _checkout.Write("tests/Guest/run", """
            #!/bin/bash
            if [ $5 = --rp-filter ]; then exec echo "${7##*/} $6" >>$SPECIMEN_RUNS; fi
            basename $5 >>$SPECIMEN_RUNS; exec "${@:5}"
            """);
        _checkout.Write("tests/Guest/nat", "#!/bin/sh\n[ $SPECIMENS = pass ]");
        _checkout.Override("MESHNET_TESTS_REMAINING=$artifacts");

        Assert.Equal(1, (await _checkout.Run("fail", ["--guest"])).ExitCode);
        _ = (await _checkout.Run("pass", ["--guest"])).Output;
        _ = (await _checkout.Run("pass", ["--guest"])).Output;

        Assert.Equal(["dotnet", "nat", "smoke 1", "smoke 2", "nat"], _checkout.Runs);
    }

    [Theory]
    [InlineData("--quick --long", "--quick goes only with")]
    [InlineData("--all --no-lab", "--all runs everything")]
    [InlineData("--crowded --quick", "--crowded goes only with")]
    [InlineData("--repeat 2", "--repeat works only with --filter")]
    [InlineData("--long --release", "--release comes first")]
    [InlineData("--hosts 0", "not a number of seeds")]
    [InlineData("--hosts 5 --all", "--hosts goes only with")]
    [InlineData("--share 2", "--share works only with --all")]
    [InlineData("--all --share 2", "give 1 to 1")]
    public async Task Options_that_contradict_each_other_are_refused(string options, string expected) =>
        (await _checkout.Run("pass", options.Split(' '))).Complains(expected);
}
