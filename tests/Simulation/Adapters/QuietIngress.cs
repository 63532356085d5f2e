using MeshNet.Actors.Ingress;
using MeshNet.Protocol.Ingress;

namespace MeshNet.Simulation.Adapters;

/// <summary>No simulated container asks for a port of every host: the lab tests that on a real kernel.</summary>
internal sealed class QuietIngress : IIngressKernel
{
    public IngressLocation Attach(IngressBackend backend) => new(null, "is simulated");

    public Ipv6Forwarding ReadIpv6() => new("it is simulated", []);

    public KernelResult Apply(ImmutableArray<IngressRoute> routes) => new();

    public KernelResult Reconcile(ImmutableArray<IngressRoute> routes) => new();

    public (long Count, int Limit) TakeRefusals() => default;
}
