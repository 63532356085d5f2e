using MeshNet.Actors.Docker;
using MeshNet.Actors.GatewayBridge;
using MeshNet.Actors.Plugin;
using MeshNet.Actors.Tests.Docker;
using MeshNet.Protocol.Containers;

namespace MeshNet.Actors.Tests.Plugin;

public sealed class PluginJoinTests : PluginTestKit
{
    [Fact]
    public void A_routed_network_is_the_way_out_by_IPv6()
    {
        IPAddress gateway = IPAddress.Parse("fd00::1");
        MakeInside();
        Attach(containerId: Web);
        Answers[typeof(PrepareLink)] = _ => new LinkReady(Endpoint, "mn1") { Ipv6Gateway = gateway };
        Ask(Join);
        Assert.Equal(gateway, ExpectMsg<SandboxJoined>().Ipv6Gateway);
    }

    [Fact]
    public void A_join_finds_the_name_replicates_the_endpoint_makes_the_veth_and_answers()
    {
        MakeInside();
        Attach(containerId: Web);
        Ask(Join);
        Assert.Equal(new SandboxJoined("mn1", false), ExpectMsg<SandboxJoined>());
        Assert.Equal(
            [
                new JoinEndpoint(Endpoint, "web", Web),
                new PrepareLink(Demo, new(Endpoint, 0x0A320002, MacAddress.Zero)),
                AwaitEngineGateway.Instance,
            ],
            Asked);
        Assert.DoesNotContain(Engine.Calls, call => call.StartsWith("inspect", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_hosts_file_is_corrected_whether_or_not_Docker_names_the_container(bool isNamed)
    {
        MakeInside();
        Attach(containerId: isNamed ? Web : "");
        Engine.StartingId = isNamed ? "" : Web;
        Ask(Join);
        ExpectMsg<SandboxJoined>();
        Assert.Equal((Web, "10.50.0.2"), Engine.CorrectedHosts);
    }

    /// <summary>Docker would find it half made, and fail the start. If it takes for ever, Docker may as well try.</summary>
    [Fact]
    public void A_join_waits_while_docker_gwbridge_is_being_made_but_not_for_ever()
    {
        MakeInside();
        Attach(containerId: Web);
        Answers[typeof(AwaitEngineGateway)] = _ => null;
        Ask(Join);
        ExpectNoMsg();
        Advance(new PluginOptions().Timeout);
        ExpectMsg<SandboxJoined>();
    }

    [Fact]
    public void A_container_that_the_network_lists_without_its_id_is_looked_up_by_name()
    {
        MakeInside();
        Attach(containerId: "");
        Engine.Containers.Add(Mesh.Container('c', "web", running: false, mode: "demo"));
        Ask(Join);
        ExpectMsg<SandboxJoined>();
        Assert.Equal(new JoinEndpoint(Endpoint, "web", Web), Questions<JoinEndpoint>().Single());
    }

    [Fact]
    public void A_name_that_compose_generated_is_known_as_such_before_the_join()
    {
        MakeInside();
        Engine.Networks.Add(Mesh.Engine(EngineDemo, "demo") with { Attachments = [new(EngineEndpoint, Web, "shop-web-1", "10.50.0.2")] });
        Engine.Containers.Add(Mesh.Container('c', "shop-web-1", labels: [("com.docker.compose.project", "shop"), ("com.docker.compose.service", "web")]));
        Ask(Join);
        ExpectMsg<SandboxJoined>();
        Assert.Equal(new JoinEndpoint(Endpoint, "shop-web-1", Web) { IsNameGenerated = true }, Questions<JoinEndpoint>().Single());
    }

    [Fact]
    public void A_name_that_does_not_come_in_time_does_not_hold_the_join_up()
    {
        MakeInside();
        Attach(containerId: Web);
        Engine.Hold("network a");
        Ask(Join);
        ExpectNoMsg(TimeSpan.FromMilliseconds(499));
        ExpectMsg<SandboxJoined>(TimeSpan.FromMilliseconds(2));
        Assert.Equal(new JoinEndpoint(Endpoint, "", ""), Questions<JoinEndpoint>().Single());
        Do(() => Engine.Release("network a"));
    }

    [Fact]
    public void An_engine_that_refuses_the_look_up_does_not_hold_the_join_up()
    {
        MakeInside();
        Engine.Refusals["network a"] = "server misbehaving";
        Ask(Join);
        ExpectMsg<SandboxJoined>();
        Assert.Equal(new JoinEndpoint(Endpoint, "", ""), Questions<JoinEndpoint>().Single());
    }

    [Fact]
    public void A_taken_name_is_refused_in_the_meshs_words_and_nothing_is_made()
    {
        MakeInside();
        Attach(containerId: Web);
        Answers[typeof(JoinEndpoint)] = _ => new Refused("endpoint with name web already exists in network demo", RefusalCode.StepFailed);
        Ask(Join);
        Assert.Equal("endpoint with name web already exists in network demo", ExpectMsg<Refused>().Reason);
        Assert.Empty(Questions<PrepareLink>());
    }

    [Fact]
    public void A_name_that_a_dead_endpoint_of_this_host_holds_is_freed_first()
    {
        // The plugin was away when the container stopped: the engine has forgotten the endpoint, and the mesh was never told.
        EndpointId dead = new(99);
        View = Mesh.Empty.With(Mesh.Network(Demo, "demo")).Bound(EngineDemo, Demo).WithEndpoint(Demo, dead, Web, "web");
        MakeInside();
        Attach(containerId: Web);
        Answers[typeof(JoinEndpoint)] = _ => Questions<DeleteEndpoint>().Length == 0
            ? new Refused("endpoint with name web already exists in network demo", RefusalCode.StepFailed)
            : new EndpointBound(Demo, Endpoint, 0x0A320002, MacAddress.Zero);
        Ask(Join);
        ExpectMsg<SandboxJoined>();
        Assert.Contains(new DeleteEndpoint(dead), Asked);
        Assert.Contains(new RemoveLink(Demo, dead), Asked);
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void A_name_that_a_living_endpoint_holds_is_left_to_it(bool far, bool labelled)
    {
        EndpointId living = labelled ? LabelEndpoint.Of(Web, "Demo") : new EndpointId(99);
        Engine.Containers.Add(Mesh.Container('c', "web", labels: ("meshnet.network", "Demo")));
        View = Mesh.Empty.With(Mesh.Network(Demo, "demo")).Bound(EngineDemo, Demo)
            .WithEndpoint(Demo, living, Web, "web", far ? Mesh.Other : Mesh.Self);
        MakeInside();
        Attach(containerId: Web);
        Answers[typeof(JoinEndpoint)] = _ => new Refused("endpoint with name web already exists in network demo", RefusalCode.StepFailed);
        Ask(Join);
        ExpectMsg<Refused>();
        Assert.Empty(Questions<DeleteEndpoint>());
    }

    [Fact]
    public void A_name_that_an_endpoint_holds_which_the_engine_lists_is_left_to_it()
    {
        EndpointId listed = EndpointId.Parse(Mesh.EngineId('d'));
        View = Mesh.Empty.With(Mesh.Network(Demo, "demo")).Bound(EngineDemo, Demo).WithEndpoint(Demo, listed, Web, "web");
        MakeInside();
        Engine.Networks.Add(Mesh.Engine(EngineDemo, "demo") with
        {
            Attachments = [new(EngineEndpoint, Web, "web", "10.50.0.2"), new(Mesh.EngineId('d'), Web, "web", "10.50.0.3")],
        });
        Answers[typeof(JoinEndpoint)] = _ => new Refused("endpoint with name web already exists in network demo", RefusalCode.StepFailed);
        Ask(Join);
        ExpectMsg<Refused>();
        Assert.Empty(Questions<DeleteEndpoint>());
    }

    [Fact]
    public void A_veth_that_cannot_be_made_is_refused_in_the_drivers_words()
    {
        MakeInside();
        Answers[typeof(PrepareLink)] = _ => new Refused("the endpoint's interface could not be created on this host: no buffer space", RefusalCode.StepFailed);
        Ask(Join);
        Assert.Contains("no buffer space", ExpectMsg<Refused>().Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void An_actor_that_never_answers_ends_the_join_with_its_name()
    {
        MakeInside();
        Answers[typeof(PrepareLink)] = _ => null;
        Ask(Join);
        Advance(TimeSpan.FromSeconds(10));
        Assert.Equal("no answer from driver within 9 s: see 'meshnet status' and the daemon's log", ExpectMsg<Refused>().Reason);
    }

    [Fact]
    public void In_a_boot_the_joins_that_queue_behind_others_wait_longer()
    {
        MakeInside();
        Answers[typeof(PrepareLink)] = _ => null;
        for (int join = 0; join < 100; join++)
        {
            Ask(Join);
        }

        Advance(TimeSpan.FromMinutes(1));

        string[] reasons = [.. Enumerable.Range(0, 100).Select(_ => ExpectMsg<Refused>().Reason)];
        Assert.Equal(10, reasons.Count(reason => reason.Contains("within 9 s", StringComparison.Ordinal)));
        Assert.Equal(50, reasons.Count(reason => reason.Contains("within 54 s", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData(0, "within 36 s")]
    [InlineData(60, "within 9 s")]
    public void Just_after_a_start_a_join_waits_behind_the_containers_that_run(int secondsAfterStart, string expected)
    {
        MeshView empty = Mesh.Empty.With(Mesh.Network(Demo, "demo"));
        View = Enumerable.Range(1, 30)
            .Aggregate(empty, (view, number) => view.WithEndpoint(Demo, new((UInt128)number), Web, $"web{number}"));
        MakeInside();
        Advance(TimeSpan.FromSeconds(secondsAfterStart));
        Answers[typeof(PrepareLink)] = _ => null;

        Ask(Join);
        Advance(TimeSpan.FromMinutes(1));

        Assert.Contains(expected, ExpectMsg<Refused>().Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void A_join_that_docker_repeats_meets_the_same_answer()
    {
        MakeInside();
        Attach(containerId: Web);
        Ask(Join);
        Ask(Join);
        ExpectMsg(new SandboxJoined("mn1", false));
        ExpectMsg(new SandboxJoined("mn1", false));
    }

    [Fact]
    public void Only_so_many_joins_are_under_way()
    {
        MakeInside(new() { JoinsMax = 1 });
        Answers[typeof(JoinEndpoint)] = _ => null;
        Ask(Join);
        Ask(Join);
        Assert.Contains("try again", ExpectMsg<Refused>().Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void With_our_own_gateway_docker_adds_none_and_ours_follows_when_the_process_is_there()
    {
        WithOwnGateway(Web);
        Attach(containerId: Web);
        Engine.Processes[Web] = 41;
        Engine.Hold("process c");
        Ask(Join);
        ExpectMsg(new SandboxJoined("mn1", true));
        Assert.Empty(Questions<ConnectGatewayBridge>());
        Do(() => Engine.Release("process c"));
        ConnectGatewayBridge request = Questions<ConnectGatewayBridge>().Single();
        Assert.Equal((Endpoint, Web, 41, 8080), (request.Endpoint, request.ContainerId, request.ProcessId, request.Ports.Single().HostPort));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_container_that_is_identified_only_after_the_join_gets_our_gateway(bool isNamedByDocker)
    {
        FakeSandboxes host = WithOwnGateway(containerId: "");
        Engine.Containers.Add(Mesh.Container('c', "web", mode: "demo"));
        Engine.Processes[Web] = 41;
        Engine.Hold("network a");
        Ask(Join);
        ExpectMsg(new SandboxJoined("mn1", true));
        Assert.Empty(Questions<ConnectGatewayBridge>());
        if (isNamedByDocker)
        {
            View = View.WithEndpoint(Demo, Endpoint, Web, "web");
        }
        else
        {
            host.ContainerId = Web;
            Advance(TimeSpan.FromSeconds(1));
        }

        Do(() => Engine.Release("network a"));
        ConnectGatewayBridge request = Questions<ConnectGatewayBridge>().Single();
        Assert.Equal((Endpoint, Web, 41), (request.Endpoint, request.ContainerId, request.ProcessId));
    }

    [Theory]
    [InlineData(8u, true)]
    [InlineData(9u, false)]
    public void A_container_has_our_egress_interface_unless_the_lease_is_of_its_former_run(uint user, bool hasInterface)
    {
        View = Mesh.Empty.With(Mesh.Network(Mesh.Net(8), "first")).WithEndpoint(Mesh.Net(8), new EndpointId(8), Web, "web");
        MakeInside(new() { OwnGateway = true });
        Attach(Web);
        Answers[typeof(GetGatewayStatus)] = _ =>
            new GatewayStatus(null, [new(new EndpointId(user), Web, 0, new InterfaceLease(41, 1), [])]);
        Ask(Join);
        Assert.Equal(hasInterface, ExpectMsg<SandboxJoined>().HasEgressInterface);
    }

    [Fact]
    public void A_container_that_the_engine_never_names_gets_a_notice_instead_of_our_gateway()
    {
        WithOwnGateway(containerId: "");
        Engine.Refusals["network a"] = "server misbehaving";
        Sys.EventStream.Subscribe(TestActor, typeof(Notice));
        Ask(Join);
        ExpectMsg(new SandboxJoined("mn1", true));
        Advance(TimeSpan.FromMinutes(1));
        Assert.Matches("^the container at 10.50.0.2.* has no egress .*no answer", ExpectMsg<Notice>().Problem.Message);
    }

    [Fact]
    public void A_running_container_that_our_gateway_refuses_gets_a_notice()
    {
        WithOwnGateway(Web);
        Attach(containerId: Web);
        Engine.Processes[Web] = 41;
        Answers[typeof(ConnectGatewayBridge)] = _ => new Refused("port 8080 is taken", RefusalCode.StepFailed);
        Sys.EventStream.Subscribe(TestActor, typeof(Notice));
        Ask(Join);
        ExpectMsg(new SandboxJoined("mn1", true));
        Assert.Contains("has no egress and no published ports: port 8080 is taken", ExpectMsg<Notice>().Problem.Message, StringComparison.Ordinal);
    }

    private FakeSandboxes WithOwnGateway(string containerId)
    {
        FakeSandboxes host = new();
        View = Mesh.Empty.With(Mesh.Network(Demo, "demo"));
        Actors = Actors with { JoinHooks = [Sys.ActorOf(host.Publisher(Engine, Actors.Mesh))] };
        MakeInside(new() { OwnGateway = true });
        NetworkView network = View.WithEndpoint(Demo, Endpoint, containerId, "web").Networks[Demo];
        EndpointView endpoint = network.Endpoints[Endpoint];
        endpoint = endpoint with { Record = endpoint.Record with { Health = EndpointHealth.Joining } };
        View = View.With(network with { Endpoints = network.Endpoints.Put(endpoint) });
        return host;
    }
}
