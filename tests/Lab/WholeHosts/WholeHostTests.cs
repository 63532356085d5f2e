namespace MeshNet.Lab.Tests.WholeHosts;

/// <summary>Drawn containers and events on real engines; see docs/internals/generated-hosts.md.</summary>
[Trait("Category", "Lab")]
public sealed class WholeHostTests(PlanRunner runner) : IClassFixture<PlanRunner>
{
    /// <summary>Together they have every kind of event, and the upgrade.</summary>
    internal static readonly int[] SeedsOfCi = [32, 42];

    public static TheoryData<int> Seeds =>
        Setting("HOST_SEEDS") is { } count ? [.. Enumerable.Range(Setting("HOST_SEED") ?? 1, count)] : [.. SeedsOfCi];

    /// <summary>CI has time for only the largest cut.</summary>
    private static int ReplaysMax => Setting("REPLAYS") ?? (Setting("HOST_SEEDS") is null ? 1 : 8);

    [LongTheory]
    [MemberData(nameof(Seeds))]
    public async Task The_right_container_answers_after_every_event(int seed)
    {
        // CI has no time for the import, and runs BridgeImportTests instead.
        Plan plan = Generator.Draw(seed);
        if (await runner.Play(Setting("HOST_SEEDS") is null ? plan with { Import = null } : plan) is not { } failure)
        {
            return;
        }

        Failure smallest = await failure.Shrink(runner.Play, ReplaysMax);
        string[] report =
        [
            $"seed {seed} failed; to repeat it: {PlanRunner.CommandFor(seed)}",
            "See docs/internals/generated-hosts.md for the hosts, clients and events.",
            .. smallest.Summary(),
            $"Commands with {smallest.Plan.Containers.Length} of its {failure.Plan.Containers.Length} containers:",
            .. runner.SetUp,
            .. smallest.Script(),
        ];
        Assert.Fail(string.Join('\n', report));
    }

    private static int? Setting(string name) =>
        Environment.GetEnvironmentVariable($"MESHNET_TESTS_{name}") is { Length: > 0 } text
            ? int.Parse(text, CultureInfo.InvariantCulture)
            : null;
}
