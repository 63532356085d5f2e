using MeshNet.Actors.Dns;
using MeshNet.Actors.Health;
using MeshNet.Actors.Tests.Docker;
using MeshNet.Protocol.Containers;
using static MeshNet.Actors.Tests.Dns.NameViews;

namespace MeshNet.Actors.Tests.Dns;

/// <summary>Containers that go on running while the daemon is away have names again once it is back.</summary>
public sealed class SandboxMemoryTests : ActorTestKit
{
    private const string Path = "/var/run/docker/netns/0123456789ab";

    /// <summary>The endpoint that the view of <see cref="NameViews"/> has in each network.</summary>
    private static readonly EndpointId Web = new(9);

    private static readonly MeshView WithWeb = View(1, Network(Demo, "demo", "web", 5));
    private static readonly EndpointSandbox Request = new(Web, Demo, Path, EngineResolver: true, "/resolv.conf");

    private readonly FakeSandboxes _host = new();
    private readonly FakeSandboxMemory _memory;
    private FakeNameServers _servers = new();
    private IActorRef _names = ActorRefs.Nobody;
    private IActorRef _containers = ActorRefs.Nobody;

    public SandboxMemoryTests()
    {
        _memory = _host.Memory;
        Start(ActorRefs.Nobody);
    }

    [Fact]
    public void A_sandbox_is_served_and_remembered_from_its_join_until_its_endpoint_ends()
    {
        Publish(WithWeb);
        Serve(Request);
        Do(_servers.Last.Succeed);
        Assert.Equal(Request, Assert.Single(_memory.Kept).Value);

        Publish(View(2));
        Assert.Empty(_memory.Kept);
        Assert.True(_servers.Last.Server.IsStopped);
    }

    [Fact]
    public void After_the_daemon_s_end_what_the_first_view_still_holds_is_served_again_without_being_asked_for()
    {
        Serve(Request);
        Restart();
        Assert.Empty(_servers.Starts);

        Publish(WithWeb);

        Assert.Equal(Path, _servers.Last.Sandbox.Path);
        Assert.True(_servers.Last.Sandbox.EngineResolver);
        Assert.Equal("/resolv.conf", _servers.Last.Sandbox.ResolverFile);
        Do(_servers.Last.Succeed);
        RunUntilIdle();
        Assert.Equal(5u, _servers.Last.Server.Find("web"));
        Assert.Equal(Request, Assert.Single(_memory.Kept).Value);
    }

    [Fact]
    public void What_the_first_view_does_not_hold_any_more_has_ended_meanwhile()
    {
        Serve(Request);
        Restart();

        Publish(View(1, Network(Other, "other", "db", 7)));

        Assert.Empty(_servers.Starts);
        Assert.Empty(_memory.Kept);
    }

    [Fact]
    public void An_endpoint_of_that_id_on_another_host_is_none_of_ours()
    {
        Serve(Request);
        Restart();

        Publish(WithWeb with { Self = new NodeId(2) });

        Assert.Empty(_servers.Starts);
        Assert.Empty(_memory.Kept);
    }

    [Fact]
    public void Who_asks_before_the_first_view_knows_better_than_the_memory()
    {
        Serve(Request);
        Restart();
        Serve(Request with { SandboxPath = Path + "-new" });

        Publish(WithWeb);

        Assert.Equal(Path + "-new", Assert.Single(_servers.Starts).Sandbox.Path);
        Assert.Equal(Path + "-new", Assert.Single(_memory.Kept).Value.SandboxPath);
    }

    [Fact]
    public void A_sandbox_that_has_gone_meanwhile_is_not_awaited_again()
    {
        Serve(Request);
        Restart();
        Publish(WithWeb);

        Do(() => _servers.Last.Fail(new SandboxGoneException("nothing appeared")));
        Advance(TimeSpan.FromSeconds(10));
        Serve(Request);

        Assert.Single(_servers.Starts);
    }

    [Fact]
    public void A_directory_that_takes_nothing_keeps_nobody_from_having_names_and_shows_in_the_status()
    {
        Publish(WithWeb);
        _memory.IsFull = true;
        Serve(Request);
        Do(_servers.Last.Succeed);
        Assert.Equal(5u, _servers.Last.Server.Find("web"));
        Assert.Contains("no space left", Error(), StringComparison.Ordinal);

        _memory.IsFull = false;
        Serve(Request with { SandboxPath = Path + "-new" });
        Assert.Null(Error());
    }

    [Fact]
    public void The_actor_asks_for_what_the_mesh_knows_at_each_start_and_does_not_wait_for_a_change()
    {
        Serve(Request);
        TestProbe mesh = CreateTestProbe();
        mesh.SetAutoPilot((sender, _) => sender.Tell(WithWeb));

        Restart(mesh.Ref);

        Assert.Equal(Path, Assert.Single(_servers.Starts).Sandbox.Path);
    }

    /// <summary>The actors are gone without a word, as after a kill, and new ones use the same directory.</summary>
    private void Restart(IActorRef? mesh = null)
    {
        Sys.Stop(_names);
        Sys.Stop(_containers);
        RunUntilIdle();
        _servers = new FakeNameServers();
        Start(mesh ?? ActorRefs.Nobody);
    }

    private void Start(IActorRef mesh)
    {
        _names = Sys.ActorOf(DnsActor.Props(_servers, mesh));
        _containers = Sys.ActorOf(_host.Publisher(new(), mesh));
        RunUntilIdle();
    }

    private void Serve(EndpointSandbox sandbox)
    {
        Do(() => _containers.Tell(FakeSandboxes.Joining(WithWeb, sandbox), TestActor));
        ExpectMsg<Acknowledged>();
    }

    private void Publish(MeshView view)
    {
        Sys.EventStream.Publish(view);
        RunUntilIdle();
    }

    private string? Error() => ProblemBoard.Of(Sys).Reported.SingleOrDefault(problem => problem.Type == DnsProblems.StateUnsaved)?.Message;
}
