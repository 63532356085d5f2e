using MeshNet.Actors.Docker;
using MeshNet.Protocol.Containers;

namespace MeshNet.Actors.Tests.Docker;

/// <summary>What a labelled container has at its first instruction, however the engine orders the steps of its start.</summary>
public sealed class LabelStartTests : EngineTestKit
{
    private static readonly NetworkId Demo = Mesh.Net(7);
    private static readonly string Web = Mesh.EngineId('c');
    private static readonly EndpointId Endpoint = LabelEndpoint.Of(Web, "demo");
    private static readonly EngineContainer Created = Mesh.Container('c', "web", running: false, labels: [("meshnet.network", "demo")]);

    public LabelStartTests()
    {
        View = Mesh.Empty.With(Mesh.Network(Demo, "demo"));
        Engine.Containers.Add(Created);
        Engine.Processes[Web] = 41;
        Engine.Details[Web] = Mesh.Details('c', "web", 41);
    }

    [Theory]
    [InlineData(typeof(AttachContainer))]
    [InlineData(typeof(AttachLink))]
    [InlineData(typeof(ConnectGatewayBridge))]
    [InlineData(typeof(ServeSandbox))]
    public void A_labelled_containers_process_stands_still_until_all_is_there(Type lastAsked)
    {
        Answers[lastAsked] = _ => null;
        Start();
        Do(() => Engine.Begin(Web));
        Assert.Contains(Asked, question => question.GetType() == lastAsked);
        Assert.Equal([Web], Engine.StandStill);
    }

    /// <summary>The engine answers only after the start, and the start waits for the process.</summary>
    [Fact]
    public void A_labelled_containers_process_goes_on_before_the_engine_is_asked()
    {
        Engine.Hold($"inspect {Web[0]}");
        Start();
        Do(() => Engine.Begin(Web));
        Assert.Single(Questions<ServeSandbox>());
        Assert.Contains($"inspect {Web[0]}", Engine.Calls);
        Assert.Empty(Engine.StandStill);
    }

    [Theory]
    [InlineData(typeof(AttachContainer))]
    [InlineData(typeof(AttachLink))]
    public void What_is_refused_lets_it_go_on(Type refused)
    {
        Answers[refused] = _ => new Refused("network demo is full", RefusalCode.StepFailed);
        Start();
        Do(() => Engine.Begin(Web));
        Assert.Contains(Asked, question => question.GetType() == refused);
        Assert.Empty(Engine.StandStill);
    }

    [Fact]
    public void An_end_in_the_middle_lets_it_go_on()
    {
        Answers[typeof(AttachLink)] = _ => null;
        Start();
        Do(() => Engine.Begin(Web));
        Do(() => Engine.Emit(EngineEventKind.ContainerDied, containerId: Web));
        Assert.Empty(Engine.StandStill);
    }

    [Fact]
    public void A_restart_during_the_release_is_held_from_its_begin()
    {
        Start();
        Do(() => Engine.Begin(Web));
        View = View.WithEndpoint(Demo, Endpoint, Web, "web");
        Answers[typeof(DeleteEndpoint)] = _ => null;
        Asked.Clear();
        Engine.Emit(EngineEventKind.ContainerDied, containerId: Web);
        Do(() => Engine.Begin(Web));
        Assert.Empty(Questions<AttachContainer>());
        Assert.Equal([Web], Engine.StandStill);

        Advance(TimeSpan.FromSeconds(11));
        Assert.Single(Questions<AttachContainer>());
        Assert.Empty(Engine.StandStill);
        Assert.Equal("attached", Assert.Single(Status.Containers).State);
    }

    /// <summary>Adopting it would wait for the inspection, which the engine answers only after the first instruction of the next run.</summary>
    [Fact]
    public void A_restart_is_held_although_a_list_still_shows_the_former_run()
    {
        Start();
        Do(() => Engine.Begin(Web));
        Engine.Containers[0] = Created with { Running = true };
        Do(() => Engine.Emit(EngineEventKind.ContainerDied, containerId: Web));
        Engine.Hold($"inspect {Web[0]}");
        Do(() => Events.Tell(new ListingWanted(), TestActor));
        Advance(TimeSpan.FromSeconds(2));

        Answers[typeof(ServeSandbox)] = _ => null;
        Do(() => Engine.Begin(Web));

        Assert.Equal([Web], Engine.StandStill);
    }

    [Fact]
    public void A_restart_is_held_although_the_exit_of_the_run_before_is_reported_late()
    {
        Start();
        Do(() => Engine.Begin(Web));
        Engine.EndProcess(Web);
        Engine.Processes[Web] = 42;
        Answers[typeof(ServeSandbox)] = _ => null;

        Do(() => Engine.Begin(Web));
        Assert.Equal(42, Questions<AttachLink>().Last().ProcessId);
        Asked.Clear();
        Do(() => Engine.EmitLate(EngineEventKind.ContainerDied, containerId: Web));

        Assert.Equal([Web], Engine.StandStill);
        Assert.Empty(Asked);
    }

