using MeshNet.Actors.Docker;
using MeshNet.Actors.HostSubnets;

namespace MeshNet.Actors.Tests.Docker;

public sealed class MirrorActorTests : EngineTestKit
{
    private static readonly NetworkId Demo = Mesh.Net(7);
    private static readonly string EngineDemo = Mesh.EngineId('a');

    [Fact]
    public void A_network_that_another_host_made_is_made_here_at_once()
    {
        Start();
        View = Mesh.Empty.With(Mesh.Network(Demo, "demo"));
        Assert.Equal("demo", Assert.Single(Engine.Created).Name);
    }

    [Fact]
    public void A_network_that_was_there_before_the_engine_is_made_when_the_engine_comes()
    {
        Engine.Away = true;
        View = Mesh.Empty.With(Mesh.Network(Demo, "demo"));
        Start();
        Assert.Empty(Engine.Created);
        Engine.Away = false;
        Advance(TimeSpan.FromSeconds(2));
        Assert.Single(Engine.Created);
    }

    [Fact]
    public void Podman_knows_no_plugins_so_no_network_is_made_in_it()
    {
        Engine.Version = "Podman 5.8.2";
        Start();
        View = Mesh.Empty.With(Mesh.Network(Demo, "demo"));
        Assert.Empty(Engine.Created);
        Assert.Equal("", Assert.Single(Status.Networks).Error);
    }

    [Fact]
    public void A_network_made_by_a_user_is_named_with_its_labels_as_soon_as_the_engine_tells_of_it()
    {
        Start();
        Engine.Networks.Add(Mesh.Engine(EngineDemo, "demo") with { Labels = Mesh.Labels(("team", "blue")) });
        Do(() => Engine.Emit(EngineEventKind.NetworkCreated, EngineDemo, "meshnet"));
        NameNetwork named = Assert.Single(Questions<NameNetwork>());
        Assert.Equal((EngineDemo, "demo", "blue"), (named.EngineNetworkId, named.Name, named.Labels["team"]));
    }

    [Fact]
    public void A_guest_is_told_with_the_gateway_that_its_network_has()
    {
        Engine.Networks.Add(Mesh.Engine(EngineDemo, "lan", driver: "macvlan") with { IpamDriver = EngineNames.Driver, Gateways = ["10.50.0.254"] });
        Start();
        Assert.Equal("10.50.0.254", Ipv4.ToText(Assert.Single(Questions<AdoptIpamOnlyNetwork>()).Gateway!.Value));
    }

    [Fact]
    public void Who_keeps_the_hosts_subnets_hears_of_the_engines_even_if_he_comes_after_its_list()
    {
        Engine.Networks.Add(Mesh.Engine(EngineDemo, "lan", driver: "bridge") with { IpamDriver = "default", Subnets = ["172.17.0.0/16"] });
        Start();
        Sys.ActorOf(PropsFactory.Create(() => new HostSubnetsActor(new NoRoutes(), Actors.Mesh)), "host-subnets");
        Advance(TimeSpan.FromMilliseconds(1));
        Assert.Equal("network lan (driver bridge)", Assert.Single(Assert.Single(Questions<DescribeHostSubnets>()).Taken.Subnets).Holder);
    }

    [Fact]
    public void A_network_that_was_made_while_the_daemon_was_away_is_named_when_it_comes_back()
    {
        // The kill between CreateNetwork and the event: the binding is on disk, the name is nowhere.
        Engine.Networks.Add(Mesh.Engine(EngineDemo, "demo"));
        Start();
        Assert.Equal("demo", Assert.Single(Questions<NameNetwork>()).Name);
    }

    [Theory]
    [InlineData(RefusalCode.Quarantined, false)]
    [InlineData(RefusalCode.Unsupported, true)]
    public void A_host_in_quarantine_does_not_advise_removing_a_network_that_its_old_store_lacks(
        RefusalCode code, bool isAdvised)
    {
        Answers[typeof(NameNetwork)] = _ => new Refused("refused", code);
        Engine.Networks.Add(Mesh.Engine(EngineDemo, "demo"));
        Start();
        Advance(TimeSpan.FromMinutes(1));

        Assert.Equal(isAdvised, Reported().Any(problem => problem.Type == DockerProblems.NetworkStray));
        Assert.True(Questions<NameNetwork>().Length > 1);
    }

    [Fact]
    public void The_loser_of_two_equal_names_gives_way_with_a_word_and_the_winner_appears()
    {
        Answers[typeof(NameNetwork)] = _ => new Refused("network with name demo already exists in the mesh (created on node2)", RefusalCode.StepFailed);
        Engine.Refusals["create demo"] = "network with name demo already exists";
        Start();
        Engine.Networks.Add(Mesh.Engine(EngineDemo, "demo"));
        View = Mesh.Empty.With(Mesh.Network(Mesh.Net(8), "demo", "10.60.0.0/24"));
        Engine.Refusals.Clear();
        Do(() => Engine.Emit(EngineEventKind.NetworkCreated, EngineDemo, "meshnet"));

        Assert.Contains($"remove {EngineDemo[0]}", Engine.Calls);
        Assert.Equal("demo", Assert.Single(Engine.Created).Name);
        Assert.Equal(
            "network demo, which was created on this host, was removed from Docker again: "
            + "network with name demo already exists in the mesh (created on node2)",
            Assert.Single(Notices));
    }

