namespace MeshNet.Runner.Tests;

/// <summary>Which class of long tests, and which half of the lab's classes, a CI run takes.</summary>
public sealed class ShareTests : IDisposable
{
    private readonly MockCheckout _checkout = new();

    public ShareTests()
    {
        _checkout.Write("tests/Lab/Keys/KeyTests.cs", "[LongFact]");
        _checkout.Write("tests/Lab/Nat/NatTests.cs", "[LongTheory]");
    }

    public void Dispose() => _checkout.Dispose();

    [Theory]
    [InlineData("src/Protocol/Keys/Rotation.cs", "KeyTests")]
    [InlineData("src/Linux/Ingress/Rules.cs", "NatTests")]
    [InlineData("deploy/package tests/Lab/Nat/Sites.cs", "NatTests SlowTests")]
    [InlineData("src/Hocon/Reader.cs", "KeyTests NatTests SlowTests")]
    [InlineData("LICENSE", "KeyTests NatTests SlowTests")]
    public async Task The_classes_of_the_changed_folders_take_turns_or_else_all(string files, string expected)
    {
        string before = await _checkout.Commit();
        foreach (string file in files.Split(' '))
        {
            _checkout.Write(file, "changed");
        }

        Assert.Equal(expected, await ChosenByThreeCommits(before));
    }

    [Theory]
    [InlineData("")]
    [InlineData("0000000000000000000000000000000000000000")]
    public async Task Without_a_known_base_the_last_commits_count(string unknown)
    {
        for (int commit = 0; commit < 20; commit++)
        {
            await _checkout.Commit();
        }

        _checkout.Write("src/Protocol/Keys/Rotation.cs", "changed");

        Assert.Equal("KeyTests", await ChosenByThreeCommits(unknown));
    }

    [Theory]
    [InlineData(1, "OtherNatTests", "NatTests")]
    [InlineData(2, "OtherNatTests", "KeyTests PortTests")]
    [InlineData(2, "NatTests,KeyTests.One", "PortTests")]
    public async Task A_half_leaves_out_every_second_class_without_long_tests(int half, string longs, string left)
    {
        _checkout.Write("tests/Lab/Ports/PortTests.cs", "[Fact]");
        IEnumerable<string> others = left.Split(' ').Select(name => $"FullyQualifiedName!~.{name}.");

        CommandResult run = await _checkout.Shell(
            $". lab/lib/common.sh; . tests/lib/tiers.sh; MESHNET_TESTS_LONG={longs} lab_half {half}");

        const string Selection = "Category!=Lab|FullyQualifiedName=MeshNet.Lab.Tests.NetworkTests.Selected";
        Assert.Equal($"{Selection}|({string.Join('&', others)})", run.Output);
    }

    private async Task<string> ChosenByThreeCommits(string since)
    {
        SortedSet<string> chosen = new(StringComparer.Ordinal);
        for (int commit = 0; commit < 3; commit++)
        {
            await _checkout.Commit();
            CommandResult run = await _checkout.Shell($$"""
                . lab/lib/common.sh; . tests/lib/tiers.sh
                share=$(MESHNET_TESTS_BASE={{since}} current_share)
                echo "${long_classes[share - 1]}"
                """);
            chosen.Add(run.Output);
        }

        return string.Join(' ', chosen);
    }
}
