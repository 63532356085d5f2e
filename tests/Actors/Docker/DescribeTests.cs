using System.Net.Sockets;
using MeshNet.Actors.Docker;
using MeshNet.Actors.Docker.Describe;
using MeshNet.Actors.GatewayBridge;
using MeshNet.Actors.Health;
using MeshNet.Protocol.Containers;

namespace MeshNet.Actors.Tests.Docker;

public sealed class DescribeTests : EngineTestKit
{
    private static readonly NetworkId Demo = Mesh.Net(7);
    private static readonly string EngineDemo = Mesh.EngineId('a');
    private static readonly string Web = Mesh.EngineId('c');
    private static readonly string EngineEndpointId = Mesh.EngineId('e');
    private static readonly EndpointId Endpoint = EndpointId.Parse(EngineEndpointId);

    public DescribeTests()
    {
        Engine.Networks.Add(Mesh.Engine(EngineDemo, "demo", Demo) with
        {
            Attachments = [new(EngineEndpointId, Web, "web", "10.50.0.2")],
        });
        View = Mesh.Empty.With(Mesh.Network(Demo, "demo")).Bound(EngineDemo, Demo).WithEndpoint(Demo, Endpoint, Web, "web");
    }

    [Fact]
    public void A_start_tells_name_aliases_and_short_id()
    {
        Start();
        Inspectable(aliases: ["www", "cccccccccccc", "WEB"]);
        Do(() => Engine.Emit(EngineEventKind.ContainerStarted, containerId: Web));
        DescribeEndpoint described = Assert.Single(Questions<DescribeEndpoint>());
        Assert.Equal((Endpoint, "web", Web, EndpointHealth.Healthy), (described.Endpoint, described.Name, described.ContainerId, described.Health));
        Assert.Equal(["www", "cccccccccccc"], described.Aliases.AsEnumerable());
    }

    [Fact]
    public void Random_host_ports_are_told_whether_Docker_or_the_gateway_bridge_chose_them()
    {
        Start();
        Inspectable();
        Engine.Details[Web] = Engine.Details[Web] with
        {
            Ports = [new("80/tcp", "", "32000-33000"), new("53/udp", "", "")],
            ListedPorts = [new("80/tcp", "0.0.0.0", "32768")],
        };
        Do(() => Engine.Emit(EngineEventKind.ContainerStarted, containerId: Web));
        GatewayLease lease = new(Endpoint, "", 2, new InterfaceLease(100, 1), [new("udp", null, 49152, 53)]);
        Do(() => Sys.EventStream.Publish(new GatewayStatus(null, [lease])));

        Assert.Equal("32768/tcp,49152/udp", Questions<DescribeEndpoint>()[^1].Labels.Find(ContainerLabels.Published));
    }

    [Theory]
    [InlineData("False", "www", false, true)]
    [InlineData("True", "cccccccccccc", true, false)]
    [InlineData("True", "www", false, false)]
    public void A_Compose_job_gets_no_ingress_or_proxy_labels_and_names_only_with_aliases_from_Docker(
        string oneOff, string alias, bool isJob, bool isServed)
    {
        Start();
        Inspectable(aliases: [alias]);
        Engine.Details[Web] = Engine.Details[Web] with
        {
            Labels = Engine.Details[Web].Labels.Add("com.docker.compose.oneoff", oneOff)
                .Add("meshnet.ingress", "80").Add("traefik.enable", "true"),
        };
        Do(() => Engine.Emit(EngineEventKind.ContainerStarted, containerId: Web));

        DescribeEndpoint described = Assert.Single(Questions<DescribeEndpoint>());
        Assert.Equal(isJob, described.IsJob);
        Assert.NotEqual(isServed, described.Ingress.IsEmpty);
        Assert.NotEqual(isServed, LabelSelection.Of(Engine.Details[Web].Labels, ["traefik."]).Replicated.IsEmpty);
    }

