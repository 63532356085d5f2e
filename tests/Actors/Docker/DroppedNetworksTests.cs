using MeshNet.Actors.Docker;

namespace MeshNet.Actors.Tests.Docker;

/// <summary>Docker 29 drops a network from a container whose start fails after CreateEndpoint.</summary>
public sealed class DroppedNetworksTests : EngineTestKit
{
    private const string JoinFailed = "failed to set up container networking: remote: no answer from driver";

    private static readonly string Web = Mesh.EngineId('c');
    private static readonly ConfiguredNetwork Demo = new("demo", ["--alias=sql", "--ip=10.50.0.9"]);
    private static readonly ConfiguredNetwork Front = new("front", []);

    public DroppedNetworksTests()
    {
        Engine.Version = "29.7.2";
        Engine.Networks.Add(Mesh.Engine(Mesh.EngineId('a'), "demo", Mesh.Net(7)));
        Engine.Containers.Add(Mesh.Container('c', "web", running: false, mode: "demo"));
        Engine.Details[Web] = Mesh.Details('c', "web", process: 0) with { RestartPolicy = "always" };
        Become(running: false, "", Demo, Front);
        StartTracker();
    }

    private IEnumerable<ConfiguredNetwork> Networks => Engine.Configs[Web].Networks.OrderBy(one => one.Name);

    private IEnumerable<Problem> Losses =>
        Reported().Where(problem => problem.Type.Code.EndsWith("-lost", StringComparison.Ordinal));

    [Fact]
    public void A_dropped_network_is_restored_after_every_failed_start()
    {
        Start();
        for (int round = 0; round < 2; round++)
        {
            StartEnds(running: false, JoinFailed, Front);
            Assert.Equal([Demo, Front], Networks);
            Assert.Empty(Losses);
        }
    }

    [Fact]
    public void One_that_failed_while_the_daemon_was_down_is_revived_only_with_its_networks()
    {
        Start();
        Engine.Hold("connect c");
        Engine.StartedAt = "after a boot";
        RestartDaemon(() => Become(running: false, JoinFailed, Front));
        Advance(TimeSpan.FromSeconds(1));
        Assert.DoesNotContain("start c", Engine.Calls);

        Do(() => Engine.Release("connect c"));
        Advance(TimeSpan.FromSeconds(2));
        Assert.Equal([Demo, Front], Networks);
        Assert.Contains("start c", Engine.Calls);
    }

    [Fact]
    public void One_that_runs_without_its_network_is_a_problem_until_it_is_connected()
    {
        Start();
        RestartDaemon(() => Become(running: true, "", Front));
        Advance(TimeSpan.FromMinutes(2));
        Assert.Equal("docker network connect --alias=sql --ip=10.50.0.9 demo web", Assert.Single(Losses).Remedy);

        Become(running: true, "", Demo, Front);
        Do(() => Engine.Emit(EngineEventKind.NetworkConnected, containerId: Web));
        Assert.Empty(Losses);
    }

    [Theory]
    [InlineData(false, JoinFailed)]
    [InlineData(true, "")]
    public void One_whose_settings_were_never_seen_is_reported_and_not_revived(bool running, string error)
    {
        Become(running, error);
        Start();
        Advance(TimeSpan.FromMinutes(2));
        Assert.Equal(DockerProblems.NetworkSettingsLost, Assert.Single(Losses).Type);
        Assert.Empty(Networks);
        Assert.DoesNotContain("start c", Engine.Calls);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_users_disconnect_after_a_failed_start_stands(bool startsAgain)
    {
        Start();
        StartEnds(running: false, JoinFailed, Front);
        Become(running: false, JoinFailed, Demo);
        if (startsAgain)
        {
            StartEnds(running: true, "", Demo);
        }

        Advance(TimeSpan.FromMinutes(2));
        RestartDaemon(() => { });
        Assert.Equal([Demo], Networks);
        Assert.Empty(Losses);
    }

    [Fact]
    public void A_disconnect_while_the_daemon_is_down_stands_despite_an_old_error()
    {
        Start();
        StartEnds(running: false, JoinFailed, Front);
        RestartDaemon(() => Become(running: false, JoinFailed, Front));
        Advance(TimeSpan.FromMinutes(2));
        Assert.Equal([Front], Networks);
        Assert.Empty(Losses);
    }

    [Fact]
    public void The_same_error_again_drops_a_network_if_the_daemon_ended_during_that_start()
    {
        Start();
        StartEnds(running: false, JoinFailed, Front);
        Engine.Hold("inspect c");
        Do(() => Sys.EventStream.Publish(new ContainerConnecting("web")));
        RestartDaemon(() => Become(running: false, JoinFailed, Front));
        Do(() => Engine.Release("inspect c"));
        Advance(TimeSpan.FromSeconds(2));
        Assert.Equal([Demo, Front], Networks);
    }

    [Fact]
    public void Earlier_engines_drop_nothing_so_nothing_is_restored()
    {
        Engine.Version = "28.5.2";
        Start();
        StartEnds(running: false, JoinFailed, Front);
        Advance(TimeSpan.FromMinutes(2));
        Assert.Equal([Front], Networks);
    }

    private void Become(bool running, string error, params ConfiguredNetwork[] networks) =>
        Engine.Configure(Web, new("web", running, error, [.. networks]));

    private void StartEnds(bool running, string error, params ConfiguredNetwork[] networks)
    {
        Engine.Hold("inspect c");
        Do(() => Sys.EventStream.Publish(new ContainerConnecting("web")));
        Become(running, error, networks);
        Do(() => Engine.Release("inspect c"));
    }

    private void RestartDaemon(Action meanwhile)
    {
        Do(() => Sys.Stop(Events));
        meanwhile();
        Start();
    }
}
