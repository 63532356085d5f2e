using MeshNet.Actors.Ingress;
using MeshNet.Actors.Services;
using MeshNet.Actors.Tests.Docker;
using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Services;

namespace MeshNet.Actors.Tests.Services;

public sealed class CrashTests : EngineTestKit
{
    private static readonly string Shop = Mesh.EngineId('c');

    private readonly IActorRef _crashes;

    public CrashTests()
    {
        Engine.Containers.Add(Mesh.Container('c', "shop", labels: ("meshnet.ingress", "8080:80")));
        Answers[typeof(DescribeAttribute)] = question =>
        {
            Announce((DescribeAttribute)question);
            return Acknowledged.Instance;
        };
        _crashes = Sys.ActorOf(PropsFactory.Create(() => new CrashesActor(Actors.Mesh)));
        StartTracker();
        Start();
    }

    private IEnumerable<string> Crashes =>
        Reported().Where(problem => problem.Type == IngressProblems.Crashing).Select(problem => problem.Message);

    private IEnumerable<CrashedContainer> Listed => CrashedContainer.On(View, Mesh.Self);

    [Theory]
    [InlineData(0, 3, true)]
    [InlineData(0, 0, false)]
    [InlineData(1, 3, true)]
    [InlineData(9, 137, false)]
    [InlineData(15, 143, false)]
    public void An_exit_is_a_crash_if_it_has_an_error_and_follows_no_stop_signal(int signal, int code, bool isCrash)
    {
        Attach();
        Do(() => Engine.EmitSignal(Shop, signal));
        Exit(code);
        Assert.Equal(isCrash ? [code] : [], Listed.Select(one => one.ExitCode));
    }

    [Fact]
    public void A_crash_is_listed_until_the_container_has_run_for_ten_seconds()
    {
        Attach();
        Exit(3);
        Advance(TimeSpan.FromMinutes(1));
        Become(running: true, restarting: false, EngineEventKind.ContainerStarted);
        Assert.Single(Listed);
        Advance(TimeSpan.FromSeconds(10));
        Assert.Empty(Listed);
    }

    [Theory]
    [InlineData(EngineEventKind.ContainerStopped)]
    [InlineData(EngineEventKind.ContainerDestroyed)]
    public void A_crash_ends_when_the_user_stops_or_removes_the_container(EngineEventKind action)
    {
        Attach();
        Exit(3);
        Assert.Single(Listed);
        Become(running: false, restarting: false, action);
        Assert.Empty(Listed);
    }

    [Fact]
    public void A_container_that_is_removed_at_its_exit_is_never_announced()
    {
        Attach();
        Do(() => Engine.Emit(EngineEventKind.ContainerStarted, containerId: Shop));
        Advance(TimeSpan.FromMilliseconds(900));
        Do(() => Engine.EmitExit(Shop, 3));
        Advance(TimeSpan.FromMilliseconds(500));
        Engine.Containers.Clear();
        Do(() => Engine.Emit(EngineEventKind.ContainerDestroyed, containerId: Shop));
        Advance(TimeSpan.FromSeconds(5));
        Assert.Empty(Questions<DescribeAttribute>());
    }

    [Fact]
    public void A_host_of_0_7_0_finds_a_crash_in_the_only_line_with_five_fields()
    {
        Attach();
        Exit(3);
        IEnumerable<string> lines = View.AttributeOf(Mesh.Self, "crashed").Split('\n');
        Assert.Equal($"{Shop}\tshop\t3\tdemo\tshop", Assert.Single(lines, line => line.Split('\t').Length == 5));
    }

    [Fact]
    public void A_single_crash_is_no_loop()
    {
        Crash(times: 1);
        Advance(TimeSpan.FromMinutes(2));
        Assert.Empty(Questions<DescribeAttribute>());
    }

    [Fact]
    public void A_loop_is_a_problem_until_the_container_has_run_for_ten_seconds()
    {
        Crash(times: 5);
        Assert.Equal(
            "ingress port 8080/tcp has 0 of 1 containers running, because container shop keeps crashing",
            Assert.Single(Crashes));

        Advance(TimeSpan.FromSeconds(5));
        Assert.Single(Crashes);
        Advance(TimeSpan.FromSeconds(5));
        Assert.Empty(Crashes);
    }

    [Fact]
    public void A_loop_of_steady_runs_is_a_problem_until_a_run_has_lasted_twice_as_long()
    {
        for (int crashes = 1; crashes <= 5; crashes++)
        {
            Advance(TimeSpan.FromSeconds(10));
            Do(() => Engine.EmitExit(Shop, 1));
            Become(running: true, restarting: false, EngineEventKind.ContainerStarted);
            Advance(TimeSpan.FromSeconds(18));
            Assert.Equal(crashes >= 3, Crashes.Any());
        }

        Advance(TimeSpan.FromSeconds(35));
        Assert.Single(Crashes);
        Advance(TimeSpan.FromSeconds(10));
        Assert.Empty(Crashes);
    }

    [Fact]
    public void A_slow_loop_is_listed_for_the_next_daemon_until_it_ends()
    {
        for (int crashes = 1; crashes <= 3; crashes++)
        {
            Become(running: true, restarting: false, EngineEventKind.ContainerStarted);
            Advance(TimeSpan.FromSeconds(41));
            Do(() => Engine.EmitExit(Shop, 7));
        }

        Become(running: true, restarting: false, EngineEventKind.ContainerStarted);
        Assert.Equal(new CrashLoop(Shop, 7, 90), Assert.Single(CrashLoop.On(View, Mesh.Self)));
        Advance(TimeSpan.FromSeconds(90));
        Assert.Empty(CrashLoop.On(View, Mesh.Self));
    }