    [Theory]
    [InlineData(EngineEventKind.ContainerRenamed)]
    [InlineData(EngineEventKind.ContainerHealthChanged)]
    [InlineData(EngineEventKind.NetworkConnected)]
    public void Other_events_have_the_container_described_anew(EngineEventKind kind)
    {
        Start();
        Inspectable();
        Do(() => Engine.Emit(kind, EngineDemo, "meshnet", Web));
        Assert.Single(Questions<DescribeEndpoint>());
    }

    [Theory]
    [InlineData("web")]
    [InlineData("cccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccc")]
    public void A_container_in_another_s_network_stack_is_published_in_that_one_s_endpoint(string owner)
    {
        Start();
        Engine.Details[Mesh.EngineId('d')] = Mesh.Details('d', "app") with { NetworkMode = $"container:{owner}" };
        Do(() => Engine.Emit(EngineEventKind.ContainerStarted, containerId: Mesh.EngineId('d')));
        DescribeSharers described = Assert.Single(Questions<DescribeSharers>());
        Assert.Equal((Endpoint, "app"), (described.Endpoint, Assert.Single(described.Sharers).Name));

        // It stops before the view shows it.
        Do(() => Engine.Emit(EngineEventKind.ContainerDied, containerId: Mesh.EngineId('d')));
        NetworkView demo = View.Networks[Demo];
        EndpointView web = demo.Endpoints[Endpoint];
        View = View.With(demo with { Endpoints = demo.Endpoints.Put(web with { Record = web.Record with { Sharers = described.Sharers } }) });
        Assert.Empty(Questions<DescribeSharers>()[^1].Sharers);
    }

    [Theory]
    [InlineData("runsc", 1)]
    [InlineData("io.containerd.kata.v2", 1)]
    [InlineData("runc", 0)]
    [InlineData("nvidia", 0)]
    public void A_runtime_with_its_own_network_stack_is_a_problem_while_its_container_runs(string runtime, int problems)
    {
        Start();
        Inspectable();
        Engine.Details[Web] = Engine.Details[Web] with { Runtime = runtime };

        Do(() => Engine.Emit(EngineEventKind.ContainerStarted, containerId: Web));
        Assert.Equal(problems, Reported().Count(problem => problem.Message.StartsWith($"container web uses the runtime {runtime},", StringComparison.Ordinal)));

        Do(() => Engine.Emit(EngineEventKind.ContainerDied, containerId: Web));
        Assert.Empty(Reported());

        IEnumerable<Problem> Reported() => ProblemBoard.Of(Sys).Reported.Where(problem => problem.Type == RuntimeProblems.Unsupported);
    }

    [Fact]
    public void What_the_mesh_knows_already_is_not_told_again()
    {
        Start();
        Inspectable();
        EndpointView known = View.Networks[Demo].Endpoints[Endpoint];
        EndpointRecord record = known.Record with { Aliases = ["cccccccccccc"], Health = EndpointHealth.Healthy };
        View = View.With(View.Networks[Demo] with { Endpoints = View.Networks[Demo].Endpoints.Put(known with { Record = record }) });
        Do(() => Engine.Emit(EngineEventKind.ContainerStarted, containerId: Web));
        Assert.Contains($"inspect {Web[0]}", Engine.Calls);
        Assert.Empty(Questions<DescribeEndpoint>());
    }

    [Fact]
    public void Many_events_while_the_container_is_locked_are_one_more_inspection()
    {
        Start();
        Inspectable();
        Engine.Hold($"inspect {Web[0]}");
        for (int number = 0; number < 10; number++)
        {
            Do(() => Engine.Emit(EngineEventKind.ContainerHealthChanged, containerId: Web));
        }

        Do(() => Engine.Release($"inspect {Web[0]}"));
        Assert.Equal(2, Engine.Calls.Count(call => call == $"inspect {Web[0]}"));
    }

    [Fact]
    public void An_event_costs_one_inspection_and_a_signal_or_a_listing_none()
    {
        ShareName();
        Inspectable();
        StartWithWeb();
        Engine.Calls.Clear();
        Do(() => Engine.Emit(EngineEventKind.ContainerHealthChanged, containerId: Web));
        Do(() => Engine.EmitSignal(Web, 1));
        Advance(TimeSpan.FromMinutes(2));
        Assert.Single(Engine.Calls, $"inspect {Web[0]}");
    }

