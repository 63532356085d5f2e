using MeshNet.Actors.Docker;

namespace MeshNet.Actors.Tests.Docker;

public sealed class FailedStartTests : EngineTestKit
{
    private const string PluginMissing = "failed to create endpoint web on network demo: plugin \"meshnet\" not found";

    public FailedStartTests()
    {
        Engine.Networks.Add(Mesh.Engine(Mesh.EngineId('a'), "demo", Mesh.Net(7)));
        StartTracker();
    }

    private IEnumerable<string> Unrevived =>
        Reported().Where(problem => problem.Type == DockerProblems.NotRevived).Select(problem => problem.Message);

    [Theory]
    [InlineData("always", "demo", PluginMissing, true)]
    [InlineData("unless-stopped", "demo", PluginMissing, true)]
    [InlineData("no", "demo", PluginMissing, false)]
    [InlineData("on-failure", "demo", PluginMissing, true)]
    [InlineData("on-failure", "demo", "", false)]
    [InlineData("always", "demo", "remote: address 10.50.0.9 is in use by db on node1", true)]
    [InlineData("always", "bridge", PluginMissing, false)]
    [InlineData("always", "demo", "", false)]
    [InlineData("always", "demo", "OCI runtime create failed: exec: \"nothing\": executable file not found in $PATH", false)]
    public void Only_what_should_run_and_failed_for_the_network_is_started(string policy, string mode, string error, bool started)
    {
        Stopped(policy, mode, error);
        Start();
        Assert.Equal(started, Engine.Calls.Contains("start c"));
        Assert.Empty(Unrevived);
    }

    [Fact]
    public void A_start_that_fails_again_is_repeated_until_it_succeeds_with_longer_and_longer_pauses()
    {
        Stopped("always", "demo", PluginMissing);
        Engine.Refusals["start c"] = "remote: network demo is full";
        Start();
        Advance(TimeSpan.FromMinutes(10));
        Assert.InRange(Engine.Calls.Count(call => call == "start c"), 15, 30);
        Assert.Equal("container web may need to be running, but could not be started: remote: network demo is full", Assert.Single(Unrevived));

        Engine.Refusals.Clear();
        int before = Engine.Calls.Count(call => call == "start c");
        Advance(TimeSpan.FromSeconds(30));
        Assert.True(Engine.Calls.Count(call => call == "start c") > before);
        Assert.Empty(Unrevived);
    }

    [Theory]
    [InlineData(RejoinStage.Pending, true, 2)]
    [InlineData(RejoinStage.Pending, false, 1)]
    [InlineData(RejoinStage.Clone, false, 1)]
    public void Containers_start_together_only_without_former_addresses(RejoinStage stage, bool isNew, int starts)
    {
        View = Mesh.Empty with { Rejoin = stage, HasNewId = isNew };
        Stopped("always", "demo", PluginMissing);
        Engine.Containers.Add(Mesh.Container('d', "db", running: false, mode: "demo"));
        Engine.Details[Mesh.EngineId('d')] = Engine.Details[Mesh.EngineId('c')] with { Id = Mesh.EngineId('d') };
        Engine.Hold("start c");
        Engine.Hold("start d");
        Start();

        Assert.Equal(starts, Engine.Calls.Count(call => call is "start c" or "start d"));
    }

    [Fact]
    public void One_that_waited_for_a_rejoin_starts_as_soon_as_its_address_is_free()
    {
        View = Mesh.Empty with { Rejoin = RejoinStage.Pending };
        Stopped("always", "demo", PluginMissing);
        Engine.Refusals["start c"] = "remote: run 'meshnet rejoin' here";
        Start();
        Advance(TimeSpan.FromMinutes(10));

        Engine.Refusals["start c"] = "remote: the removal is not confirmed yet";
        View = Mesh.Empty with { Rejoin = RejoinStage.Finished };
        Assert.EndsWith("not confirmed yet", Assert.Single(Unrevived), StringComparison.Ordinal);

        Engine.Refusals.Clear();
        Advance(TimeSpan.FromSeconds(1));
        Assert.Empty(Unrevived);
    }

