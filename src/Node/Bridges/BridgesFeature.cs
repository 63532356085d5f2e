using MeshNet.Actors.Bridges;
using MeshNet.Actors.MeshNode;
using MeshNet.Node.Cli.Networks;
using MeshNet.Node.Health;
using MeshNet.Node.Lifecycle;

namespace MeshNet.Node.Bridges;

internal static class BridgesFeature
{
    public static readonly Feature Routes = new(Open, new ProblemFeature("Routes", [BridgeProblems.NoRoute, BridgeProblems.ExportOutdated, BridgeProblems.StrictReversePath]))
    {
        Service = mesh => new MeshBridges(mesh),
        Routes = control => new ExportRoutes(control),
        Commands = (root, context) => root.Add(BridgeCommands.Create(context)),
        Remove = host => new BridgeKernel(host).Remove(),
    };

    private static FeatureActor Open(HostResources host)
    {
        BridgeKernel kernel = new(host.Gateway);
        return FeatureActor.Of("bridges", (_, parts) => new BridgesActor(kernel, parts.Mesh));
    }
}
