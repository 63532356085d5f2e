using MeshNet.Actors.Docker;
using MeshNet.Actors.Docker.Describe;

namespace MeshNet.Actors.Tests.Docker;

public sealed class ExitWatchTests : EngineTestKit, IProcessTable
{
    private static readonly EndpointUser s_web = new(new(5), Mesh.EngineId('c'));

    private readonly HashSet<string> _running = [];
    private readonly IActorRef _watch;

    public ExitWatchTests()
    {
        View = Mesh.Empty.With(Mesh.Network(Mesh.Net(7), "demo")).WithEndpoint(Mesh.Net(7), s_web.Endpoint, s_web.ContainerId, "web");
        _watch = Sys.ActorOf(PropsFactory.Create(() => new ExitWatchActor(this, Actors.Mesh)));
    }

    public IReadOnlySet<string> FindRunning(IReadOnlyCollection<string> containerIds) => _running;

    [Fact]
    public void With_a_connected_engine_only_a_container_that_had_a_process_has_exited()
    {
        Advance(TimeSpan.FromSeconds(11));
        _running.Add(s_web.ContainerId);
        Advance(TimeSpan.FromSeconds(5));
        Assert.Empty(Questions<ReportExits>());

        _running.Clear();
        Advance(TimeSpan.FromSeconds(5));
        Assert.Equal(s_web, Assert.Single(Assert.Single(Questions<ReportExits>()).Exited));
    }

    [Fact]
    public void Without_an_engine_a_container_is_reported_at_once()
    {
        _watch.Tell(new EngineAway());
        Advance(TimeSpan.FromMilliseconds(100));
        Assert.Equal(s_web, Assert.Single(Assert.Single(Questions<ReportExits>()).Exited));
    }
}
