namespace MeshNet.Lab.Tests.WholeHosts;

/// <summary>The generator, the model and the shrinking, without a lab.</summary>
public sealed class GeneratorTests
{
    private static readonly Port s_port = new(8000, "tcp");
    private static readonly Network[] s_networks = [new("one", 2, Shape.OneInterface)];

    private static readonly World s_shop = new(
    [
        new("shop", 2, s_networks) { Ingress = [new(s_port, 80, [Topology.Rented])] },
        new("admin", 2, s_networks) { Published = [new(s_port, 80)] },
    ]);

    [Fact]
    public void A_seed_always_gives_the_same_commands() => Assert.Equal(
        Generator.Draw(7).Steps().SelectMany(step => step.Lines),
        Generator.Draw(7).Steps().SelectMany(step => step.Lines));

    [Fact]
    public void The_seeds_of_CI_have_every_kind_of_event_and_kill_the_daemon_in_an_import()
    {
        Plan[] plans = [.. WholeHostTests.SeedsOfCi.Select(WholeHostTests.PlanOf)];
        IEnumerable<IncidentKind> kinds = plans.SelectMany(plan => plan.Incidents, (_, incident) => incident.Kind);

        Assert.Equal([IncidentKind.KilledDaemon], Enum.GetValues<IncidentKind>().Except(kinds));
        Assert.Contains(plans.SelectMany(plan => plan.Steps()), step => step.Title == "Undo with KilledDaemon");
    }

    [Fact]
    public void The_seeds_of_a_release_restore_each_member_once_and_twice() => Assert.Equal(
        2 * Topology.Members.Length,
        Enumerable.Range(1, 100).Select(seed => Generator.Draw(seed).Restore).OfType<Restore>().Distinct().Count());

    [Fact]
    public void The_seeds_of_CI_have_lists_on_and_beside_a_bridge_that_restrict_lookups()
    {
        Container[] listed =
        [
            .. WholeHostTests.SeedsOfCi.SelectMany(seed => Generator.Draw(seed).Containers)
                .Where(one => one.Egress is not null && one.Networks[^1].IsBridge),
        ];

        Assert.Contains(listed, one => one.Networks.Length == 1);
        Assert.Contains(listed, one => one.Networks.Length > 1);
        Assert.Contains(listed, EgressModel.RestrictsLookups);
    }

    [Fact]
    public void Seeds_draw_rules_with_addresses_for_published_and_ingress_ports()
    {
        Container[] guarded =
        [
            .. Enumerable.Range(40, 5).SelectMany(seed => Generator.Draw(seed).Containers)
                .Where(OutsideModel.IsGuarded),
        ];

        Assert.Contains(guarded, one => one.Published.Length > 0);
        Assert.Contains(guarded, one => one.Ingress.Length > 0);
    }

    [Theory]
    [InlineData(Topology.Internet, null)]
    [InlineData(Topology.Router, true)]
    public void An_answer_that_a_rule_with_an_address_forbids_is_final(string sender, bool? isFinal)
    {
        World world = new([s_shop.Containers[0] with { Allowed = [new(sender, null)] }]);
        string rented = Topology.Ipv4Of(Topology.Rented);

        Probe probe = Model.Probes(world)
            .Single(one => (one.Client, one.Target, one.Port) == (Client.Internet, rented, s_port));

        Assert.Equal(isFinal, probe.Judge("shop 203.0.113.10", probe.Source)?.IsFinal);
    }

    [Fact]
    public void A_seed_of_CI_has_two_projects_and_a_write_to_the_wrong_database_is_final()
    {
        World world = WholeHostTests.SeedsOfCi.Select(seed => new World(Generator.Draw(seed).Containers))
            .First(Projects.HasSplitData);

        Probe write = Model.Probes(world).Single(one => ($"{one.Client}", one.Target) == ("shop-app2", "db"));

        Assert.Null(write.Judge("shop-db2 10.0.0.2", null));
        Assert.True(write.Judge("shop-db1 10.0.0.2", null)?.IsFinal);
        Assert.True(write.Judge("wiki-db 10.0.0.2", null)?.IsFinal);
    }

    [Theory]
    [InlineData(Topology.Rented, "shop 203.0.113.10", null)]
    [InlineData(Topology.Rented, "shop 240.0.0.1", false)]
    [InlineData(Topology.Rented, "- timeout", false)]
    [InlineData(Topology.Rented, "admin 203.0.113.10", true)]
    [InlineData(Topology.Edge, "- timeout", null)]
    [InlineData(Topology.Edge, "shop 203.0.113.10", true)]
    public void A_visitor_may_wait_for_the_right_answer_but_never_get_another(int host, string answer, bool? isFinal)
    {
        Probe probe = Model.Probes(s_shop)
            .Single(one => (one.Client, one.Target, one.Port) == (Client.Internet, Topology.Ipv4Of(host), s_port));

        Assert.Equal(isFinal, probe.Judge(answer, probe.Source)?.IsFinal);
    }

    [Fact]
    public async Task Shrinking_keeps_only_the_containers_that_matter_even_if_no_finding_names_them()
    {
        string[] needed = ["c2", "c7"];

        Failure smallest = await Play(Generator.Draw(1))!.Shrink(plan => Task.FromResult(Play(plan)), replaysMax: 40);

        Assert.Equal(needed, smallest.Plan.Containers.Select(container => container.Name));

        Failure? Play(Plan plan) => needed.Except(plan.Containers.Select(container => container.Name)).Any()
            ? null
            : new(plan, [.. plan.Steps()], [new("fault", "", ["c2"])]);
    }
}
