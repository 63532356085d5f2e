using MeshNet.Actors.Dns;
using MeshNet.Actors.Health;
using MeshNet.Actors.Tests.Docker;
using MeshNet.Protocol.Containers;
using static MeshNet.Actors.Tests.Dns.NameViews;

namespace MeshNet.Actors.Tests.Dns;

/// <summary>What the DNS actor makes of the engine's reports on running containers.</summary>
public sealed class ContainerReportTests : ActorTestKit
{
    private static readonly EndpointSandbox s_request = new(new EndpointId(9), Demo, "/var/run/docker/netns/0123456789ab", EngineResolver: true);
    private static readonly MeshView s_view = View(1, Network(Demo, "demo", "web", 5));
    private static readonly EngineNetwork s_network = Mesh.Engine(Mesh.EngineId('e'), "demo");
    private static readonly EngineContainerDetails s_web =
        Mesh.Details('c', "web", endpoints: new EngineEndpoint(s_network.Id, $"{s_request.Endpoint}", []));

    private static readonly TimeSpan s_check = TimeSpan.FromSeconds(2);

    private readonly FakeNameServers _servers = new();
    private readonly FakeSandboxes _host = new();
    private IActorRef _containers = ActorRefs.Nobody;
    private IActorRef _dns;

    public ContainerReportTests() => _dns = Start();

    private ImmutableArray<Problem> Checked
    {
        get
        {
            Advance(s_check);
            return ProblemBoard.Of(Sys).Reported;
        }
    }

    [Fact]
    public void A_running_container_that_nobody_asked_to_serve_is_a_problem_until_it_is_served()
    {
        Report(s_web);
        Problem problem = Assert.Single(Checked);
        Assert.Equal((DnsProblems.Missing, "web", "docker restart web"), (problem.Type, problem.Subject, problem.Remedy));

        Served();
        Assert.Empty(Checked);
    }

    [Fact]
    public void A_namespace_that_does_not_appear_is_a_problem_only_while_the_container_runs()
    {
        Do(() => _containers.Tell(FakeSandboxes.Joining(s_view, s_request), TestActor));
        Assert.Empty(Checked);
        Report(s_web);
        Assert.StartsWith("container web has no mesh DNS", Assert.Single(Checked).Message, StringComparison.Ordinal);
        Report();
        Assert.Empty(Checked);
    }

    [Fact]
    public void Containers_that_may_have_stopped_with_the_engine_are_no_problem()
    {
        Report(s_web);
        Do(() => Sys.EventStream.Publish(InspectedContainers.None with { IsStale = true }));
        Assert.Empty(Checked);
    }

    [Fact]
    public void The_event_of_a_repair_in_a_sandbox_names_the_container()
    {
        Served().Missing = new(new(), new KernelResult().Edited("restored"));
        ExpectMsg<Acknowledged>();
        Sys.EventStream.Subscribe(TestActor, typeof(MeshEvent));

        Do(_servers.Drift);

        Assert.Contains("restored (container web)", ExpectMsg<MeshEvent>().Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Each_fault_of_a_server_has_its_code_and_names_the_container()
    {
        FakeNameServer server = Served();
        server.Bypass = IPAddress.Parse("192.0.2.1");
        server.VirtualIpError = "no module";
        Do(_servers.Drift);
        Assert.Equal([("dns-bypassed", "web"), ("virtual-ips-failed", "web")], Checked.Select(problem => problem.Key));
        server.Error = "its loopback interface is down";
        Assert.Equal([("dns-missing", "web"), ("virtual-ips-failed", "web")], Checked.Select(problem => problem.Key));
    }

    [Fact]
    public void Queries_wait_for_a_report_only_while_the_engine_is_there()
    {
        FakeNameServer server = Served();
        Assert.True(server.Table.Container.IsPending);
        Do(() => Sys.EventStream.Publish(InspectedContainers.None with { IsStale = true }));
        Assert.False(server.Table.Container.IsPending);
    }

    [Fact]
    public void The_next_daemon_keeps_the_chosen_servers_and_does_not_answer_for_local_names()
    {
        IPAddress chosen = IPAddress.Parse("192.0.2.53");
        Served();
        EngineEndpoint local = new(Mesh.EngineId('b'), Mesh.EngineId('f'), []) { NetworkName = "alpha" };
        Report(s_web with { DnsServers = [chosen], Endpoints = [.. s_web.Endpoints, local] });
        Do(() => Sys.Stop(_dns));
        Do(() => Sys.Stop(_containers));

        _dns = Start();
        Do(_servers.Last.Succeed);

        Assert.Equal(2, _servers.Starts.Count);
        Assert.Equal(chosen, Assert.Single(_servers.Last.Server.Table.Container.Servers));
        Assert.True(_servers.Last.Server.Table.IsUndecided("web"));
    }

    private void Report(params EngineContainerDetails[] running) => Do(() => Sys.EventStream.Publish(
        InspectedContainers.None with
        {
            Running = running.ToImmutableSortedDictionary(one => one.Id, one => one, StringComparer.Ordinal),
            Networks = InspectedContainers.None.Networks.Add(s_network.Id, s_network),
            IsComplete = true,
        }));

    private IActorRef Start()
    {
        IActorRef dns = Sys.ActorOf(DnsActor.Props(_servers, ActorRefs.Nobody));
        _containers = Sys.ActorOf(_host.Publisher(new(), ActorRefs.Nobody));
        RunUntilIdle();
        Do(() => Sys.EventStream.Publish(s_view));
        return dns;
    }

    private FakeNameServer Served()
    {
        Do(() => _containers.Tell(FakeSandboxes.Joining(s_view, s_request), TestActor));
        Do(_servers.Last.Succeed);
        return _servers.Last.Server;
    }
}
