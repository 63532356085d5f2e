using MeshNet.Actors.Ingress;
using MeshNet.Cli.Ingress;
using MeshNet.Linux.Ingress;

namespace MeshNet.Features.Ingress;

public static class IngressFeature
{
    public static readonly Feature Ports = new(
        host => IngressActor.Feature(new IngressKernel(host.Gateway, host.Ports), host.Settings.Ingress),
        new ProblemFeature(
            "Ingress",
            [
                IngressProblems.PortUnavailable, IngressProblems.ContainerUnreachable, IngressProblems.PortConflict, IngressProblems.ConnectionLimit, IngressProblems.AcrossNat,
                IngressProblems.UnknownHost, IngressProblems.Ipv6Proxied, IngressProblems.RepliesUnguarded,
                IngressProblems.Overlap, IngressProblems.RangeIncomplete, IngressProblems.NotServed,
                IngressProblems.NoListener, IngressProblems.EdgesDiffer, IngressTrace.PortFails,
            ]))
    {
        Service = mesh => new MeshIngress(mesh),
        Routes = control => new IngressApi(control),
        Trace = new IngressTrace(),
        Commands = (root, context) => root.Add(IngressCommand.Create(context)),
        Kernel = IngressObjects.Declare,
    };
}