    [Fact]
    public void An_inspection_that_fails_is_repeated()
    {
        Start();
        Inspectable();
        Engine.Refusals[$"inspect {Web[0]}"] = "Docker did not answer within 2 s";
        Do(() => Engine.Emit(EngineEventKind.ContainerStarted, containerId: Web));
        Engine.Refusals.Clear();
        Advance(TimeSpan.FromSeconds(1));
        Assert.Single(Questions<DescribeEndpoint>());
    }

    [Fact]
    public void An_inspection_that_keeps_failing_is_given_up_with_a_word()
    {
        Start();
        Engine.Refusals[$"inspect {Web[0]}"] = "Docker did not answer within 2 s";
        Do(() => Engine.Emit(EngineEventKind.ContainerStarted, containerId: Web));
        Advance(TimeSpan.FromMinutes(5));
        Assert.Equal(6, Engine.Calls.Count(call => call == $"inspect {Web[0]}"));
        Assert.Equal($"container {Web} could not be inspected: Docker did not answer within 2 s: to see more, run 'docker inspect {Web}'", Assert.Single(Notices));
    }

    [Fact]
    public void At_the_start_every_running_container_of_ours_is_described_also_when_the_mesh_comes_later()
    {
        Inspectable();
        Engine.Containers.Add(Mesh.Container('c', "web", mode: "demo") with { Networks = [EngineDemo] });
        Answers[typeof(GetMeshView)] = _ => null;
        Start();
        Assert.Empty(Questions<DescribeEndpoint>());
        View = View with { Revision = 99 };
        Assert.Single(Questions<DescribeEndpoint>());
    }

    [Fact]
    public void A_rename_that_no_event_told_of_shows_in_the_next_list()
    {
        Start();
        Inspectable();
        Engine.Networks[0] = Engine.Networks[0] with { Attachments = [new(EngineEndpointId, Web, "shop", "10.50.0.2")] };
        Advance(TimeSpan.FromSeconds(30));
        Assert.Single(Questions<DescribeEndpoint>());
    }

    [Fact]
    public void A_container_that_the_mesh_never_gets_to_know_is_said_at_the_second_list()
    {
        Engine.Containers.Add(Mesh.Container('c', "web", mode: "demo"));
        View = Mesh.Empty.With(Mesh.Network(Demo, "demo")).Bound(EngineDemo, Demo);
        Start();
        Assert.Empty(Problems);
        Advance(TimeSpan.FromSeconds(31));
        Assert.Equal("docker restart web", Assert.Single(Reported()).Remedy);
    }

    [Fact]
    public void A_labelled_containers_health_and_new_name_are_told()
    {
        EndpointId endpoint = LabelEndpoint.Of(Web, "demo");
        View = View.WithEndpoint(Demo, endpoint, Web, "web");
        Engine.Details[Web] = Mesh.Details('c', "shop", health: EndpointHealth.Unhealthy) with
        {
            Labels = Mesh.Labels(("meshnet.network", "demo"), ("meshnet.aliases", "www")),
        };
        Start();
        Do(() => Engine.Emit(EngineEventKind.ContainerHealthChanged, containerId: Web));
        DescribeEndpoint described = Assert.Single(Questions<DescribeEndpoint>());
        Assert.Equal((endpoint, "shop", EndpointHealth.Unhealthy), (described.Endpoint, described.Name, described.Health));
        Assert.Equal(["www", "cccccccccccc"], described.Aliases.AsEnumerable());
    }

    [Fact]
    public void A_labelled_container_that_is_attached_after_its_inspection_is_described_then()
    {
        Engine.Details[Web] = Mesh.Details('c', "web") with { Labels = Mesh.Labels(("meshnet.network", "demo"), ("meshnet.ingress", "9031:80")) };
        Start();
        Do(() => Engine.Emit(EngineEventKind.ContainerStarted, containerId: Web));
        Assert.Empty(Questions<DescribeEndpoint>());

        Do(() => Sys.EventStream.Publish(View.WithEndpoint(Demo, LabelEndpoint.Of(Web, "demo"), Web, "web")));

        Assert.Equal(9031, Assert.Single(Assert.Single(Questions<DescribeEndpoint>()).Ingress).Port);
    }

