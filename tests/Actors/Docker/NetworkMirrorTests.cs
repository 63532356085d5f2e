using MeshNet.Actors.Docker.Mirror;
using MeshNet.Protocol;

namespace MeshNet.Actors.Tests.Docker;

public sealed class NetworkMirrorTests : NetworkMirrorTest
{
    [Fact]
    public void Nothing_is_done_before_the_mesh_is_known()
    {
        _mirror.Observe([Mesh.Engine(EngineDemo, "demo")]);
        Assert.Empty(_mirror.Begin(Now));
    }

    [Fact]
    public void An_open_network_of_the_mesh_is_made_in_the_engine_just_as_its_maker_typed_it()
    {
        NetworkView network = Mesh.Network(Demo, "demo", @internal: true);
        NetworkRecord record = network.Record with
        {
            Options = Mesh.Labels(("mtu", "1400")),
            Labels = Mesh.Labels(("team", "blue")),
            Traits = NetworkTraits.Attachable | NetworkTraits.GatewayLeftOut,
        };
        _mirror.Observe(Mesh.Empty.With(network with { Record = record }));

        MirrorStep.Create step = Assert.IsType<MirrorStep.Create>(Assert.Single(_mirror.Begin(Now)));

        Assert.Equal("demo", step.Spec.Name);
        Assert.Equal("10.50.0.0/24", step.Spec.Subnet);
        Assert.Equal("", step.Spec.Gateway);
        Assert.True(step.Spec.Internal);
        Assert.True(step.Spec.Attachable);
        Assert.Equal(record.Options, step.Spec.Options);
        Assert.Equal(record.Labels, step.Spec.Labels);
    }

    [Fact]
    public void A_gateway_that_the_maker_gave_and_that_of_an_automatic_subnet_are_given_too()
    {
        _mirror.Observe(Mesh.Empty.With(Mesh.Network(Demo, "demo")));
        MirrorStep.Create step = Assert.IsType<MirrorStep.Create>(Assert.Single(_mirror.Begin(Now)));
        Assert.Equal(("10.50.0.1", false), (step.Spec.Gateway, step.Spec.Attachable));
    }

    [Fact]
    public void Each_subnet_is_made_with_what_was_typed_for_it()
    {
        NetworkView network = Mesh.Network(Demo, "demo");
        NetworkRecord record = network.Record with
        {
            Further = [new(new Block(0x0A3C0000, 24), 0x0A3C0001, new Block(0x0A3C0080, 25))],
            Auxiliary = Mesh.Labels(("router", "10.50.0.9"), ("printer", "10.60.0.9")),
        };
        _mirror.Observe(Mesh.Empty.With(network with { Record = record }));

        EngineNetworkSpec spec = Assert.IsType<MirrorStep.Create>(Assert.Single(_mirror.Begin(Now))).Spec;
        EnginePool further = Assert.Single(spec.Further);
        Assert.Equal(("10.60.0.0/24", "10.60.0.1", "10.60.0.128/25"), (further.Subnet, further.Gateway, further.Range));
        Assert.Equal(("router", "printer"), (Assert.Single(spec.Auxiliary).Key, Assert.Single(further.Auxiliary).Key));
    }

    [Fact]
    public void An_engines_network_with_the_subnets_in_another_order_is_the_same()
    {
        NetworkView network = Mesh.Network(Demo, "demo");
        NetworkRecord record = network.Record with { Further = [new(new Block(0x0A3C0000, 24), 0x0A3C0001)] };
        _mirror.Observe([Mesh.Engine(EngineDemo, "demo") with { Subnets = ["10.60.0.0/24", "10.50.0.0/24"] }]);
        _mirror.Observe(Mesh.Empty.With(network with { Record = record }));
        Assert.Equal(Demo, Assert.IsType<MirrorStep.Rebind>(Assert.Single(_mirror.Begin(Now))).Network);
    }

    [Fact]
    public void A_step_in_progress_is_not_begun_again()
    {
        _mirror.Observe(Mesh.Empty.With(Mesh.Network(Demo, "demo")));
        Assert.Single(_mirror.Begin(Now));
        Assert.Empty(_mirror.Begin(Now));
    }

    [Fact]
    public void A_bound_network_needs_nothing()
    {
        _mirror.Observe([Mesh.Engine(EngineDemo, "demo")]);
        _mirror.Observe(Mesh.Empty.With(Mesh.Network(Demo, "demo")).Bound(EngineDemo, Demo));
        Assert.Empty(_mirror.Begin(Now));
    }

