namespace MeshNet.Actors.Tests.Docker;

public sealed class LabelsAdoptionTests : LabelsTestKit
{
    [Fact]
    public void Running_containers_are_adopted_when_the_daemon_starts()
    {
        Engine.Containers.Add(Running);
        Engine.Details[Web] = Mesh.Details('c', "web", 41) with { Ports = [new("80/tcp", "", "8080")] };
        Start();
        Assert.Single(Questions<AttachContainer>());
        Assert.Equal(41, Assert.Single(Questions<AttachLink>()).ProcessId);
        Assert.Equal(8080, Assert.Single(Assert.Single(Questions<ConnectGatewayBridge>()).Ports).HostPort);
        Assert.Equal("attached", Line().State);
        Assert.DoesNotContain(Engine.Calls, call => call.StartsWith("process", StringComparison.Ordinal));
    }

    [Fact]
    public void After_a_break_of_the_engine_containers_are_attached_anew_and_those_that_ended_released()
    {
        Attached();
        string other = Mesh.EngineId('d');
        Engine.Containers.Add(Mesh.Container('d', "shop", labels: [("meshnet.network", "demo")]));
        Engine.Details[other] = Mesh.Details('d', "shop", 50);
        Do(() => Engine.Emit(EngineEventKind.ContainerStarted, containerId: other));
        Advance(TimeSpan.FromSeconds(20));
        Asked.Clear();

        Do(Engine.Die);
        Engine.Containers.RemoveAll(container => container.Id == Web);
        Engine.Containers.Add(Created);
        Engine.Away = false;
        Advance(TimeSpan.FromSeconds(1));

        Assert.Contains(new DeleteEndpoint(Endpoint), Asked);
        Assert.Equal(other, Assert.Single(Questions<AttachContainer>()).ContainerId);
        Assert.Equal(("shop", "attached"), (Line().Container, Line().State));
    }

    [Fact]
    public void What_a_stopped_container_left_in_the_mesh_is_released_when_the_daemon_starts()
    {
        Engine.Containers.Add(Created);
        View = View.WithEndpoint(Demo, Endpoint, Web, "web");
        Start();
        Assert.Contains(new DeleteEndpoint(Endpoint), Asked);
        Assert.Empty(Status.Containers);
    }

    [Fact]
    public void A_list_from_before_the_start_does_not_end_a_container_that_is_starting()
    {
        Start();
        Starting(process: 41);
        Answers[typeof(AttachLink)] = _ => null;
        Connect();
        Do(() => Events.Tell(new MeshNet.Actors.Docker.ListingWanted(), TestActor));
        Advance(TimeSpan.FromSeconds(2));
        Assert.Empty(Questions<DeleteEndpoint>());
        Assert.Contains(Endpoint, Questions<ReconcileEngine>()[^1].Endpoints);
    }

    [Fact]
    public void Only_so_many_containers_are_adopted_at_once()
    {
        foreach (char id in "bcdef")
        {
            Engine.Containers.Add(Mesh.Container(id, $"web-{id}", labels: [("meshnet.network", "demo")]));
            Engine.Details[Mesh.EngineId(id)] = Mesh.Details(id, $"web-{id}");
        }
        Answers[typeof(AttachLink)] = _ => null;
        Start(new() { ContainersMax = 2 });
        Assert.Equal(2, Questions<AttachContainer>().Length);

        Answers.Clear();
        Advance(TimeSpan.FromMinutes(1));
        Assert.Equal(5, Status.Containers.Count(line => line.State == "attached"));
    }
}
