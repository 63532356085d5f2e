using MeshNet.Actors.Plugin;
using MeshNet.Actors.Tests.Docker;

namespace MeshNet.Actors.Tests.Plugin;

/// <summary>The plugin between an engine and a mesh, both of which only record and answer.</summary>
public abstract class PluginTestKit : EngineTestKit
{
    private protected static readonly NetworkId Demo = Mesh.Net(7);
    private protected static readonly string EngineDemo = Mesh.EngineId('a');
    private protected static readonly string EngineEndpoint = Mesh.EngineId('e');
    private protected static readonly EndpointId Endpoint = EndpointId.Parse(EngineEndpoint);
    private protected static readonly string Web = Mesh.EngineId('c');
    private protected static readonly JoinSandbox Join = new(EngineDemo, Endpoint, EngineEndpoint, "/var/run/docker/netns/1", [new("tcp", null, 8080, 80)]);

    private protected IActorRef _plugin = ActorRefs.Nobody;

    private protected void Make(PluginOptions? options = null)
    {
        _plugin = Sys.ActorOf(PluginActor.Props(Engine, Engine, options ?? new()), "plugin");
        RunUntilIdle();
    }

    private protected void MakeInside(PluginOptions? options = null)
    {
        Make(options);
        Enter();
    }

    /// <summary>A call that no engine makes meets a defect: a network without an id.</summary>
    private protected void Fail() => ExpectFailure<ArgumentNullException>(() => Ask(new LeaveSandbox(null!, Endpoint)));

    private protected void Enter() => Do(() => _plugin.Tell(new MeshEntered(Actors), TestActor));

    private protected void Ask(object call) => Do(() => _plugin.Tell(call, TestActor));

    private protected void Attach(string containerId) =>
        Engine.Networks.Add(Mesh.Engine(EngineDemo, "demo") with { Attachments = [new(EngineEndpoint, containerId, "web", "10.50.0.2")] });
}