    [Fact]
    public void A_late_event_of_its_own_start_does_not_take_the_network_from_a_running_container()
    {
        Start();
        Do(() => Engine.Begin(Web));
        Asked.Clear();

        Do(() => Engine.EmitLate(EngineEventKind.NetworkConnected, Mesh.EngineId('0'), "null", Web));

        Assert.Empty(Asked);
    }

    /// <summary>Only one tracer can hold a process, so a search that went on would keep the next start from being held.</summary>
    [Fact]
    public void A_search_that_is_given_up_ends()
    {
        Engine.Hold($"process {Web[0]}");
        Start();
        Do(() => Engine.Begin(Web));

        Do(() => Engine.Emit(EngineEventKind.ContainerDestroyed, containerId: Web));

        Assert.True(Assert.Single(Engine.Searches).IsCancellationRequested);
    }

    /// <summary>Docker 26 starts a container in this order, and then rewrites its hosts file, so only DNS can answer at the first instruction.</summary>
    [Fact]
    public void A_hostname_that_is_written_after_the_first_event_is_an_alias_before_it_runs()
    {
        Engine.Hold($"process {Web[0]}");
        Answers[typeof(ServeSandbox)] = _ => null;
        Start();
        Do(() => Engine.Emit(EngineEventKind.NetworkConnected, Mesh.EngineId('0'), "null", Web));

        Engine.Hostname = "queue";
        Do(() => Engine.Release($"process {Web[0]}"));

        Assert.Contains("queue", Assert.Single(Questions<AttachContainer>()).Aliases);
        Assert.Equal([Web], Engine.StandStill);
    }

    [Fact]
    public void A_process_that_is_found_after_its_first_instruction_leaves_a_notice()
    {
        Engine.HoldIsLate = true;
        Start();
        Do(() => Engine.Begin(Web));
        Assert.Equal("attached", Assert.Single(Status.Containers).State);
        Assert.Contains("had already begun", Assert.Single(Notices), StringComparison.Ordinal);
    }

    /// <summary>A late word of the start that it already knows must not stop a container that runs.</summary>
    [Fact]
    public void An_attached_container_is_not_held()
    {
        Start();
        Do(() => Engine.Begin(Web));
        Asked.Clear();
        Do(() => Engine.Begin(Web));
        Assert.Empty(Asked);
        Assert.Empty(Engine.StandStill);
    }

    [Fact]
    public void A_start_of_a_known_container_asks_the_engine_nothing_before_the_container_is_attached()
    {
        Start();
        Do(() => Engine.Emit(EngineEventKind.ContainerCreated, containerId: Web));
        Engine.Calls.Clear();
        Answers[typeof(ServeSandbox)] = _ => null;
        Do(() => Engine.Begin(Web));
        Assert.Single(Questions<ServeSandbox>());
        Assert.DoesNotContain($"find {Web}", Engine.Calls);
    }

    [Fact]
    public void A_start_of_a_container_that_is_known_to_have_no_label_asks_the_engine_nothing()
    {
        Engine.Containers[0] = Mesh.Container('c', "web", running: false);
        Start();
        Do(() => Engine.Emit(EngineEventKind.ContainerCreated, containerId: Web));
        Engine.Calls.Clear();
        Do(() => Engine.Begin(Web));
        Do(() => Engine.Emit(EngineEventKind.NetworkConnected, Mesh.EngineId('0'), "null", Web));
        Do(() => Engine.Emit(EngineEventKind.ContainerStarted, containerId: Web));
        Assert.DoesNotContain($"find {Web}", Engine.Calls);
    }

    [Fact]
    public void Where_it_cannot_be_held_that_is_said_and_it_is_attached_all_the_same()
    {
        Engine.HoldError = "hold process 41: Operation not permitted (EPERM)";
        Start();
        Do(() => Engine.Begin(Web));
        Assert.Equal("attached", Assert.Single(Status.Containers).State);
        string notice = Assert.Single(Notices);
        Assert.Contains("container web", notice, StringComparison.Ordinal);
        Assert.Contains("EPERM", notice, StringComparison.Ordinal);
    }

    [Fact]
    public void Where_it_went_on_before_its_network_was_there_that_is_said()
    {
        Engine.HoldExpires = true;
        Start();
        Do(() => Engine.Begin(Web));
        Assert.Equal("attached", Assert.Single(Status.Containers).State);
        Assert.Contains("driver.start-timeout", Assert.Single(Notices), StringComparison.Ordinal);
    }
}