    [Fact]
    public void Services_are_names_on_a_network_of_docker_and_on_one_of_a_label()
    {
        EndpointId labelled = LabelEndpoint.Of(Web, "other");
        View = View.With(Mesh.Network(Mesh.Net(8), "other")).WithEndpoint(Mesh.Net(8), labelled, Web, "web");
        Inspectable(aliases: ["www"]);
        Engine.Details[Web] = Engine.Details[Web] with
        {
            Labels = Mesh.Labels(("meshnet.network", "other"), ("meshnet.service", "shop, front")),
        };
        Start();
        Do(() => Engine.Emit(EngineEventKind.ContainerStarted, containerId: Web));
        Assert.Equal(
            [(Endpoint, "www shop front cccccccccccc"), (labelled, "shop front cccccccccccc")],
            Questions<DescribeEndpoint>().Select(described => (described.Endpoint, string.Join(' ', described.Aliases))));
    }

    [Fact]
    public void Exposed_ports_are_told_as_ranges()
    {
        Inspectable();
        Engine.Details[Web] = Engine.Details[Web] with
        {
            ExposedPorts = ["8081/tcp", "80/tcp", "8080/tcp", "53/udp", "8082/tcp", "8082/udp"],
        };
        Start();
        Do(() => Engine.Emit(EngineEventKind.ContainerStarted, containerId: Web));
        Assert.Equal(
            [new("tcp", 80, 80), new("tcp", 8080, 8082), new("udp", 53, 53), new("udp", 8082, 8082)],
            Assert.Single(Questions<DescribeEndpoint>()).Ports.AsEnumerable());
    }

    [Fact]
    public void Exposed_ports_may_be_written_as_compose_2_passes_them_on()
    {
        Inspectable();
        Engine.Details[Web] = Engine.Details[Web] with { ExposedPorts = ["80", "80/tcp", "8000-8010", "8005/TCP", "53-54/udp", "9-1", "http", "0"] };
        Start();
        Do(() => Engine.Emit(EngineEventKind.ContainerStarted, containerId: Web));
        Assert.Equal([new("tcp", 80, 80), new("tcp", 8000, 8010), new("udp", 53, 54)], Assert.Single(Questions<DescribeEndpoint>()).Ports.AsEnumerable());
    }

    [Fact]
    public void More_ports_than_a_record_takes_are_said()
    {
        Inspectable();
        Engine.Details[Web] = Engine.Details[Web] with { ExposedPorts = [.. Enumerable.Range(1, 65).Select(port => $"{2 * port}/tcp")] };
        Start();
        Do(() => Engine.Emit(EngineEventKind.ContainerStarted, containerId: Web));
        Assert.Equal(64, Assert.Single(Questions<DescribeEndpoint>()).Ports.Length);
        Assert.Contains("exposes 65 port ranges", Assert.Single(Notices), StringComparison.Ordinal);
    }

    [Fact]
    public void What_a_container_lets_in_is_told_and_so_is_what_cannot_be_read()
    {
        Inspectable();
        Engine.Details[Web] = Engine.Details[Web] with { Labels = Engine.Details[Web].Labels.SetItem("meshnet.allow", "from:shop tcp/80, everybody") };
        Start();
        Do(() => Engine.Emit(EngineEventKind.ContainerStarted, containerId: Web));
        Assert.Equal([new("shop", "tcp", 80)], Assert.Single(Questions<DescribeEndpoint>()).Allow!.Value.AsEnumerable());
        Assert.Contains("the label meshnet.allow has the invalid entry 'everybody'", Assert.Single(LabelWarnings), StringComparison.Ordinal);
    }

