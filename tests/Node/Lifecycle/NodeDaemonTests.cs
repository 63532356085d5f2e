using MeshNet.Actors.Docker.Connection;
using MeshNet.Actors.Driver;
using MeshNet.Actors.Gossip;
using MeshNet.Actors.Plugin;
using MeshNet.Contracts;
using MeshNet.Daemon.Lifecycle;
using MeshNet.Node.Tests.Daemon;

namespace MeshNet.Node.Tests.Lifecycle;

/// <summary>A daemon's life in and out of a mesh, and what it says of itself meanwhile.</summary>
public sealed class NodeDaemonTests : DaemonTest
{
    [Fact]
    public async Task A_host_founds_a_mesh_leaves_it_and_founds_another()
    {
        NodeDaemon daemon = _world.Start();
        await daemon.ResumeAsync();
        Assert.Equal("not in a mesh", (await daemon.StatusAsync(default)).State);

        Assert.Matches(@"^echo MNET1-\S+ \| meshnet join --token - \S+$", await daemon.InitAsync(new(), default));
        StatusReport inside = await daemon.StatusAsync(default);
        Assert.Equal(("ready", "192.0.2.10:7946"), (inside.State, inside.Address));
        Assert.Equal(["sockets", "overlays", "names"], _world.Adapters.Standing);

        await daemon.LeaveAsync(default);
        await _world.AssertNothingIsLeftAsync(daemon);

        await daemon.InitAsync(new(), default);
        Assert.NotEqual(inside.NodeId, (await daemon.StatusAsync(default)).NodeId);
        Assert.Equal([typeof(MeshAbsent), typeof(MeshEntered), typeof(MeshAbsent), typeof(MeshEntered)], await _world.ToldPluginAsync());
        await daemon.DisposeAsync();
        Assert.Empty(_world.Adapters.Standing);
    }

    [Fact]
    public async Task A_daemon_that_starts_again_goes_on_in_its_mesh()
    {
        NodeDaemon first = _world.Start();
        await first.InitAsync(new(), default);
        string node = (await first.StatusAsync(default)).NodeId;
        await first.DisposeAsync();

        NodeDaemon second = _world.Start();
        await second.ResumeAsync();

        Assert.Equal(node, (await second.StatusAsync(default)).NodeId);
        await second.DisposeAsync();
    }

    [Fact]
    public async Task What_is_not_there_is_told_from_what_is_refused()
    {
        NodeDaemon daemon = _world.Start();
        await daemon.InitAsync(new(), default);
        _world.Node.Answers[typeof(CloseNetwork)] = () => new Refused("network demo not found", RefusalCode.NotFound);
        ControlException failure = await Assert.ThrowsAsync<ControlException>(() => daemon.AskAsync<Acknowledged>(new CloseNetwork("demo"), default));

        Assert.Equal((404, "network demo not found", RefusalCode.NotFound), (failure.Status, failure.Message, failure.Code));
    }

    /// <summary>Containers start meanwhile.</summary>
    [Fact]
    public async Task A_management_port_that_is_taken_is_a_problem_until_it_is_free()
    {
        bool isFree = false;
        NodeDaemon daemon = _world.Start();
        await _world.Port.OpenAsync(() => Volatile.Read(ref isFree) ? Task.CompletedTask : throw new ControlException(503, "the port is taken"));
        Assert.Contains("the port is taken", (await daemon.StatusAsync(default)).Problems);

        Volatile.Write(ref isFree, true);
        Assert.True(SpinWait.SpinUntil(() => _world.Port.Problem is null, TimeSpan.FromSeconds(30)));
        Assert.DoesNotContain("the port is taken", (await daemon.StatusAsync(default)).Problems);
        await _world.Port.DisposeAsync();
    }

    [Fact]
    public async Task A_host_that_is_in_a_mesh_enters_no_other()
    {
        NodeDaemon daemon = _world.Start();
        await daemon.InitAsync(new(), default);

        Assert.Equal(409, (await Fails(daemon.InitAsync(new(), default), "to take it out, run 'meshnet leave'")).Status);
        Assert.Equal(409, (await Fails(daemon.JoinAsync(Join, default), "to take it out, run 'meshnet leave'")).Status);

        Assert.Equal("ready", (await daemon.StatusAsync(default)).State);
        await daemon.DisposeAsync();
    }