    [Fact]
    public void A_network_that_was_just_made_is_not_made_twice_while_its_binding_is_on_the_way()
    {
        _mirror.Observe(Mesh.Empty.With(Mesh.Network(Demo, "demo")));
        MirrorStep.Create step = Assert.IsType<MirrorStep.Create>(Assert.Single(_mirror.Begin(Now)));
        _mirror.Created(step, EngineDemo);
        Assert.DoesNotContain(_mirror.Begin(Now), next => next is MirrorStep.Create);
    }

    [Fact]
    public void A_closed_network_is_removed_from_the_engine()
    {
        _mirror.Observe([Mesh.Engine(EngineDemo, "demo", Demo)]);
        _mirror.Observe(Mesh.Empty.With(Mesh.Network(Demo, "demo") with { Closing = true }).Bound(EngineDemo, Demo));

        MirrorStep.Remove step = Assert.IsType<MirrorStep.Remove>(Assert.Single(_mirror.Begin(Now)));
        Assert.Equal(EngineDemo, step.Engine.Id);

        _mirror.Succeeded(step);
        Assert.Empty(_mirror.Begin(Now));
    }

    [Fact]
    public void A_network_that_ended_before_this_host_was_heard_of_is_removed_from_the_engine_and_its_name_is_free()
    {
        _mirror.Observe([Mesh.Engine(EngineDemo, "demo", Demo)]);
        MeshView atStart = Mesh.Empty.Bound(EngineDemo, Demo) with { IsSynced = false };
        _mirror.Observe(atStart);
        Assert.Empty(_mirror.Begin(Now));

        Assert.True(_mirror.HasRelevantChange(atStart with { IsSynced = true }));
        _mirror.Observe(atStart with { IsSynced = true });
        MirrorStep.Remove step = Assert.IsType<MirrorStep.Remove>(Assert.Single(_mirror.Begin(Now)));
        Assert.Equal(EngineDemo, step.Engine.Id);
    }

    [Fact]
    public void A_closed_network_that_the_engine_still_uses_is_tried_again_and_said()
    {
        _mirror.Observe([Mesh.Engine(EngineDemo, "demo", Demo)]);
        _mirror.Observe(Mesh.Empty.With(Mesh.Network(Demo, "demo") with { Closing = true }).Bound(EngineDemo, Demo));
        _mirror.Failed(Assert.Single(_mirror.Begin(Now)), "network demo has active endpoints", Now);

        Assert.Equal(
            "network demo was deleted but still exists in Docker on this host: network demo has active endpoints",
            Assert.Single(_mirror.Status()).Error);
        Assert.Empty(_mirror.Begin(Now));
        Assert.IsType<MirrorStep.Remove>(Assert.Single(_mirror.Begin(Now + TimeSpan.FromSeconds(1))));
    }

    [Fact]
    public void A_mirror_whose_binding_was_lost_with_the_store_is_bound_again()
    {
        _mirror.Observe([Mesh.Engine(EngineDemo, "demo")]);
        _mirror.Observe(Mesh.Empty.With(Mesh.Network(Demo, "demo")));
        MirrorStep.Rebind step = Assert.IsType<MirrorStep.Rebind>(Assert.Single(_mirror.Begin(Now)));
        Assert.Equal((EngineDemo, Demo), (step.Engine.Id, step.Network));
    }

    [Theory]
    [InlineData("other", "10.50.0.0/24", false, "")]
    [InlineData("demo", "10.51.0.0/24", false, "")]
    [InlineData("demo", "10.50.0.0/24", true, "")]
    [InlineData("demo", "10.50.0.0/24", false, "1400")]
    public void A_network_that_differs_in_anything_is_not_taken_for_a_mirror(string name, string subnet, bool isInternal, string mtu)
    {
        _mirror.Observe([Mesh.Engine(EngineDemo, name) with
        {
            Subnets = [subnet], Internal = isInternal, Options = mtu.Length > 0 ? Mesh.Labels(("mtu", mtu)) : Mesh.NoText,
        }]);
        _mirror.Observe(Mesh.Empty.With(Mesh.Network(Demo, "demo")));
        Assert.DoesNotContain(_mirror.Begin(Now), step => step is MirrorStep.Rebind);
    }

    [Fact]
    public void Another_drivers_network_with_our_ipam_is_told_to_the_mesh_until_it_is_bound()
    {
        EngineNetwork lan = Mesh.Engine(EngineDemo, "lan", driver: "macvlan") with { IpamDriver = EngineNames.Driver };
        _mirror.Observe([lan]);
        _mirror.Observe(Mesh.Empty);
        MirrorStep.RegisterIpamOnly step = Assert.IsType<MirrorStep.RegisterIpamOnly>(Assert.Single(_mirror.Begin(Now)));
        Assert.Equal(EngineDemo, step.Engine.Id);
        Assert.Equal(new(0x0A320000, 24), Assert.Single(_mirror.Subnets().IpamOnlyNetworks));

        _mirror.Failed(step, "it has no subnet", Now);
        Assert.Equal("network lan on this host gets no addresses from meshnet: it has no subnet", Assert.Single(_mirror.Status()).Error);
        _mirror.Observe(Mesh.Empty.Bound(EngineDemo, Demo));
        Assert.Empty(_mirror.Begin(Now));
        Assert.Empty(_mirror.Status());
    }

