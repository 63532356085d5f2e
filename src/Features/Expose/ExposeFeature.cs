using System.CommandLine;
using MeshNet.Actors.Expose;
using MeshNet.Actors.MeshNode;
using MeshNet.Cli.Expose;
using MeshNet.Linux.Expose;

namespace MeshNet.Features.Expose;

public static class ExposeFeature
{
    public static readonly Feature Networks = new(
        Open, new ProblemFeature("Exposed networks", [ExposeProblems.Unreachable, ExposeProblems.DnsFailed, ExposeProblems.ResolvedFailed]))
    {
        Service = mesh => new Exposures(mesh),
        Routes = control => new ExposeRoutes(control.Service<IExposures>()),
        Commands = (root, context) =>
        {
            Command network = root.Subcommands.Single(command => command.Name == "network");
            network.Add(ExposeCommands.Expose(context));
            network.Add(ExposeCommands.Unexpose(context));
        },
        Status = (report, answers) => report with { Exposed = answers.View is { } view ? Exposures.Of(view) : [] },
        Kernel = ExposeObjects.Declare,
    };

    private static FeatureActor Open(HostResources host)
    {
        ExposeKernel kernel = host.Opened.Add(new ExposeKernel(host.Overlays, host.NameServers, (ushort)host.Settings.VxlanPort, host.Settings.Dns.HostPort));
        return FeatureActor.Of("expose", (_, parts) => new ExposeActor(kernel, parts.Mesh));
    }
}
