namespace MeshNet.Runner.Tests;

/// <summary>Which of the real release stages a change to one file makes run again.</summary>
public sealed class StageInputTests : IDisposable
{
    private const string Simulated = "simulator simulator-nat coincidences coincidences-nat";

    private readonly MockCheckout _checkout = new();

    public void Dispose() => _checkout.Dispose();

    [Fact]
    public async Task A_file_voids_the_stages_that_use_it_and_no_other()
    {
        const string Stages = "tests/lib/release-stages.sh";
        _checkout.Write(Stages, await File.ReadAllTextAsync(Path.Combine(Repository.Root, Stages)) + """
            prepare_stage() { :; }
            test_stage() { echo "$1" >>"$SPECIMEN_RUNS"; }
            """);
        string all = await RunAfterChanging("LICENSE");

        Assert.Equal("quick", await RunAfterChanging("CHANGELOG.md", "docs/internals/testing.md", "bench/nat"));
        Assert.Equal("quick manual", await RunAfterChanging("docs/guides/nat.md"));
        Assert.Equal("quick lab docker-26 docker-28", await RunAfterChanging("tests/Lab/PolicyTests.cs"));
        Assert.Equal("quick long guest", await RunAfterChanging("tests/Linux/Links/LinkTests.cs"));
        Assert.Equal($"quick long {Simulated}", await RunAfterChanging("tests/Simulation/Program.cs"));
        Assert.Equal("quick manual long compose-lab", await RunAfterChanging("tests/Deploy/Machine.cs"));
        Assert.Equal(
            "quick manual long lab compose-lab chaos docker-26 docker-28",
            await RunAfterChanging("tests/Lab/Command.cs"));
        Assert.Equal(all, await RunAfterChanging("src/Protocol/BackOff.cs"));
        Assert.Equal(all, $"{await RunAfterChanging("src/Node/Program.cs")} {Simulated}");
    }

    private async Task<string> RunAfterChanging(params string[] files)
    {
        foreach (string file in files)
        {
            _checkout.Write(file, "changed");
        }

        await _checkout.Commit();
        _checkout.Write("runs", "");
        _ = (await _checkout.Run("", ["--release"])).Output;
        return string.Join(' ', _checkout.Runs);
    }
}