    [Fact]
    public void A_label_of_ports_that_cannot_be_had_is_told_although_it_changes_nothing()
    {
        Inspectable();
        Engine.Details[Web] = Engine.Details[Web] with { Labels = Engine.Details[Web].Labels.SetItem("meshnet.ingress", "80:8080, http") };
        Start();
        Do(() => Engine.Emit(EngineEventKind.ContainerStarted, containerId: Web));
        Assert.Equal([new("tcp", 80, 8080)], Assert.Single(Questions<DescribeEndpoint>()).Ingress.AsEnumerable());
        Assert.Contains("the label meshnet.ingress has the invalid entry 'http'", Assert.Single(LabelWarnings), StringComparison.Ordinal);

        string alone = Mesh.EngineId('d');
        Engine.Details[alone] = Mesh.Details('d', "alone") with { Labels = Mesh.Labels(("meshnet.ingress", "80")) };
        Do(() => Engine.Emit(EngineEventKind.ContainerStarted, containerId: alone));
        Do(() => Engine.Emit(EngineEventKind.ContainerDied, containerId: Web));
        Assert.Contains("container alone: the label meshnet.ingress does nothing", Assert.Single(LabelWarnings), StringComparison.Ordinal);
    }

    private IEnumerable<string> LabelWarnings => MeshNet.Actors.Health.ProblemBoard.Of(Sys).Reported
        .Where(problem => problem.Type.Code.StartsWith("label-", StringComparison.Ordinal))
        .Select(problem => $"{problem}");

    [Theory]
    [InlineData(15, true)]
    [InlineData(9, true)]
    [InlineData(3, true)]
    [InlineData(1, false)]
    public void A_signal_that_ends_a_container_takes_it_out_of_shared_names(int signal, bool expected)
    {
        ShareName();
        Inspectable();
        Engine.Details[Web] = Engine.Details[Web] with { StopSignal = 3 };
        StartWithWeb();
        Do(() => Engine.EmitSignal(Web, signal));
        Assert.Equal(expected ? [EndpointHealth.Stopping] : [], Healths());
    }

    [Fact]
    public void The_end_of_a_container_that_shares_no_name_is_not_told_before()
    {
        Inspectable();
        Start();
        Do(() => Engine.NoteSignal(Web));
        Do(() => Engine.EmitSignal(Web, 15));
        Assert.Empty(Healths());
    }

    [Fact]
    public void A_container_leaves_shared_names_before_its_signal_and_comes_back_if_that_was_another()
    {
        ShareName();
        Inspectable();
        StartWithWeb();
        Do(() => Engine.NoteSignal(Web));
        Assert.Equal([EndpointHealth.Stopping], Healths());
        Do(() => Engine.EmitSignal(Web, 1));
        Do(() => Engine.NoteSignal(Web));
        Assert.Equal([EndpointHealth.Stopping, EndpointHealth.Healthy], Healths());
        Do(() => Engine.EmitSignal(Web, 15));
        Assert.Equal([EndpointHealth.Stopping, EndpointHealth.Healthy, EndpointHealth.Stopping], Healths());
    }

    [Theory]
    [InlineData(1, false, true)]
    [InlineData(2, true, true)]
    [InlineData(1, true, false)]
    [InlineData(0, false, false)]
    public void Any_signal_is_a_stop_while_a_docker_stop_waits_for_it(int stops, bool isOtherStopping, bool isStop)
    {
        ShareName();
        Inspectable();
        StartWithWeb();
        Engine.Activity = new(Removals: 0, IsPruneRemoving: false, stops);
        if (isOtherStopping)
        {
            Do(() => Engine.EmitSignal(Mesh.EngineId('9'), 15));
        }

        Do(() => Engine.EmitSignal(Web, 2));
        Advance(TimeSpan.FromSeconds(8));
        Assert.Equal(isStop ? [EndpointHealth.Stopping] : [], Healths());

        Engine.Activity = Engine.Activity with { Stops = 0 };
        Advance(TimeSpan.FromSeconds(2));
        Assert.Equal(isStop ? [EndpointHealth.Stopping, EndpointHealth.Healthy] : [], Healths());
    }