    [Fact]
    public void One_whose_restart_failed_while_all_daemons_lived_is_started_at_the_next_list()
    {
        Start();
        Stopped("always", "demo", "remote: network demo (10.50.0.0/30) has no free address: every owner was asked and has none");
        Change(web => web with { RestartCount = 1 });
        Advance(TimeSpan.FromSeconds(31));
        Assert.Contains("start c", Engine.Calls);
    }

    /// <summary>Docker holds its lock meanwhile, so an inspection would time out and be reported.</summary>
    [Fact]
    public void One_that_is_starting_for_the_first_time_or_is_being_removed_is_not_inspected()
    {
        Stopped("always", "demo", "");
        Engine.Containers[0] = Engine.Containers[0] with { IsNewOrRemoved = true };
        Start();
        Advance(TimeSpan.FromMinutes(5));
        Assert.DoesNotContain("inspect c", Engine.Calls);
    }

    [Fact]
    public void One_that_docker_does_not_restart_is_looked_at_once()
    {
        Stopped("no", "demo", "");
        Start();
        Advance(TimeSpan.FromMinutes(5));
        Assert.Single(Engine.Calls, call => call == "inspect c");
    }

    [Fact]
    public void One_that_waits_for_its_next_restart_is_started_when_that_fails_although_no_event_tells_of_it()
    {
        Start();
        Stopped("always", "demo", "");
        Change(web => web with { Restarting = true, RestartCount = 1 });
        Advance(TimeSpan.FromMinutes(5));

        Change(web => web with { Restarting = false, StartError = PluginMissing });
        Advance(TimeSpan.FromSeconds(31));
        Assert.Contains("start c", Engine.Calls);
    }

    [Fact]
    public void One_outside_the_mesh_is_looked_at_once()
    {
        Stopped("always", "bridge", PluginMissing);
        Start();
        Advance(TimeSpan.FromMinutes(5));
        Assert.Single(Engine.Calls, call => call == "inspect c");
    }

    [Fact]
    public void One_whose_network_was_missing_is_started_when_that_returns()
    {
        Stopped("always", "back", "network back not found");
        Start();
        Assert.DoesNotContain("start c", Engine.Calls);

        Engine.Networks.Add(Mesh.Engine(Mesh.EngineId('b'), "back", Mesh.Net(8)));
        Advance(TimeSpan.FromSeconds(31));
        Assert.Contains("start c", Engine.Calls);
    }

    [Fact]
    public void One_that_depends_on_a_container_whose_network_was_missing_is_started_when_that_returns()
    {
        (string web, string pod) = (Mesh.EngineId('c'), Mesh.EngineId('d'));
        Stopped("always", "bridge", "cannot join network of a non running container");
        Engine.Details[web] = Engine.Details[web] with { Dependencies = [pod] };
        Engine.Containers.Add(Mesh.Container('d', "pod", running: false, mode: "back"));
        Engine.Details[pod] = Mesh.Details('d', "pod", process: 0);
        Start();

        Engine.Networks.Add(Mesh.Engine(Mesh.EngineId('b'), "back", Mesh.Net(8)));
        Engine.Details[pod] = Mesh.Details('d', "pod", process: 7);
        Do(() => Engine.Emit(EngineEventKind.ContainerStarted, containerId: pod));
        Advance(TimeSpan.FromSeconds(31));
        Assert.Contains("start c", Engine.Calls);
    }

    [Fact]
    public void One_that_was_refused_at_its_very_first_start_is_left_to_whoever_was_told()
    {
        Stopped("always", "demo", PluginMissing);
        Engine.Details[Mesh.EngineId('c')] = Engine.Details[Mesh.EngineId('c')] with { NeverRan = true };
        Start();
        Advance(TimeSpan.FromMinutes(5));
        Assert.DoesNotContain("start c", Engine.Calls);
    }

