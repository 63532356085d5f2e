using MeshNet.Actors.Docker;
using MeshNet.Actors.Health;
using MeshNet.Actors.Plugin;
using MeshNet.Actors.Tests.Docker;

namespace MeshNet.Actors.Tests.Plugin;

public sealed class PluginActorTests : PluginTestKit
{
    [Fact]
    public void Calls_wait_until_it_is_known_whether_this_host_is_in_a_mesh()
    {
        Make();
        Ask(new ReleasePool("pool"));
        ExpectNoMsg(TimeSpan.FromSeconds(5));
        Enter();
        ExpectMsg(Acknowledged.Instance);
        Assert.Equal([new ReleasePool("pool")], Asked);
    }

    [Fact]
    public void After_a_failure_it_is_still_in_the_mesh()
    {
        View = Mesh.Empty.With(Mesh.Network(Demo, "demo")).Bound(EngineDemo, Demo);
        MakeInside();
        Fail();

        Ask(new ReleasePool("pool"));

        ExpectMsg(Acknowledged.Instance);
        Assert.Contains(new ReleasePool("pool"), Asked);
    }

    [Fact]
    public void After_a_second_failure_calls_wait_for_a_moment()
    {
        MakeInside();
        Fail();
        Fail();
        Ask(new ReleasePool("pool"));
        Assert.False(HasMessages);

        Advance(TimeSpan.FromMilliseconds(100));
        ExpectMsg(Acknowledged.Instance);
    }

    [Fact]
    public void What_it_is_told_after_a_failure_counts()
    {
        View = Mesh.Empty.With(Mesh.Network(Demo, "demo")).Bound(EngineDemo, Demo);
        MakeInside();
        Fail();
        Do(() => _plugin.Tell(MeshAbsent.Instance));
        Ask(Join);

        Assert.Equal(PluginActor.NotInMesh, ExpectMsg<Refused>().Reason);
    }

    [Fact]
    public void A_call_during_a_rejoin_waits_for_the_mesh()
    {
        MakeInside();
        Do(() => _plugin.Tell(new MeshRestarting()));
        Ask(new ReleasePool("pool"));
        Assert.False(HasMessages);

        Do(() => _plugin.Tell(MeshAbsent.Instance));
        ExpectMsg(Acknowledged.Instance);
    }

    [Fact]
    public void Refused_removals_leave_one_notice_for_each_network()
    {
        ProblemBoard board = ProblemBoard.Of(Sys);
        Problem other = DockerProblems.RemovalRefused.Raise("back", "db uses it");
        Problem latest = DockerProblems.RemovalRefused.Raise("front", "web uses it");
        board.Announce(DockerProblems.RemovalRefused.Raise("front", "web and api use it"));
        board.Announce(other);
        board.Announce(latest);
        Assert.Equal([other.Message, latest.Message], board.Notices.Select(notice => notice.Message));
    }

    [Fact]
    public void Only_so_many_calls_wait()
    {
        Make(new() { WaitingMax = 1 });
        Ask(new ReleasePool("one"));
        Ask(new ReleasePool("two"));
        Assert.Contains("try again", ExpectMsg<Refused>().Reason, StringComparison.Ordinal);
        Enter();
        ExpectMsg(Acknowledged.Instance);
    }

    [Fact]
    public void Outside_of_a_mesh_whatever_asks_for_something_is_refused_with_what_to_do()
    {
        Make();
        _plugin.Tell(MeshAbsent.Instance);
        object[] asking =
        [
            new RequestPool("", "", Mesh.NoText, false),
            new RequestAddress("pool", null, false),
            new BindNetwork(EngineDemo, new Block(0x0A320000, 24), 0x0A320001, false, Mesh.NoText),
            new BindAddress(EngineDemo, Endpoint, 0x0A320002, null),
            Join,
        ];
        foreach (object call in asking)
        {
            Ask(call);
            Assert.Equal("this host is not in a mesh: run 'meshnet init' or 'meshnet join'", ExpectMsg<Refused>().Reason);
        }
        Assert.Empty(Asked);
    }

    [Fact]
    public void Outside_of_a_mesh_whatever_gives_something_back_succeeds()
    {
        Make();
        _plugin.Tell(MeshAbsent.Instance);
        object[] giving =
        [
            new ReleasePool("pool"), new ReleaseAddress("pool", 1), new UnbindNetwork(EngineDemo), new LeaveSandbox(EngineDemo, Endpoint),
            new DeleteEndpoint(Endpoint),
        ];
        foreach (object call in giving)
        {
            Ask(call);
            ExpectMsg(Acknowledged.Instance);
        }
        Assert.Empty(Asked);
    }

