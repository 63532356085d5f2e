namespace MeshNet.Lab.Tests.WholeHosts;

/// <summary>Drawn containers and events on real engines; see docs/internals/generated-hosts.md.</summary>
[Trait("Category", "Lab")]
public sealed class WholeHostTests(PlanRunner runner) : IClassFixture<PlanRunner>
{
    private const int SeedWithImport = 42;

    /// <summary>Together they have every kind of event, the upgrade and an import.</summary>
    internal static readonly int[] SeedsOfCi = [32, SeedWithImport];

    public static TheoryData<int> Seeds =>
        Setting("HOST_SEEDS") is { } count ? [.. Enumerable.Range(Setting("HOST_SEED") ?? 1, count)] : [.. SeedsOfCi];

    /// <summary>CI has time for only the largest cut.</summary>
    private static int ReplaysMax => Setting("REPLAYS") ?? (Setting("HOST_SEEDS") is null ? 1 : 8);

    [LongTheory]
    [MemberData(nameof(Seeds))]
    public async Task The_right_container_answers_after_every_event(int seed)
    {
        if (await runner.Play(PlanOf(seed)) is not { } failure)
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

    /// <summary>Only about one seed in seventy draws this.</summary>
    [LongFact]
    public async Task A_peer_that_a_UDP_server_has_called_is_answered_at_its_published_and_its_ingress_port()
    {
        Container[] servers =
        [
            Server("c1", 2, new("two", 2, Shape.TwoInterfaces), 8000, new(new(8002, "udp"), 8000, [3])),
            Server("c2", 3, new("one", 3, Shape.OneInterface), 8001, new(new(8001, "udp"), 8001, [2])),
        ];

        Assert.Empty((await runner.Play(new(servers, [], [])))?.Findings ?? []);

        static Container Server(string name, int host, Network network, int port, Mapping ingress) =>
            new(name, host, [network]) { Published = [new(new(port, "udp"), port)], Ingress = [ingress] };
    }

    /// <summary>
    /// To take no more time, CI's import replaces the events that it or another one repeats, and CI has no restore.
    /// It leaves allow rules with addresses to <see cref="OutsideRulesTests"/>.
    /// </summary>
    internal static Plan PlanOf(int seed)
    {
        Plan plan = Generator.Draw(seed);
        Container[] unguarded = [.. plan.Containers.Select(OutsideModel.WithoutRule)];
        plan = SeedsOfCi.Contains(seed) ? plan with { Restore = null, Containers = unguarded } : plan;
        IncidentKind[] repeated = [IncidentKind.KilledDaemon, IncidentKind.Connect, IncidentKind.StopAndStart];
        return seed != SeedWithImport ? plan : plan with
        {
            Incidents = [.. plan.Incidents[..^1].Where(one => !repeated.Contains(one.Kind)), plan.Incidents[^1]],
            HasFailover = false,
            Import = new(Generator.BridgeOf(2), Interruption.KilledDaemon, BridgeImport.Moments.IndexOf("connecting")),
        };
    }

    private static int? Setting(string name) =>
        Environment.GetEnvironmentVariable($"MESHNET_TESTS_{name}") is { Length: > 0 } text
            ? int.Parse(text, CultureInfo.InvariantCulture)
            : null;
}