    [Fact]
    public void A_container_that_is_stopping_still_lets_in_only_whom_it_did()
    {
        ShareName();
        EndpointView known = View.Networks[Demo].Endpoints[Endpoint];
        EndpointRecord record = known.Record with { Allow = [new("shop", "tcp", 80)] };
        View = View.With(View.Networks[Demo] with { Endpoints = View.Networks[Demo].Endpoints.Put(known with { Record = record }) });
        Start();
        Do(() => Engine.EmitSignal(Web, 15));
        Assert.Equal(record.Allow!.Value.AsEnumerable(), Assert.Single(Questions<DescribeEndpoint>()).Allow!.Value);
    }

    [Fact]
    public void A_signal_that_is_noted_and_never_sent_changes_nothing_for_long()
    {
        ShareName();
        Inspectable();
        StartWithWeb();
        Do(() => Engine.NoteSignal(Web));
        Advance(TimeSpan.FromSeconds(6));
        Assert.Equal([EndpointHealth.Stopping, EndpointHealth.Healthy], Healths());
    }

    [Fact]
    public void A_container_that_is_stopping_stays_so_whatever_its_health_check_says_until_it_starts_again()
    {
        ShareName();
        Inspectable();
        Start();
        Do(() => Engine.EmitSignal(Web, 15));
        Do(() => Engine.Emit(EngineEventKind.ContainerHealthChanged, containerId: Web));
        Do(() => Engine.Emit(EngineEventKind.ContainerDied, containerId: Web));
        Do(() => Engine.Emit(EngineEventKind.ContainerStarted, containerId: Web));
        Assert.Equal([EndpointHealth.Stopping, EndpointHealth.Stopping, EndpointHealth.Healthy], Healths());
    }

    [Fact]
    public void A_container_that_goes_on_in_spite_of_the_signal_is_taken_back()
    {
        ShareName();
        Inspectable();
        StartWithWeb();
        Do(() => Engine.EmitSignal(Web, 15));
        Advance(TimeSpan.FromMinutes(6));
        Assert.Equal([EndpointHealth.Stopping, EndpointHealth.Healthy], Healths().Distinct());
    }

