using MeshNet.Actors.Ingress;
using MeshNet.Actors.Tests.Docker;
using MeshNet.Protocol.Services;

namespace MeshNet.Actors.Tests.Ingress;

public sealed class CrashLoopTests : EngineTestKit
{
    private static readonly string Shop = Mesh.EngineId('c');

    public CrashLoopTests()
    {
        Engine.Containers.Add(Mesh.Container('c', "shop", labels: ("meshnet.ingress", "8080:80")));
        Answers[typeof(DescribeAttribute)] = question =>
        {
            Announce((DescribeAttribute)question);
            return Acknowledged.Instance;
        };
        Sys.ActorOf(PropsFactory.Create(() => new CrashLoopsActor(Actors.Mesh)));
        Start();
    }

    private IEnumerable<string> Crashes =>
        Reported().Where(problem => problem.Type == IngressProblems.Crashing).Select(problem => problem.Message);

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

    private void Announce(DescribeAttribute attribute) => Sys.EventStream.Publish(View with
    {
        Attributes = View.Attributes.SetItem(Mesh.Self, new(Mesh.NoText.Add(attribute.Name, attribute.Value))),
    });
}
