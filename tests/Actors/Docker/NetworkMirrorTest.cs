using MeshNet.Actors.Docker.Mirror;
using MeshNet.Protocol;

namespace MeshNet.Actors.Tests.Docker;

/// <summary>A mirror of the network demo between the mesh and an engine.</summary>
public abstract class NetworkMirrorTest
{
    private protected static readonly NetworkId Demo = Mesh.Net(7);
    private protected static readonly string EngineDemo = Mesh.EngineId('a');
    private protected static readonly TimeSpan Now = TimeSpan.FromSeconds(100);

    private protected readonly NetworkMirror _mirror = new(new WorkQueue(new(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(8)), 2));
}
