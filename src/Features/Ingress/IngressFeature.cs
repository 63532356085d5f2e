using MeshNet.Actors.Ingress;
using MeshNet.Cli.Ingress;
using MeshNet.Daemon.Control;
using MeshNet.Linux.Ingress;
using MeshNet.Protocol.Ingress;

namespace MeshNet.Features.Ingress;

public static class IngressFeature
{
    public static readonly Feature Ports = new(
        host => IngressActor.Feature(new IngressKernel(host.Gateway, host.Ports), host.Settings.Ingress),
        new ProblemFeature(
            "Ingress",
            [
                IngressProblems.PortUnavailable, IngressProblems.ContainerUnreachable, IngressProblems.PortConflict, IngressProblems.ConnectionLimit,
                IngressProblems.Ipv6Proxied, IngressProblems.RepliesUnguarded,
                IngressProblems.NotServed,
                IngressProblems.EdgesDiffer,
                IngressProblems.NotPublic, IngressTrace.PortFails,
            ]))
    {
        Service = mesh => new MeshIngress(mesh),
        Routes = control => new IngressApi(control),
        Trace = new IngressTrace(),
        Commands = (root, context) => root.Add(IngressCommand.Create(context)),
        Kernel = IngressObjects.Declare,
        Metrics = Observe,
    };

    private static void Observe(FigureReader read)
    {
        read.Gauge(
            "meshnet.ingress.containers",
            "The containers of each ingress port on all hosts, by whether they run or keep crashing.",
            now => Values.Of(now.Told?.View is { } view ? PortContainers.All(view) : null, one => new()
            {
                { one.Running, "port", $"{one.Ports}", "state", "running" },
                { one.Crashing.Length, "port", $"{one.Ports}", "state", "crashing" },
            }));
        read.Gauge(
            "meshnet.ingress.crashing",
            "1 for each container of this host that has an ingress port, and keeps crashing.",
            now => Values.Of(
                now.Told?.View is { } view ? CrashingContainer.All(view).Where(one => one.Host == view.Self) : null,
                one => new() { { 1, "port", $"{one.Port.Ports}", "container", one.Name } }));
    }
}