    [Fact]
    public void A_container_that_is_starting_this_moment_is_looked_at_again_without_a_word()
    {
        Stopped("always", "demo", PluginMissing);
        Engine.Refusals["inspect c"] = "Docker did not answer within 2 s";
        Start();
        Assert.Empty(Unrevived);
        Engine.Refusals.Clear();
        Advance(TimeSpan.FromSeconds(1));
        Assert.Contains("start c", Engine.Calls);
    }

    [Theory]
    [InlineData("")]
    [InlineData("a")]
    public void One_whose_second_network_is_the_meshs_is_started(string id)
    {
        Stopped("always", "bridge", PluginMissing);
        Engine.Containers[0] = Engine.Containers[0] with { References = [new("bridge", Mesh.EngineId('b')), new("demo", id.Length == 0 ? "" : Mesh.EngineId(id[0]))] };
        Start();
        Assert.Contains("start c", Engine.Calls);
    }

    [Theory]
    [InlineData("demo", "cannot join network of a non running container", true)]
    [InlineData("demo", "failed to join PID namespace: container d is not running", true)]
    [InlineData("demo", "Cannot link to a non running container: /pod AS /web/pod", true)]
    [InlineData("demo", "", false)]
    [InlineData("bridge", "cannot join network of a non running container", false)]
    public void One_that_depends_on_a_mesh_container_is_started_once_that_runs(string mode, string error, bool started)
    {
        (string web, string pod) = (Mesh.EngineId('c'), Mesh.EngineId('d'));
        Stopped("always", "bridge", error);
        Engine.Details[web] = Engine.Details[web] with { Dependencies = [pod] };
        Engine.Containers.Add(Mesh.Container('d', "pod", running: false, mode: mode));
        Engine.Containers.Add(Mesh.Container('e', "other", mode: "demo"));
        Engine.Details[pod] = Mesh.Details('d', "pod", process: 0);
        Start();
        Assert.DoesNotContain("start c", Engine.Calls);
        Assert.Empty(Unrevived);

        Engine.Details[pod] = Mesh.Details('d', "pod", process: 7);
        Do(() => Engine.Emit(EngineEventKind.ContainerStarted, containerId: pod));
        Assert.Equal(started, Engine.Calls.Contains("start c"));
    }

    [Theory]
    [InlineData(EngineEventKind.ContainerStarted)]
    [InlineData(EngineEventKind.ContainerDestroyed)]
    public void The_notice_ends_when_the_user_starts_or_removes_the_container(EngineEventKind action)
    {
        Stopped("always", "demo", PluginMissing);
        Engine.Refusals["start c"] = "remote: network demo is full";
        Start();
        Assert.Single(Unrevived);
        Change(web => web with { ProcessId = 7, StartError = "" });
        Do(() => Engine.Emit(action, containerId: Mesh.EngineId('c')));
        Assert.Empty(Unrevived);
    }

    [Fact]
    public void Containers_are_started_one_at_a_time()
    {
        Stopped("always", "demo", PluginMissing);
        Engine.Containers.Add(Mesh.Container('d', "db", running: false, mode: "demo"));
        Engine.Details[Mesh.EngineId('d')] = Engine.Details[Mesh.EngineId('c')] with { Id = Mesh.EngineId('d') };
        Engine.Hold("start c");
        Start();
        Assert.DoesNotContain("start d", Engine.Calls);
        Do(() => Engine.Release("start c"));
        Assert.Contains("start d", Engine.Calls);
    }

    [Fact]
    public void One_that_a_user_has_started_and_stopped_while_it_waited_for_its_turn_stays_stopped()
    {
        string db = Mesh.EngineId('d');
        Stopped("always", "demo", PluginMissing);
        Engine.Containers.Add(Mesh.Container('d', "db", running: false, mode: "demo"));
        Engine.Details[db] = Engine.Details[Mesh.EngineId('c')] with { Id = db };
        Engine.Hold("start c");
        Start();

        Engine.Details[db] = Engine.Details[db] with { StartError = "" };
        Do(() => Engine.Emit(EngineEventKind.ContainerStarted, containerId: db));
        Do(() => Engine.Release("start c"));
        Advance(TimeSpan.FromMinutes(1));
        Assert.DoesNotContain("start d", Engine.Calls);
    }

