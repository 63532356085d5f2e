using MeshNet.Actors.Docker;
using MeshNet.Actors.GatewayBridge;

namespace MeshNet.Actors.Tests.Docker;

/// <summary>After a live-restore, Docker 29 can leave a container's <c>-p</c> to nobody.</summary>
public sealed class ClosedPortsTests : EngineTestKit
{
    private static readonly string Web = Mesh.EngineId('c');
    private static readonly string Demo = Mesh.EngineId('a');
    private static readonly EngineEndpoint OnDemo = new(Demo, Mesh.EngineId('e'), []);

    private GatewayLease _lease = new(EndpointId.Parse(OnDemo.EndpointId), Web, 2, new InterfaceLease(100, 1), []);

    public ClosedPortsTests()
    {
        Engine.Version = "29.7.2";
        Engine.Networks.Add(Mesh.Engine(Demo, "demo", Mesh.Net(7)));
        Engine.Containers.Add(Mesh.Container('c', "web", mode: "demo") with { Networks = [Demo] });
        Engine.Details[Web] = Mesh.Details('c', "web", endpoints: OnDemo) with
        {
            Ports = [new("80/tcp", "", "8000")],
            ListedPorts = [new("80/tcp", "0.0.0.0", "8080")],
        };
        Answers[typeof(GetGatewayStatus)] = _ => new GatewayStatus(null, [_lease]);
    }

    private IEnumerable<string> Remedies =>
        Reported().Where(problem => problem.Type == DockerProblems.PortsClosed).Select(problem => problem.Remedy);

    [Fact]
    public void A_port_that_nobody_publishes_is_a_problem_until_the_container_restarts()
    {
        Start();
        Advance(TimeSpan.FromSeconds(5));
        Assert.Empty(Remedies);

        LeaveBridge();
        Assert.Equal(["docker restart web"], Remedies);

        Do(() => Engine.Emit(EngineEventKind.ContainerDied, containerId: Web));
        Assert.Empty(Remedies);
        Engine.Details[Web] = Engine.Details[Web] with { ProcessId = 101 };
        Do(() => Engine.Emit(EngineEventKind.ContainerStarted, containerId: Web));
        Advance(TimeSpan.FromSeconds(5));
        Assert.Empty(Remedies);
    }

    [Fact]
    public void The_problem_ends_when_the_gateway_gets_the_port()
    {
        Start();
        LeaveBridge();
        Assert.Single(Remedies);

        _lease = _lease with { Ports = [new("tcp", null, 8000, 80)] };
        Advance(TimeSpan.FromSeconds(35));
        Assert.Empty(Remedies);
    }

    [Theory]
    [InlineData("29.7.2", "bridge", 1)]
    [InlineData("29.7.2", "macvlan", 0)]
    [InlineData("28.5.2", "bridge", 0)]
    public void Only_docker_29_loses_ports_and_a_macvlan_never_has_any(string version, string driver, int problems)
    {
        Engine.Version = version;
        Engine.Networks.Add(Mesh.Engine(Mesh.EngineId('b'), "lan", driver: driver));
        Engine.Details[Web] = Engine.Details[Web] with
        {
            Endpoints = [OnDemo, new(Mesh.EngineId('b'), Mesh.EngineId('f'), [])],
        };
        Start();
        LeaveBridge();
        Assert.Equal(problems, Remedies.Count());
    }

    private void LeaveBridge()
    {
        Engine.Details[Web] = Engine.Details[Web] with { ListedPorts = [] };
        Do(() => Engine.Emit(EngineEventKind.NetworkDisconnected, Mesh.EngineId('9'), "bridge", Web));
        Advance(TimeSpan.FromSeconds(5));
    }
}