    [Fact]
    public void A_loop_that_the_last_daemon_listed_lasts_until_a_run_is_long_enough()
    {
        InheritLoop();
        Advance(TimeSpan.FromSeconds(60));
        Assert.Single(Crashes);

        Do(() => Engine.EmitExit(Shop, 7));
        Become(running: true, restarting: false, EngineEventKind.ContainerStarted);
        Advance(TimeSpan.FromSeconds(80));
        Assert.Single(Crashes);

        Advance(TimeSpan.FromSeconds(10));
        Assert.Empty(Crashes);
        Assert.Empty(CrashLoop.On(View, Mesh.Self));
    }

    [Fact]
    public void A_loop_that_the_last_daemon_listed_is_reported_without_a_gap_while_it_goes_on()
    {
        InheritLoop();
        for (int second = 1; second <= 200; second++)
        {
            Advance(TimeSpan.FromSeconds(1));
            Assert.Single(Crashes);
            if (second % 40 == 0)
            {
                Do(() => Engine.EmitExit(Shop, 7));
                Become(running: true, restarting: false, EngineEventKind.ContainerStarted);
            }
        }
    }

    [Theory]
    [InlineData(EngineEventKind.ContainerStopped)]
    [InlineData(EngineEventKind.ContainerDestroyed)]
    public void A_loop_that_the_last_daemon_listed_ends_with_a_stop_or_a_removal(EngineEventKind action)
    {
        InheritLoop();
        Assert.Single(Crashes);
        Become(running: false, restarting: false, action);
        Assert.Empty(Crashes);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_exit_without_an_event_is_a_crash_only_if_Docker_has_lost_the_container(bool isLost)
    {
        Attach();
        Become(running: true, restarting: false, EngineEventKind.ContainerStarted);
        View = View.With(Mesh.Network(Mesh.Net(7), "demo"));
        Engine.Containers[0] = Engine.Containers[0] with { IsLost = isLost };
        Become(running: false, restarting: false, EngineEventKind.ContainerRenamed);
        Assert.Equal(isLost ? [255] : [], Listed.Select(one => one.ExitCode));
    }

    [Fact]
    public void A_loop_ends_when_the_user_stops_the_container()
    {
        Crash(times: 5);
        Assert.Single(Crashes);

        Become(running: false, restarting: false, EngineEventKind.ContainerStopped);
        Assert.Empty(Crashes);
    }

    [Theory]
    [InlineData("meshnet.network", 3, true)]
    [InlineData("meshnet.network", 0, false)]
    [InlineData("team", 3, false)]
    public void Without_an_ingress_port_only_a_mesh_container_that_fails_is_a_problem(
        string label, int code, bool isProblem)
    {
        Engine.Containers[0] = Mesh.Container('c', "shop", labels: (label, "yard"));
        Crash(times: 5, code);
        Assert.Equal(
            isProblem ? ["container shop keeps crashing, and has last exited with code 3"] : [],
            Reported().Where(problem => problem.Type == ServiceProblems.Crashing).Select(problem => problem.Message));

        Advance(TimeSpan.FromSeconds(12));
        Assert.DoesNotContain(Reported(), problem => problem.Type == ServiceProblems.Crashing);
    }

    private void InheritLoop()
    {
        Do(() => Sys.Stop(_crashes));
        Announce(new(CrashLoop.Attribute, CrashLoop.Describe([new(Shop, 7, 90)])));
        Sys.ActorOf(PropsFactory.Create(() => new CrashesActor(Actors.Mesh)));
        Become(running: true, restarting: false, EngineEventKind.ContainerStarted);
    }

    private void Attach() =>
        View = View.With(Mesh.Network(Mesh.Net(7), "demo")).WithEndpoint(Mesh.Net(7), new(1), Shop, "shop");

    private void Exit(int code)
    {
        View = View.With(Mesh.Network(Mesh.Net(7), "demo"));
        Engine.Containers[0] = Engine.Containers[0] with { Running = false };
        Do(() => Engine.EmitExit(Shop, code));
        Advance(TimeSpan.FromSeconds(3));
    }

    private void Crash(int times, int code = 1)
    {
        for (int round = 0; round < times; round++)
        {
            Engine.Containers[0] = Engine.Containers[0] with { Running = false, Restarting = true };
            Do(() => Engine.EmitExit(Shop, code));
            Advance(TimeSpan.FromSeconds(2));
            Become(running: true, restarting: false, EngineEventKind.ContainerStarted);
        }
    }

    private void Become(bool running, bool restarting, EngineEventKind kind)
    {
        Engine.Containers[0] = Engine.Containers[0] with { Running = running, Restarting = restarting };
        Do(() => Engine.Emit(kind, containerId: Shop));
        Advance(TimeSpan.FromSeconds(2));
    }

    private void Announce(DescribeAttribute attribute)
    {
        AttributesRecord former = View.Attributes.GetValueOrDefault(Mesh.Self, AttributesRecord.None);
        AttributesRecord next = former.With(attribute.Name, attribute.Value);
        Publish(View with { Attributes = View.Attributes.SetItem(Mesh.Self, next) });
    }
}
