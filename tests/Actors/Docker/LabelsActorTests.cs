using MeshNet.Actors.Docker.Labels;
using MeshNet.Protocol.Containers;

namespace MeshNet.Actors.Tests.Docker;

public sealed class LabelsActorTests : LabelsTestKit
{
    public LabelsActorTests() => Actors = Actors with { JoinHooks = [Peer("containers")] };

    private NameSandbox Announced => Questions<ContainerJoining>()[^1].Sandbox!;

    [Fact]
    public void A_starting_container_is_attached_before_the_engine_tells_its_process()
    {
        Start();
        Starting(process: 41);
        Engine.Hold($"inspect {Web[0]}");
        Do(() => Engine.Emit(EngineEventKind.NetworkConnected, Mesh.EngineId('0'), "null", Web));

        AttachContainer attach = Assert.Single(Questions<AttachContainer>());
        Assert.Equal(("demo", Endpoint, "web", Web, 0x0A320002u), (attach.NetworkName, attach.Endpoint, attach.Name, attach.ContainerId, attach.Address));
        Assert.Equal(["www", "cccccccccccc"], attach.Aliases.AsEnumerable());
        Assert.Equal(
            [
                new AttachLink(Demo, new(Endpoint, 0x0A320002, MacAddress.Zero), 41),
                new ConnectGatewayBridge(Endpoint, Web, 41, []),
                new ServeSandbox(Endpoint),
            ],
            Asked.SkipWhile(question => question is not AttachLink).Where(one => one is not ContainerJoining));
        Assert.Equal(new("/proc/41/ns/net", false, $"/var/lib/docker/containers/{Web}/resolv.conf"), Announced);
    }

    [Theory]
    [InlineData("meshnet.", true, EndpointHealth.Joining)]
    [InlineData("traefik.", true, EndpointHealth.Joining)]
    [InlineData("meshnet.", false, EndpointHealth.Joining)]
    [InlineData("traefik.", false, EndpointHealth.None)]
    public void A_container_with_an_alias_or_replicated_labels_is_joining_until_it_is_described(
        string prefix, bool hasAlias, EndpointHealth health)
    {
        Start(new() { LabelPrefixes = [prefix] });
        Engine.Containers.Add(hasAlias ? Created : Created with { Labels = Created.Labels.Remove("meshnet.aliases") });
        Engine.Processes[Web] = 41;
        Connect();
        Assert.Equal(health, Assert.Single(Questions<AttachContainer>()).Health);
    }

    /// <summary>It makes no resolver file for a container without a network, and has no network "none" that it could be connected to.</summary>
    [Fact]
    public void A_container_that_podman_starts_is_attached_before_it_runs()
    {
        Engine.Version = "Podman 5.8.2";
        Start();
        Starting(process: 41);
        Engine.Hold($"inspect {Web[0]}");
        Do(() => Engine.Emit(EngineEventKind.ContainerPrepared, containerId: Web));
        Assert.Equal(new("/proc/41/ns/net", false, null), Announced);
    }

    [Fact]
    public void The_ports_follow_with_the_engines_word()
    {
        Start();
        Starting(process: 41);
        Engine.Details[Web] = Mesh.Details('c', "web", 41) with { Ports = [new("80/tcp", "", "8080")] };
        Connect();

        ConnectGatewayBridge[] requests = Questions<ConnectGatewayBridge>();
        Assert.Equal(2, requests.Length);
        Assert.Empty(requests[0].Ports);
        Assert.Equal(new PublishedPort("tcp", null, 8080, 80), Assert.Single(requests[1].Ports));
        Assert.Equal(("web", "demo", "10.50.0.2", "attached", ""), Line());
    }

    [Fact]
    public void Where_no_process_is_found_early_the_engine_is_asked()
    {
        Start();
        Starting(process: 0);
        Engine.Details[Web] = Mesh.Details('c', "web", 77) with { ResolverFile = "/elsewhere/resolv.conf" };
        Connect();
        Assert.Equal(77, Assert.Single(Questions<AttachLink>()).ProcessId);
        Assert.Equal("/elsewhere/resolv.conf", Announced.ResolverFile);
    }

    [Theory]
    [InlineData("/etc/resolv.conf", true)]
    [InlineData("/var/lib/docker/containers/another/resolv.conf", true)]
    [InlineData("/run/containers/storage/overlay-containers/ID/userdata/resolv.conf", false)]
    public void Only_a_resolver_file_that_the_engine_made_for_the_container_may_be_written(string path, bool isForeign)
    {
        string file = path.Replace("ID", Web, StringComparison.Ordinal);
        Start();
        Starting(process: 41);
        Engine.Details[Web] = Mesh.Details('c', "web", 41) with { ResolverFile = file };
        Connect();

        Assert.Equal((file, isForeign), (Announced.ResolverFile, Announced.IsResolverFileForeign));
    }