    [Fact]
    public void A_host_may_enter_and_leave_a_mesh()
    {
        Make();
        Enter();
        Ask(new RequestAddress("pool", null, false));
        ExpectMsg(Acknowledged.Instance);
        _plugin.Tell(MeshAbsent.Instance);
        Ask(new RequestAddress("pool", null, false));
        ExpectMsg<Refused>();
        Enter();
        Ask(new RequestAddress("pool", null, false));
        ExpectMsg(Acknowledged.Instance);
    }

    [Fact]
    public void A_removal_that_is_refused_is_also_said_where_docker_does_not_hide_it()
    {
        Start();
        MakeInside();
        Answers[typeof(UnbindNetwork)] = _ => new Refused("network demo has active endpoints: web on node2", RefusalCode.StepFailed);
        Ask(new UnbindNetwork(EngineDemo));
        Assert.Equal("network demo has active endpoints: web on node2", ExpectMsg<Refused>().Reason);
        Assert.EndsWith(": network demo has active endpoints: web on node2", Assert.Single(Notices), StringComparison.Ordinal);

        Answers.Clear();
        Ask(new UnbindNetwork(EngineDemo));
        ExpectMsg(Acknowledged.Instance);
    }

    [Fact]
    public void A_prune_is_recognised_after_a_listing_has_dropped_the_binding()
    {
        View = Mesh.Empty.With(Mesh.Network(Demo, "demo"));
        MakeInside();
        Engine.IsPruning = true;

        Ask(new UnbindNetwork(EngineDemo));

        ExpectMsg(Acknowledged.Instance);
        Assert.True(Assert.Single(Asked.OfType<UnbindNetwork>()).IsPrune);
    }

    [Fact]
    public void Leaving_is_answered_at_once_and_removes_only_the_link()
    {
        View = Mesh.Empty.With(Mesh.Network(Demo, "demo")).Bound(EngineDemo, Demo);
        MakeInside(new() { OwnGateway = true });
        Ask(new LeaveSandbox(EngineDemo, Endpoint));
        ExpectMsg(Acknowledged.Instance);
        RunUntilIdle();
        Assert.Equal([new RemoveLink(Demo, Endpoint)], Asked);
    }

    [Fact]
    public void Deleting_an_endpoint_ends_its_egress_and_waits_only_for_the_mesh()
    {
        MakeInside(new() { OwnGateway = true });
        Answers[typeof(DisconnectGatewayBridge)] = _ => null;
        Ask(new DeleteEndpoint(Endpoint));
        ExpectMsg(Acknowledged.Instance);
        RunUntilIdle();
        Assert.Equivalent(new object[] { new DeleteEndpoint(Endpoint), new DisconnectGatewayBridge(Endpoint) }, Asked, strict: true);
    }

    [Fact]
    public void Leaving_a_network_that_is_bound_no_more_still_ends_the_endpoint()
    {
        MakeInside();
        Ask(new LeaveSandbox(EngineDemo, Endpoint));
        ExpectMsg(Acknowledged.Instance);
        Ask(new DeleteEndpoint(Endpoint));
        ExpectMsg(Acknowledged.Instance);
        RunUntilIdle();
        Assert.Equivalent(new object[] { new DeleteEndpoint(Endpoint) }, Asked, strict: true);
    }

    [Fact]
    public void A_new_endpoint_is_answered_while_its_veth_is_being_made()
    {
        EndpointBound bound = new(Demo, Endpoint, 0x0A320002, MacAddress.Zero);
        MakeInside();
        Answers[typeof(BindAddress)] = _ => bound;
        Answers[typeof(PrepareLink)] = _ => null;
        Ask(new BindAddress(EngineDemo, Endpoint, 0x0A320002, null));
        ExpectMsg(bound);
        RunUntilIdle();
        Assert.Equal([new PrepareLink(Demo, new(Endpoint, 0x0A320002, MacAddress.Zero))], Questions<PrepareLink>());
    }

    [Fact]
    public void A_refused_endpoint_gets_no_veth()
    {
        MakeInside();
        Answers[typeof(BindAddress)] = _ => new Refused("the reservation has expired", RefusalCode.StepFailed);
        Ask(new BindAddress(EngineDemo, Endpoint, 0x0A320002, null));
        Assert.Equal("the reservation has expired", ExpectMsg<Refused>().Reason);
        RunUntilIdle();
        Assert.Empty(Questions<PrepareLink>());
    }

    [Fact]
    public void A_start_that_hangs_does_not_make_each_of_dockers_calls_wait()
    {
        Make();
        Ask(new ReleasePool("pool"));
        Advance(TimeSpan.FromSeconds(10));
        Assert.StartsWith("MeshNet's daemon has not finished starting", ExpectMsg<Refused>().Reason, StringComparison.Ordinal);
        Ask(new ReleasePool("pool"));
        ExpectMsg<Refused>(TimeSpan.Zero);

        Enter();
        Ask(new ReleasePool("pool"));
        ExpectMsg(Acknowledged.Instance);
    }
}