    [Fact]
    public void Late_news_of_an_exit_before_the_failed_start_does_not_end_the_retries()
    {
        Stopped("always", "demo", PluginMissing);
        Engine.Refusals["start c"] = "remote: network demo is full";
        Start();

        Do(() => Engine.EmitExit(Mesh.EngineId('c'), 255));
        Engine.Refusals.Clear();
        Advance(TimeSpan.FromMinutes(1));
        Assert.True(Engine.Details[Mesh.EngineId('c')].Running);
    }

    /// <summary>Before Docker 28, it leaves the count of an earlier crash and the mark of the stop.</summary>
    [Theory]
    [InlineData("always", 0, false)]
    [InlineData("unless-stopped", 0, false)]
    [InlineData("always", 3, true)]
    [InlineData("unless-stopped", 3, true)]
    public void A_start_by_hand_is_not_repeated_also_by_the_next_daemon(string policy, int restarts, bool isMarked)
    {
        Start();
        Stopped(policy, "demo", PluginMissing);
        Change(web => web with { RestartCount = restarts });
        MarkAsStopped(isMarked);
        Advance(TimeSpan.FromMinutes(5));
        RestartDaemon();
        Assert.DoesNotContain("start c", Engine.Calls);
    }

    [Fact]
    public void A_start_by_hand_after_the_last_restart_of_a_policy_is_not_repeated()
    {
        Stopped("on-failure", "demo", "");
        Change(web => web with { RestartCount = 3 });
        Start();
        Change(web => web with { StartError = PluginMissing });
        Advance(TimeSpan.FromMinutes(5));
        Assert.DoesNotContain("start c", Engine.Calls);
    }

    [Theory]
    [InlineData("always", true)]
    [InlineData("unless-stopped", false)]
    public void At_its_own_start_docker_tries_a_stopped_container_only_if_it_is_to_run_always(string policy, bool tries)
    {
        Start();
        Stopped(policy, "demo", PluginMissing);
        MarkAsStopped(true);
        Engine.StartedAt = "after a boot";
        RestartDaemon();
        Assert.Equal(tries, Engine.Calls.Contains("start c"));
    }

    [Fact]
    public void The_next_daemon_goes_on_trying_although_a_retry_has_reset_dockers_count()
    {
        Start();
        Stopped("always", "demo", PluginMissing);
        Change(web => web with { RestartCount = 1 });
        Engine.Refusals["start c"] = "remote: network demo is full";
        Advance(TimeSpan.FromSeconds(31));

        Change(web => web with { RestartCount = 0 });
        Engine.Refusals.Clear();
        RestartDaemon();
        Assert.True(Engine.Details[Mesh.EngineId('c')].Running);
    }

    [Fact]
    public void The_events_of_a_failed_start_do_not_shorten_the_pause()
    {
        Engine.Version = "29.7.2";
        Stopped("always", "demo", PluginMissing);
        Engine.Configure(Mesh.EngineId('c'), new("web", Running: false, PluginMissing, [new("demo", [])]));
        Engine.Refusals["start c"] = "remote: network demo is full";
        Start();
        Do(() => Sys.EventStream.Publish(new ContainerConnecting("web")));
        Assert.Single(Engine.Calls, "start c");
    }

    private void RestartDaemon()
    {
        Do(() => Sys.Stop(Events));
        Start();
    }

    private void MarkAsStopped(bool isMarked) =>
        Engine.Configs[Mesh.EngineId('c')] = new("web", Running: false, "", []) { IsStoppedByUser = isMarked };

    private void Change(Func<EngineContainerDetails, EngineContainerDetails> change) =>
        Engine.Details[Mesh.EngineId('c')] = change(Engine.Details[Mesh.EngineId('c')]);

    private void Stopped(string policy, string mode, string error)
    {
        Engine.Containers.Add(Mesh.Container('c', "web", running: false, mode: mode));
        Engine.Details[Mesh.EngineId('c')] = Mesh.Details('c', "web", process: 0) with { RestartPolicy = policy, StartError = error };
    }
}