    [Fact]
    public async Task A_status_is_given_while_an_actor_is_stuck_and_names_it()
    {
        _world.Times = new() { Status = TimeSpan.FromSeconds(3) };
        NodeDaemon daemon = _world.Start();
        await daemon.InitAsync(new(), default);
        _world.Node.Answers[typeof(GetDriverStatus)] = () => null;
        _world.Node.Answers[typeof(GetDockerStatus)] = () => null;

        StatusReport status = await daemon.StatusAsync(default);

        Assert.Equal(("ready", 1, "not known"), (status.State, status.NodesAlive, status.Docker));
        Assert.StartsWith("the Docker watcher, the driver did not respond within 3 s: ", status.Problems[0], StringComparison.Ordinal);
        Assert.Equal("two networks clash", status.Problems[1]);
        Assert.Equal(["daemon-fault", "network-name-conflict"], status.ProblemDetails.Select(problem => problem.Code));
        Assert.Equal((3, 11), (status.Counters["logs"], status.Counters["dns-queries"]));
        Assert.DoesNotContain("kernel-repairs", status.Counters.Keys);
        await daemon.DisposeAsync();
    }

    [Fact]
    public async Task A_status_is_given_without_the_gossip_and_says_that_it_does_not_answer()
    {
        _world.Times = new() { Status = TimeSpan.FromSeconds(3) };
        NodeDaemon daemon = _world.Start();
        await daemon.InitAsync(new(), default);
        foreach (Type question in new[] { typeof(GetGossipStatus), typeof(GetMeshView), typeof(GetEpoch), typeof(GetMembershipView) })
        {
            _world.Node.Answers[question] = () => null;
        }

        StatusReport status = await daemon.StatusAsync(default);

        Assert.Equal("not answering", status.State);
        Assert.StartsWith(
            "the epoch service, the gossip actor, the membership actor, the mesh state did not respond", Assert.Single(status.Problems), StringComparison.Ordinal);
        Assert.Equal("version 29.1", status.Docker);
        await daemon.DisposeAsync();
    }

    [Fact]
    public async Task A_status_names_an_actor_that_has_ended()
    {
        _world.Times = new() { Status = TimeSpan.FromSeconds(3) };
        _world.Node.Driver = await _world.EndedActorAsync();
        NodeDaemon daemon = _world.Start();
        await daemon.InitAsync(new(), default);

        StatusReport status = await daemon.StatusAsync(default);

        Assert.Contains(status.Problems, problem => problem.StartsWith("the driver did not respond", StringComparison.Ordinal));
        Assert.Equal("ready", status.State);
        await daemon.DisposeAsync();
    }

    [Fact]
    public async Task An_engine_that_was_not_asked_yet_is_no_problem()
    {
        _world.Node.Answers[typeof(GetDockerStatus)] = () => DockerStatus.Unknown;
        NodeDaemon daemon = _world.Start();
        await daemon.InitAsync(new(), default);

        StatusReport status = await daemon.StatusAsync(default);

        Assert.Equal("not asked yet", status.Docker);
        Assert.Equal(["two networks clash"], status.Problems.AsEnumerable());
        await daemon.DisposeAsync();
    }

    [Fact]
    public async Task A_refused_record_of_removals_is_no_trouble_of_its_own()
    {
        _world.Node.Answers[typeof(GetEpoch)] = () => new Refused("the disk is full", RefusalCode.StepFailed);
        NodeDaemon daemon = _world.Start();
        await daemon.InitAsync(new(), default);

        Assert.Equal(["two networks clash"], (await daemon.StatusAsync(default)).Problems.AsEnumerable());
        await daemon.DisposeAsync();
    }

    [Fact]
    public async Task The_daemons_settings_are_shown_without_secrets_and_its_log_level_can_be_changed()
    {
        await using NodeDaemon daemon = _world.Start();

        SettingRow[] settings = daemon.Settings();
        Assert.Contains(new SettingRow("meshnet.gossip-port", "7947", "default"), settings);
        Assert.Equal("the test", settings.Single(setting => setting.Key == "meshnet.state-dir").From);

        Assert.Contains("until the daemon restarts", daemon.SetLogLevel("debug"), StringComparison.Ordinal);
        Assert.Contains(new SettingRow("meshnet.log-level", "debug", "meshnet log-level"), daemon.Settings());
        ControlException refused = Assert.Throws<ControlException>(() => daemon.SetLogLevel("loud"));
        Assert.Equal((400, "'loud' is not a log level: use debug, info, warning or error"), (refused.Status, refused.Message));
    }
}