    [Fact]
    public void A_network_that_cannot_be_made_holds_up_no_other_and_is_retried_later_each_time()
    {
        NetworkId other = Mesh.Net(9);
        _mirror.Observe([Mesh.Engine(Mesh.EngineId('f'), "demo", driver: "bridge")]);
        _mirror.Observe(Mesh.Empty.With(Mesh.Network(Demo, "demo")).With(Mesh.Network(other, "web", "10.51.0.0/24")));

        MirrorStep.Create[] steps = _mirror.Begin(Now).Cast<MirrorStep.Create>().ToArray();
        Assert.Equal([Demo, other], steps.Select(step => step.Network));
        _mirror.Failed(steps[0], "network with name demo already exists", Now);
        _mirror.Created(steps[1], EngineDemo);

        Assert.Equal(Now + TimeSpan.FromSeconds(1), _mirror.NextAttempt);
        _mirror.Failed(_mirror.Begin(Now + TimeSpan.FromSeconds(1)).OfType<MirrorStep.Create>().Single(), "again", Now);
        Assert.Equal(Now + TimeSpan.FromSeconds(2), _mirror.NextAttempt);
        Assert.Contains("a network with driver bridge has that name", _mirror.Status().Single(line => line.Name == "demo").Error, StringComparison.Ordinal);
        Assert.Contains(_mirror.Status(), line => line is { Name: "web", Error: "" } && line.EngineNetworkId == EngineDemo);
    }

    [Fact]
    public void When_what_stood_in_the_way_is_gone_the_network_is_made_at_once()
    {
        string foreign = Mesh.EngineId('f');
        _mirror.Observe([Mesh.Engine(foreign, "demo", driver: "bridge")]);
        _mirror.Observe(Mesh.Empty.With(Mesh.Network(Demo, "demo")));
        _mirror.Failed(Assert.Single(_mirror.Begin(Now)), "network with name demo already exists", Now);

        _mirror.Vanished(foreign);

        Assert.IsType<MirrorStep.Create>(Assert.Single(_mirror.Begin(Now)));
    }

    [Fact]
    public void No_more_steps_run_at_once_than_allowed()
    {
        MeshView view = Enumerable.Range(1, 5).Aggregate(Mesh.Empty, (so, number) =>
            so.With(Mesh.Network(Mesh.Net(number), $"net{number}", $"10.{number}.0.0/24")));
        _mirror.Observe(view);

        ImmutableArray<MirrorStep> first = _mirror.Begin(Now);
        Assert.Equal(2, first.Length);
        _mirror.Created((MirrorStep.Create)first[0], Mesh.EngineId('1'));
        Assert.Single(_mirror.Begin(Now));
    }

    [Fact]
    public void After_the_engine_was_away_everything_is_tried_anew()
    {
        _mirror.Observe(Mesh.Empty.With(Mesh.Network(Demo, "demo")));
        _mirror.Begin(Now);
        _mirror.Interrupt();
        _mirror.Observe([]);
        Assert.IsType<MirrorStep.Create>(Assert.Single(_mirror.Begin(Now)));
    }

    [Fact]
    public void A_failure_that_comes_after_the_engine_was_away_is_not_that_of_the_step_begun_since()
    {
        _mirror.Observe(Mesh.Empty.With(Mesh.Network(Demo, "demo")));
        MirrorStep former = Assert.Single(_mirror.Begin(Now));
        _mirror.Interrupt();
        _mirror.Observe([]);
        Assert.Single(_mirror.Begin(Now));

        _mirror.Failed(former, "the connection broke", Now);

        Assert.Empty(_mirror.Begin(Now + TimeSpan.FromMinutes(1)));
        Assert.Equal("", Assert.Single(_mirror.Status()).Error);
    }

    [Fact]
    public void Networks_of_other_drivers_are_left_alone()
    {
        _mirror.Observe(Mesh.Empty);
        _mirror.Observe([Mesh.Engine(EngineDemo, "bridge", driver: "bridge")]);
        Assert.Empty(_mirror.Begin(Now));
        Assert.Empty(_mirror.Status());
    }

    [Fact]
    public void The_delay_doubles_up_to_its_limit() =>
        Assert.Equal(
            [1, 2, 4, 8, 8, 8],
            Enumerable.Range(1, 6).Select(failures => new BackOff(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(8)).After(failures).TotalSeconds));
}
