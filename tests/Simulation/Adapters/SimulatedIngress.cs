using MeshNet.Actors.Ingress;
using MeshNet.Protocol.Ingress;

namespace MeshNet.Simulation.Adapters;

/// <summary>A host's ingress rules. They outlive the daemon, and end with the host's power.</summary>
internal sealed class SimulatedIngress : IIngressKernel
{
    private const uint LinkLocal = 0xA9FE_0000;

    public ImmutableArray<IngressRoute> Routes { get; private set; } = [];

    /// <summary>Each start of a container gets another address, so that a stale target shows.</summary>
    public static uint AddressOf(int processId) => LinkLocal + (uint)processId;

    public IngressLocation Attach(IngressBackend backend) => new(AddressOf(backend.ProcessId));

    public IDisposable? WatchForwarding(Action changed) => null;

    public Ipv6Forwarding ReadIpv6() => new("it is simulated", []);

    public string? FindEarlierRules() => null;

    public KernelResult Apply(ImmutableArray<IngressRoute> routes) => Reconcile(routes);

    public KernelResult Reconcile(ImmutableArray<IngressRoute> routes)
    {
        Routes = routes;
        return new();
    }

    public (long Count, int Limit) TakeRefusals() => default;
}