    [Fact]
    public void Only_labels_with_a_configured_prefix_are_replicated()
    {
        Labelled(("traefik.enable", "true"), ("Traefik.tags", "a"), ("db.password", "secret"), ("my.traefik.x", "y"));
        Start(ForTraefik);
        Do(() => Engine.Emit(EngineEventKind.ContainerStarted, containerId: Web));
        Assert.Equal(["Traefik.tags", "traefik.enable"], Assert.Single(Questions<DescribeEndpoint>()).Labels.Decode().Keys);
        Assert.Empty(Reported());
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(1, true)]
    public void The_largest_label_is_omitted_beyond_the_limit_which_is_a_problem_while_the_container_runs(int excess, bool isOmitted)
    {
        Labelled(("traefik.a", new string('s', LabelSelection.BytesMax - "traefik.atraefik.zé".Length - 1 + excess)), ("traefik.z", "é"));
        Start(ForTraefik);
        Do(() => Engine.Emit(EngineEventKind.ContainerStarted, containerId: Web));

        Assert.Equal(
            isOmitted ? ["traefik.enable"] : ["traefik.a", "traefik.z"],
            Assert.Single(Questions<DescribeEndpoint>()).Labels.Decode().Keys);
        Assert.Equal(
            isOmitted ? ["the replicated labels of container web exceed 16384 bytes, so the mesh's Docker API lacks traefik.a"] : [],
            Reported().Select(problem => problem.Message.Split(':')[0]));
        Do(() => Engine.Emit(EngineEventKind.ContainerDied, containerId: Web));
        Assert.Empty(Reported());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_container_with_labels_is_drained_at_its_signal_and_before_if_it_has_a_replica(bool hasReplica)
    {
        ContainerLabels labels = ContainerLabels.Of(Mesh.Labels(("traefik.enable", "true")));
        View = View.WithEndpoint(Demo, new EndpointId(5), Mesh.EngineId('d'), "other", owner: new NodeId(99));
        foreach (EndpointView known in View.Networks[Demo].Endpoints.Values.Where(known => hasReplica || known.Id == Endpoint))
        {
            View = View.With(View.Networks[Demo] with { Endpoints = View.Networks[Demo].Endpoints.Put(known with { Record = known.Record with { Labels = labels } }) });
        }

        Start(ForTraefik);
        Do(() => Engine.NoteSignal(Web));
        Assert.Equal(hasReplica ? [EndpointHealth.Stopping] : [], Healths());
        Do(() => Engine.EmitSignal(Web, 15));
        Assert.Equal((EndpointHealth.Stopping, labels), Questions<DescribeEndpoint>().Select(described => (described.Health, described.Labels)).Single());
    }

    private static DockerOptions ForTraefik => new() { LabelPrefixes = ["traefik."] };

    [Theory]
    [InlineData(true, EndpointHealth.None, EndpointHealth.NotListening, EndpointHealth.None)]
    [InlineData(true, EndpointHealth.Starting, EndpointHealth.Starting, EndpointHealth.Listening)]
    [InlineData(true, EndpointHealth.Healthy, EndpointHealth.Healthy, EndpointHealth.Healthy)]
    [InlineData(false, EndpointHealth.None, EndpointHealth.None, EndpointHealth.None)]
    public void A_replica_is_ready_once_it_listens(
        bool hasReplica, EndpointHealth byDocker, EndpointHealth before, EndpointHealth after)
    {
        StartServer(hasReplica, byDocker);
        Assert.Equal(before, Healths().Last());
        Engine.Listening = [443];
        Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(after, Healths().Last());
    }

    [Fact]
    public void A_replica_that_never_listens_is_held_back_only_for_a_while()
    {
        StartServer(hasReplica: true, EndpointHealth.None);
        Advance(TimeSpan.FromSeconds(ListenWatch.WatchSecondsMax - 2));
        Assert.Equal(EndpointHealth.NotListening, Healths().Last());
        Advance(TimeSpan.FromSeconds(4));
        Assert.Equal(EndpointHealth.None, Healths().Last());
    }

    [Theory]
    [InlineData(true, EndpointHealth.None)]
    [InlineData(false, EndpointHealth.None)]
    [InlineData(false, EndpointHealth.Healthy)]
    public void A_server_in_a_family_that_its_network_lacks_does_not_listen(bool hasReplica, EndpointHealth byDocker)
    {
        Engine.ListeningFamily = AddressFamily.InterNetworkV6;
        StartServer(hasReplica, byDocker, port: 80);
        Advance(TimeSpan.FromSeconds(ListenWatch.WatchSecondsMax + 10));
        Assert.Equal(EndpointHealth.NotListening, Healths().Last());
        Engine.ListeningFamily = AddressFamily.InterNetwork;
        Advance(TimeSpan.FromSeconds(6));
        Assert.Equal(byDocker, Healths().Last());
    }

    private void StartServer(bool hasReplica, EndpointHealth health, ushort port = 22)
    {
        if (hasReplica)
        {
            ShareName();
        }

        Engine.Listening = [port];
        Inspectable();
        Engine.Details[Web] = Engine.Details[Web] with
        {
            Health = health,
            ExposedPorts = ["80/tcp", "443/tcp"],
            Endpoints = [new(EngineDemo, EngineEndpointId, []) { NetworkName = "demo" }],
        };
        Engine.Containers.Add(Mesh.Container('c', "web", mode: "demo"));
        Start();
    }

    private void StartWithWeb()
    {
        Engine.Containers.Add(Mesh.Container('c', "web", mode: "demo"));
        Start();
        Asked.Clear();
    }

    private void Labelled(params (string, string)[] labels)
    {
        Inspectable();
        Engine.Details[Web] = Engine.Details[Web] with { Labels = Mesh.Labels(labels) };
    }

    /// <summary>A container of another host answers to the same name.</summary>
    private void ShareName() => View = View.WithEndpoint(Demo, new EndpointId(5), Mesh.EngineId('d'), "WEB", owner: new NodeId(99));

    private IEnumerable<EndpointHealth> Healths() => Questions<DescribeEndpoint>().Select(described => described.Health);

    private void Inspectable(params string[] aliases) =>
        Engine.Details[Web] = Mesh.Details('c', "web", health: EndpointHealth.Healthy, endpoints: new EngineEndpoint(EngineDemo, EngineEndpointId, [.. aliases]));
}