    [Fact]
    public void A_process_that_was_gone_again_is_replaced_by_the_engines()
    {
        Answers[typeof(AttachLink)] = question => ((AttachLink)question).ProcessId == 41
            ? new Refused("the container's process 41 is gone", RefusalCode.StepFailed)
            : new LinkReady(Endpoint, "mn1");
        Start();
        Starting(process: 41);
        Engine.Details[Web] = Mesh.Details('c', "web", 42);
        Connect();
        Assert.Equal([41, 42], Questions<AttachLink>().Select(attach => attach.ProcessId));
        Assert.Equal("attached", Line().State);
    }

    [Fact]
    public void A_container_without_the_label_is_left_alone()
    {
        Start();
        Engine.Containers.Add(Mesh.Container('c', "web"));
        Connect();
        Do(() => Engine.Emit(EngineEventKind.ContainerStarted, containerId: Web));
        Assert.Empty(Questions<AttachContainer>());
        Assert.Empty(Status.Containers);
    }

    [Fact]
    public void A_label_that_cannot_be_followed_is_said_and_nothing_is_done()
    {
        Start();
        Engine.Containers.Add(Mesh.Container('c', "web", mode: "host", labels: [("meshnet.network", "demo")]));
        Do(() => Engine.Emit(EngineEventKind.ContainerStarted, containerId: Web));
        Advance(TimeSpan.FromMinutes(5));
        Assert.Empty(Questions<AttachContainer>());
        Assert.Equal("failed", Line().State);
        Assert.Equal((LabelProblems.Invalid, "web", "docker rm -f web"), (Problem.Type, Problem.Subject, Problem.Remedy));
        Assert.Contains("use --network none or a network", Problem.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void That_starts_are_no_longer_seen_is_said()
    {
        Start();
        Do(() => Engine.HideStarts("watch /run/containerd: No space left on device (ENOSPC)"));
        Assert.Contains(
            "may run briefly without their network: watch /run/containerd: No space left on device (ENOSPC)",
            Assert.Single(Notices),
            StringComparison.Ordinal);
    }

    [Fact]
    public void Beside_a_network_of_docker_s_it_is_attached_once_it_runs_with_docker_s_resolver_behind()
    {
        Start();
        Engine.Containers.Add(Mesh.Container('c', "web", mode: "backend", labels: [("meshnet.network", "demo"), ("meshnet.publish", "8080:80")]));
        Engine.Details[Web] = Mesh.Details('c', "web", 77) with { SandboxPath = "/run/docker/netns/77", Ports = [new("90/tcp", "", "9090")] };
        Do(() => Engine.Emit(EngineEventKind.ContainerStarted, containerId: Web));

        Assert.Equal(77, Assert.Single(Questions<AttachLink>()).ProcessId);
        // What was asked of Docker is published by Docker.
        Assert.Equal(new PublishedPort("tcp", null, 8080, 80), Assert.Single(Assert.Single(Questions<ConnectGatewayBridge>()).Ports));
        Assert.Equal(new("/run/docker/netns/77", true, null), Announced);
        Assert.Equal("attached", Line().State);
    }

    [Fact]
    public void On_several_networks_what_one_refuses_leaves_it_the_others()
    {
        NetworkId other = Mesh.Net(8);
        View = View.With(Mesh.Network(other, "other", "10.60.0.0/24"));
        Answers[typeof(AttachContainer)] = question => ((AttachContainer)question) is { NetworkName: "other" } attach
            ? new EndpointBound(other, attach.Endpoint, attach.Address ?? 0, attach.Mac ?? MacAddress.Zero)
            : new Refused("network demo has no free address", RefusalCode.StepFailed);
        Start();
        Engine.Containers.Add(Mesh.Container('c', "web", labels: [
            ("meshnet.network", "demo,other"), ("meshnet.ip", "10.60.0.9"), ("meshnet.mac", "02:42:ac:11:00:02,02:42:ac:11:00:03")]));
        Engine.Details[Web] = Mesh.Details('c', "web", 77);
        Do(() => Engine.Emit(EngineEventKind.ContainerStarted, containerId: Web));

        AttachContainer[] asked = Questions<AttachContainer>();
        Assert.Equal([null, 0x0A3C0009u], asked.Select(attach => attach.Address));
        Assert.Equal(["02:42:ac:11:00:02", "02:42:ac:11:00:03"], asked.Select(attach => attach.Mac.ToString()));
        Assert.Equal(other, Assert.Single(Questions<AttachLink>()).Network);
        Assert.Equal(("web", "demo,other", "10.60.0.9", "failed", "network demo has no free address"), Line());
        Assert.Equal("container web: network demo has no free address", Problem.Message);
    }

    [Fact]
    public void A_port_that_is_taken_costs_the_port_and_not_the_way_out()
    {
        Answers[typeof(ConnectGatewayBridge)] = question => ((ConnectGatewayBridge)question).Ports.IsEmpty
            ? Acknowledged.Instance
            : new Refused("host port 8080/tcp is taken", RefusalCode.StepFailed);
        Start();
        Engine.Containers.Add(Mesh.Container('c', "web", labels: [("meshnet.network", "demo"), ("meshnet.publish", "8080:80")]));
        Engine.Details[Web] = Mesh.Details('c', "web", 77);
        Do(() => Engine.Emit(EngineEventKind.ContainerStarted, containerId: Web));

        Assert.Equal([1, 0], Questions<ConnectGatewayBridge>().Select(request => request.Ports.Length));
        Assert.Single(Questions<ServeSandbox>());
        Assert.Contains("its ports are not published: host port 8080/tcp is taken: free the port, or 'docker rm -f web'", Line().Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("meshnet.wach", Severity.Warning, "did you mean meshnet.watch")]
    [InlineData("meshnet.alias", Severity.Warning, "does nothing without")]
    [InlineData("meshnet.netwrk", Severity.Critical, "not attached")]
    public void Only_a_container_that_lacks_a_network_is_called_not_attached(string label, Severity rank, string says)
    {
        Start();
        Engine.Containers.Add(Mesh.Container('c', "web", labels: [(label, "demo")]) with { NetworkMode = "demo" });
        Do(() => Engine.Emit(EngineEventKind.ContainerStarted, containerId: Web));

        Assert.Equal(("label-invalid", rank), (Problem.Type.Code, Problem.Type.Severity));
        Assert.Contains(says, Problem.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void An_unknown_label_is_a_problem_of_a_container_that_is_attached()
    {
        Start();
        Engine.Containers.Add(Mesh.Container('c', "web", labels: [("meshnet.network", "demo"), ("meshnet.alais", "www")]));
        Engine.Details[Web] = Mesh.Details('c', "web", 77);
        Do(() => Engine.Emit(EngineEventKind.ContainerStarted, containerId: Web));

        Assert.Equal("attached", Line().State);
        Assert.Contains("did you mean meshnet.alias?", Line().Error, StringComparison.Ordinal);
        Assert.Equal((LabelProblems.Ignored, "docker inspect web"), (Problem.Type, Problem.Remedy));
        Assert.Contains("meshnet.alais", Problem.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_network_that_comes_later_is_joined_when_it_comes()
    {
        View = Mesh.Empty;
        Answers[typeof(AttachContainer)] = _ => new Refused("network demo not found: see 'meshnet network ls'", RefusalCode.StepFailed);
        Start();
        Starting(process: 41);
        Engine.Details[Web] = Mesh.Details('c', "web", 41);
        Connect();
        Assert.Equal(
            ("failed", "container web: network demo not found: see 'meshnet network ls'"), (Line().State, Problem.Message));

        Answers.Clear();
        View = Mesh.Empty.With(Mesh.Network(Demo, "demo"));
        Assert.Equal("attached", Line().State);
    }

    [Fact]
    public void One_that_waited_for_a_rejoin_is_attached_at_once()
    {
        MeshView rejoined = View with { Rejoin = RejoinStage.Finished };
        View = rejoined with { Rejoin = RejoinStage.Pending };
        Answers[typeof(AttachContainer)] = _ => new Refused("run 'meshnet rejoin' here", RefusalCode.StepFailed);
        Start();
        Starting(process: 41);
        Engine.Details[Web] = Mesh.Details('c', "web", 41);
        Connect();
        Advance(TimeSpan.FromSeconds(20));
        Assert.Equal("failed", Line().State);

        Answers.Clear();
        View = rejoined;
        Assert.Equal("attached", Line().State);
    }

    [Fact]
    public void What_is_refused_is_tried_again_more_and_more_rarely()
    {
        Answers[typeof(AttachContainer)] = _ => new Refused("network demo is full", RefusalCode.StepFailed);
        Start(new() { Again = new(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(8)) });
        Starting(process: 41);
        Connect();
        Advance(TimeSpan.FromSeconds(16));
        // At 0, 1, 3, 7 and 15 seconds.
        Assert.Equal(5, Questions<AttachContainer>().Length);
        Assert.Equal(LabelProblems.AttachFailed, Problem.Type);
    }

    [Fact]
    public void A_way_out_that_cannot_be_had_leaves_the_overlay_and_is_tried_again()
    {
        Answers[typeof(ConnectGatewayBridge)] = _ => new Refused("port 8080 is taken by container shop", RefusalCode.StepFailed);
        Start();
        Starting(process: 41);
        Engine.Details[Web] = Mesh.Details('c', "web", 41);
        Connect();
        Assert.Single(Questions<ServeSandbox>());
        Assert.Equal("container web: the container has no egress: port 8080 is taken by container shop", Problem.Message);

        Answers.Clear();
        Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(("attached", ""), (Line().State, Line().Error));
        Assert.Empty(Reported());
    }

    [Fact]
    public void A_containers_hostname_is_an_alias_and_in_its_hosts_file_before_it_runs()
    {
        Engine.Hostname = "queue";
        Start();
        Starting(process: 41);
        Engine.Details[Web] = Mesh.Details('c', "web", 41) with { Hostname = "queue", Domainname = "corp.test" };
        Engine.Hold($"inspect {Web[0]}");
        Connect();
        Assert.Contains("queue", Assert.Single(Questions<AttachContainer>()).Aliases);
        Assert.Equal([new("10.50.0.2", "queue", "")], Engine.HostsEntries);

        Do(() => Engine.Release($"inspect {Web[0]}"));
        Assert.Equal(new("10.50.0.2", "queue", "corp.test"), Engine.HostsEntries[^1]);
    }
}
