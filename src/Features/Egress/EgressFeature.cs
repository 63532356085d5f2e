using MeshNet.Actors.Egress;
using MeshNet.Actors.MeshNode;
using MeshNet.Linux.Egress;
using MeshNet.Protocol.Egress;

namespace MeshNet.Features.Egress;

public static class EgressFeature
{
    public static readonly Feature Lists = new(Open, new ProblemFeature("Egress lists", [.. EgressProblems.All]))
    {
        Service = mesh => new MeshEgress(mesh),
        Routes = control => new EgressApi(control),
        Policy = new EgressPolicy(),
        Trace = new EgressTrace(),
        Kernel = EgressObjects.Declare,
    };

    private static FeatureActor Open(HostResources host) => EgressActor.Feature(
        new EgressKernel(host.Gateway, host.Ports.Clients),
        new(host.Settings.ExitFor, host.Settings.Driver.IsPolicyDryRun));
}
