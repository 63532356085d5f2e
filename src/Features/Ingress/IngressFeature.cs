using MeshNet.Actors.Ingress;
using MeshNet.Cli.Ingress;
using MeshNet.Linux.Ingress;

namespace MeshNet.Features.Ingress;

public static class IngressFeature
{
    public static readonly Feature Ports = new(
        host => IngressActor.Feature(
            host.Opened.Add(new IngressKernel(host.Gateway, host.Settings.Ingress.Addresses)
            {
                OwnUdpPorts = [host.Settings.VxlanPort, host.Settings.Tunnel.Port, host.Settings.Tunnel.ClientPort],
            }),
            host.Settings.Ingress),
        new ProblemFeature(
            "Ingress",
            [
                IngressProblems.PortUnavailable, IngressProblems.ContainerUnreachable, IngressProblems.PortConflict, IngressProblems.ConnectionLimit, IngressProblems.AcrossNat,
                IngressProblems.UnknownHost, IngressProblems.Ipv6Proxied, IngressProblems.RepliesUnguarded,
                IngressProblems.Overlap, IngressProblems.RangeIncomplete, IngressProblems.NotServed,
                IngressProblems.NoListener, IngressTrace.PortFails,
            ]))
    {
        Service = mesh => new MeshIngress(mesh),
        Routes = control => new IngressApi(control),
        Trace = new IngressTrace(),
        Commands = (root, context) => root.Add(IngressCommand.Create(context)),
        Kernel = IngressObjects.Declare,
    };
}
