namespace MeshNet.Actors.Tests.Docker;

public sealed class LabelsReleaseTests : LabelsTestKit
{
    [Fact]
    public void When_it_ends_everything_is_released_in_reverse()
    {
        Attached();
        Asked.Clear();
        Do(() => Engine.Emit(EngineEventKind.ContainerDied, containerId: Web));
        Assert.Equal(
            [new ReleaseSandbox(Endpoint), new DisconnectGatewayBridge(Endpoint), new RemoveLink(Demo, Endpoint), new DeleteEndpoint(Endpoint)],
            Asked);
        Assert.Empty(Status.Containers);
    }

    [Fact]
    public void A_part_that_cannot_be_released_keeps_nothing_else()
    {
        Attached();
        Asked.Clear();
        Answers[typeof(DisconnectGatewayBridge)] = _ => new Refused("no such device", RefusalCode.StepFailed);
        Answers[typeof(ReleaseSandbox)] = _ => null;
        Do(() => Engine.Emit(EngineEventKind.ContainerDied, containerId: Web));
        Advance(TimeSpan.FromSeconds(11));
        Assert.Contains(new DeleteEndpoint(Endpoint), Asked);
        Assert.Empty(Status.Containers);
    }

    [Fact]
    public void A_restart_is_attached_only_after_the_release()
    {
        Attached();
        Asked.Clear();
        Answers[typeof(DeleteEndpoint)] = _ => null;
        Engine.Emit(EngineEventKind.ContainerDied, containerId: Web);
        Connect();
        Assert.Empty(Questions<AttachContainer>());
        Advance(TimeSpan.FromSeconds(11));
        Assert.Single(Questions<AttachContainer>());
        Assert.Equal("attached", Line().State);
    }

    [Fact]
    public void A_restart_during_the_release_that_only_the_engine_tells_of_is_attached_after_it()
    {
        Start();
        Engine.Containers.Add(Mesh.Container('c', "web", mode: "backend", labels: [("meshnet.network", "demo")]));
        Engine.Details[Web] = Mesh.Details('c', "web", 77) with { SandboxPath = "/run/docker/netns/77" };
        Do(() => Engine.Emit(EngineEventKind.ContainerStarted, containerId: Web));
        Asked.Clear();
        Answers[typeof(DeleteEndpoint)] = _ => null;
        Do(() => Engine.Emit(EngineEventKind.ContainerDied, containerId: Web));
        Do(() => Engine.Emit(EngineEventKind.ContainerStarted, containerId: Web));
        Assert.Empty(Questions<AttachContainer>());
        Advance(TimeSpan.FromSeconds(11));
        Assert.Single(Questions<AttachContainer>());
        Assert.Equal("attached", Line().State);
    }

    [Fact]
    public void A_start_whose_end_was_missed_releases_first()
    {
        Attached();
        Asked.Clear();
        Engine.EndProcess(Web);
        Connect();
        Assert.Equal(
            [typeof(DeleteEndpoint), typeof(AttachContainer)],
            Asked.Where(question => question is DeleteEndpoint or AttachContainer).Select(question => question.GetType()));
    }

    [Fact]
    public void An_end_in_the_middle_of_attaching_takes_back_what_was_made()
    {
        Start();
        Starting(process: 41);
        Answers[typeof(ConnectGatewayBridge)] = _ => null;
        Connect();
        Assert.Equal("attaching", Line().State);
        Do(() => Engine.Emit(EngineEventKind.ContainerDied, containerId: Web));
        Assert.Contains(new DeleteEndpoint(Endpoint), Asked);
        Assert.Empty(Status.Containers);
    }

    [Fact]
    public void A_run_that_begins_and_ends_during_the_release_of_the_one_before_leaves_nothing()
    {
        Attached();
        Answers[typeof(DeleteEndpoint)] = _ => null;
        Do(() => Engine.Emit(EngineEventKind.ContainerDied, containerId: Web));
        Do(() => Engine.Begin(Web));
        Ended();
        Do(() => Engine.Emit(EngineEventKind.ContainerDied, containerId: Web));
        Asked.Clear();

        Advance(TimeSpan.FromSeconds(11));

        Assert.Empty(Questions<AttachContainer>());
        Assert.Empty(Engine.StandStill);
        Assert.Empty(Status.Containers);
    }

    [Fact]
    public void A_start_that_is_heard_of_after_the_end_of_its_run_leaves_nothing()
    {
        Attached();
        Ended();
        Do(() => Engine.Emit(EngineEventKind.ContainerDied, containerId: Web));
        Asked.Clear();

        Do(() => Engine.Begin(Web));

        Assert.Equal(new DeleteEndpoint(Endpoint), Asked.Last(question => question is DeleteEndpoint or AttachContainer));
        Assert.Empty(Status.Containers);
        Assert.Empty(Notices);
    }

    private void Ended()
    {
        Engine.Containers[0] = Created;
        Engine.EndProcess(Web);
        Engine.Processes.Remove(Web);
        Engine.Details[Web] = Mesh.Details('c', "web", process: 0);
    }
}
