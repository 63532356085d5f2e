using MeshNet.Contracts;
using MeshNet.Daemon.Control;

namespace MeshNet.Features.Bridges;

public interface IMeshBridges
{
    /// <summary>Lists the bridges that hosts export.</summary>
    Task<BridgeRow[]> BridgesAsync(CancellationToken cancellation);

    /// <summary>Makes the containers on a local bridge reachable from the other hosts.</summary>
    Task<string> ExportBridgeAsync(string name, CancellationToken cancellation);
}

internal sealed class MeshBridges(IMeshAccess mesh) : IMeshBridges
{
    public async Task<BridgeRow[]> BridgesAsync(CancellationToken cancellation)
    {
        MeshView view = await mesh.AskAsync<MeshView>(GetMeshView.Instance, cancellation);
        return BridgeRows.Of(view, mesh.Problems);
    }

    public async Task<string> ExportBridgeAsync(string name, CancellationToken cancellation)
    {
        Block subnet = BridgeRows.SubnetOf(name);
        await mesh.AskAsync<Acknowledged>(new ExportBridge(name, subnet), cancellation);
        return $"exported {name}: other hosts now route {subnet} here; 'meshnet bridge ls' there shows any obstacle";
    }
}
