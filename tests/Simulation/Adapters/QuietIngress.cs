using MeshNet.Actors.Ingress;
using MeshNet.Protocol.Ingress;

namespace MeshNet.Simulation.Adapters;

/// <summary>No simulated container asks for a port of every host: the lab tests that on a real kernel.</summary>
internal sealed class QuietIngress : IIngressKernel
{
    public IngressLocation Locate(int processId) => new(null, "is simulated");

    public IngressReport Apply(ImmutableArray<IngressRoute> routes) => IngressReport.Nothing;

    public IngressReport Reconcile(ImmutableArray<IngressRoute> routes) => IngressReport.Nothing;
}
