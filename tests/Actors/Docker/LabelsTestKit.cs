using MeshNet.Actors.Docker.Labels;
using MeshNet.Protocol.Containers;

namespace MeshNet.Actors.Tests.Docker;

/// <summary>A container that asks for the network demo by its label, on a host of whose mesh that network is.</summary>
public abstract class LabelsTestKit : EngineTestKit
{
    private protected static readonly NetworkId Demo = Mesh.Net(7);
    private protected static readonly string Web = Mesh.EngineId('c');
    private protected static readonly EndpointId Endpoint = LabelEndpoint.Of(Web, "demo");
    private protected static readonly EngineContainer Created = Mesh.Container(
        'c', "web", running: false, labels: [("meshnet.network", "demo"), ("meshnet.aliases", "www"), ("meshnet.ip", "10.50.0.2")]);

    private protected static readonly EngineContainer Running = Created with { Running = true };

    protected LabelsTestKit() => View = Mesh.Empty.With(Mesh.Network(Demo, "demo"));

    private protected Problem Problem => Assert.Single(Reported());

    private protected (string Container, string Network, string Address, string State, string Error) Line()
    {
        LabelStatus line = Assert.Single(Status.Containers);
        return (line.Container, line.Network, line.Address, line.State, line.Error);
    }

    private protected void Starting(int process)
    {
        Engine.Containers.Add(Created);
        if (process != 0)
        {
            Engine.Processes[Web] = process;
        }
    }

    private protected void Connect() => Do(() => Engine.Emit(EngineEventKind.NetworkConnected, Mesh.EngineId('0'), "null", Web));

    private protected void Attached()
    {
        Start();
        Engine.Containers.Add(Running);
        Engine.Processes[Web] = 41;
        Engine.Details[Web] = Mesh.Details('c', "web", 41);
        Connect();
        Assert.Equal("attached", Line().State);
        View = View.WithEndpoint(Demo, Endpoint, Web, "web");
    }
}