    [Fact]
    public void A_loser_in_use_stays_and_the_status_says_so()
    {
        Answers[typeof(NameNetwork)] = _ => new Refused("network with name demo already exists in the mesh (created on node2)", RefusalCode.StepFailed);
        Engine.Refusals["create demo"] = "network with name demo already exists";
        Engine.Refusals[$"remove {EngineDemo[0]}"] = "network demo has active endpoints";
        Engine.Networks.Add(Mesh.Engine(EngineDemo, "demo"));
        View = Mesh.Empty.With(Mesh.Network(Mesh.Net(8), "demo", "10.60.0.0/24"));
        Start();

        Assert.Contains(
            Status.Networks,
            line => line.EngineNetworkId == EngineDemo
                && line.Error.EndsWith("It cannot be removed, because it is in use: network demo has active endpoints", StringComparison.Ordinal));
        Assert.NotEmpty(Engine.Networks);
    }

    [Fact]
    public void A_closed_network_is_removed_at_once()
    {
        Engine.Networks.Add(Mesh.Engine(EngineDemo, "demo", Demo));
        MeshView open = Mesh.Empty.With(Mesh.Network(Demo, "demo")).Bound(EngineDemo, Demo);
        View = open;
        Start();
        Assert.NotEmpty(Engine.Networks);
        View = open.With(Mesh.Network(Demo, "demo") with { Closing = true });
        Assert.Empty(Engine.Networks);
    }

    [Fact]
    public void One_creation_that_hangs_holds_up_no_other()
    {
        Start();
        Engine.Hold("create demo");
        View = Mesh.Empty.With(Mesh.Network(Demo, "demo")).With(Mesh.Network(Mesh.Net(8), "web", "10.51.0.0/24"));
        Assert.Equal("web", Assert.Single(Engine.Created).Name);
        Do(() => Engine.Release("create demo"));
        Assert.Equal(["web", "demo"], Engine.Created.Select(spec => spec.Name));
    }

    [Fact]
    public void A_creation_that_fails_is_tried_again_and_leads_to_a_comparison()
    {
        Start();
        Asked.Clear();
        Engine.Refusals["create demo"] = "server misbehaving";
        View = Mesh.Empty.With(Mesh.Network(Demo, "demo"));
        Assert.Equal(
            "network demo cannot be created in Docker on this host: server misbehaving", Assert.Single(Status.Networks).Error);
        Engine.Refusals.Clear();
        Advance(TimeSpan.FromSeconds(1.1));
        Assert.Single(Engine.Created);
        Assert.NotEmpty(Questions<ReconcileEngine>());
    }

    [Fact]
    public void After_a_refused_removal_the_network_comes_back_under_a_new_engine_id()
    {
        Engine.Networks.Add(Mesh.Engine(EngineDemo, "demo", Demo));
        MeshView open = Mesh.Empty.With(Mesh.Network(Demo, "demo"));
        View = open.Bound(EngineDemo, Demo);
        Start();
        // dockerd hides what it could not delete and tells nobody; the mesh drops the binding.
        Engine.Networks.Clear();
        View = open with { Revision = 9, Withheld = [Demo] };
        Assert.Empty(Engine.Created);
        View = open with { Revision = 10 };
        Assert.Single(Engine.Created);
    }

    [Fact]
    public void A_mirror_whose_binding_is_lost_is_bound_again()
    {
        Engine.Networks.Add(Mesh.Engine(EngineDemo, "demo"));
        View = Mesh.Empty.With(Mesh.Network(Demo, "demo"));
        Start();
        Assert.Equal(new AdoptNetwork(EngineDemo, Demo), Assert.Single(Questions<AdoptNetwork>()) with { Named = null });
        Assert.Empty(Engine.Created);
    }

    [Fact]
    public void The_mesh_expects_a_mirror_before_the_engine_is_told_to_make_it()
    {
        Answers[typeof(ExpectMirror)] = _ => null;
        Start();
        View = Mesh.Empty.With(Mesh.Network(Demo, "demo"));
        Assert.Equal(new ExpectMirror(Demo) { MayRace = true }, Assert.Single(Questions<ExpectMirror>()));
        Assert.Empty(Engine.Created);
    }

    [Fact]
    public void The_mesh_is_told_what_docker_tells_no_driver()
    {
        Engine.Networks.Add(Mesh.Engine(EngineDemo, "demo") with { Attachable = true, Gateways = [""], Labels = Mesh.Labels(("team", "blue")) });
        View = Mesh.Empty;
        Start();
        NameNetwork told = Questions<NameNetwork>()[0];
        Assert.Equal((EngineDemo, "demo", NetworkTraits.FromDocker | NetworkTraits.Attachable | NetworkTraits.GatewayLeftOut),
            (told.EngineNetworkId, told.Name, told.Traits));
        Assert.Equal("blue", told.Labels["team"]);
    }

    [Fact]
    public void The_status_names_each_network_and_its_engine_id()
    {
        Engine.Networks.Add(Mesh.Engine(EngineDemo, "demo", Demo));
        View = Mesh.Empty.With(Mesh.Network(Demo, "demo")).Bound(EngineDemo, Demo);
        Start();
        Assert.Equal(("demo", EngineDemo, ""), Assert.Single(Status.Networks) is var line ? (line.Name, line.EngineNetworkId, line.Error) : default);
    }

    private sealed class NoRoutes : IHostRoutes
    {
        public Task<HostSubnetsRecord> ListAsync() => Task.FromResult(new HostSubnetsRecord([]));

        public Task WatchAsync(Action changed, CancellationToken cancellation) => new TaskCompletionSource().Task;
    }
}
