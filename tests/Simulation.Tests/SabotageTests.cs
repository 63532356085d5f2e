using MeshNet.Simulation.Runs;
using MeshNet.Simulation.Sabotages;

namespace MeshNet.Simulation.Tests;

/// <summary>
/// A checker that never fails proves nothing: rules that are broken on purpose are caught. Here those that show soon;
/// <c>tests/simulate --sabotage all</c> shows every one.
/// </summary>
public sealed class SabotageTests
{
    private const int Nodes = 5;
    /// <summary>Most show within ten; any change of the protocol gives other histories.</summary>
    private const int Seeds = 200;

    public static TheoryData<string> Names =>
    [
        "accept-old-grants", "create-without-reservation", "send-before-sync", "reuse-epoch", "watermark-to-maximum", "ignore-own-echo",
        "free-vni-at-tombstone", "late-release-counts", "leak-pools", "drop-removed-log", "majority-of-others", "forget-ballot",
        "two-nodes-one-vtep", "one-push-tree", "dropping-relays",
    ];

    [Theory]
    [MemberData(nameof(Names))]
    public void A_rule_that_is_broken_on_purpose_is_caught(string name)
    {
        StringWriter output = new();
        Broken broken = Broken.All.Single(one => one.Name == name);
        Assert.True(SabotageRun.IsCaught(broken, Nodes, FirstSeed(name), Seeds, jobs: 1, output), output.ToString());
    }

    /// <summary>One history is enough, and <see cref="ScenarioTests"/> plays it without the sabotage.</summary>
    [Fact]
    public void A_mesh_that_ignores_overload_collapses()
    {
        Broken broken = Broken.All.Single(one => one.Name == "ignore-overload");
        Assert.Contains("busy", new SeedRun(1, broken.Nodes!.Value, broken).Run().Violation?.Summary, StringComparison.Ordinal);
    }

    /// <summary>Starts where a rare one is known to show. If the histories change, the search goes on from there.</summary>
    private static ulong FirstSeed(string name) => name switch
    {
        "create-without-reservation" => 13,
        "leak-pools" => 11,
        "free-vni-at-tombstone" => 93,
        _ => 1,
    };
}
