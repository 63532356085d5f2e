using MeshNet.Cli.Policy;

namespace MeshNet.Features.Policy;

public static class PolicyFeature
{
    /// <summary>The driver's actor enforces policies. This feature shows and explains them.</summary>
    public static readonly Feature Reports = new(Open: null)
    {
        Service = mesh => new MeshPolicy(mesh),
        Routes = control => new PolicyApi(control),
        Commands = (root, context) => root.Add(PolicyCommands.Create(context)),
    };
}
