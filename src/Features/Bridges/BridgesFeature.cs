using MeshNet.Actors.Bridges;
using MeshNet.Actors.MeshNode;
using MeshNet.Cli.Bridges;
using MeshNet.Linux.Bridges;

namespace MeshNet.Features.Bridges;

public static class BridgesFeature
{
    public static readonly Feature Routes = new(Open, new ProblemFeature(
        "Routes", [BridgeProblems.NoRoute, BridgeProblems.ExportOutdated]))
    {
        Service = mesh => new MeshBridges(mesh),
        Routes = control => new ExportRoutes(control),
        Commands = (root, context) => root.Add(BridgeCommands.Create(context)),
        Kernel = BridgeObjects.Declare,
    };

    private static FeatureActor Open(HostResources host)
    {
        BridgeKernel kernel = new(host.Gateway);
        return FeatureActor.Of("bridges", (_, parts) => new BridgesActor(kernel, parts.Mesh));
    }
}
