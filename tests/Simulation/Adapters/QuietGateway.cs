using MeshNet.Actors.GatewayBridge;

namespace MeshNet.Simulation.Adapters;

/// <summary>A way out that is always there: it concerns one host alone, and the lab tests it on a real kernel.</summary>
internal sealed class QuietGateway : IGatewayKernel, IEngineGateway
{
    private EngineGateway? _gateway;

    public InheritedGateway Read() => new(null, []);

    public ImmutableArray<Block> Routes() => [];

    public ulong? NamespaceOf(int processId) => (ulong)processId;

    public bool HasDefaultRoute(int processId, uint? except) => false;

    public bool IsForwardingIpv6() => true;

    public bool CanEnableIpv6Forwarding() => false;

    public string? PortError(PublishedPort port) => null;

    public KernelResult Apply(GatewayPlan plan) => new();

    public KernelResult Reconcile(GatewayPlan plan) => new();

    public IDisposable WatchDeletions(Action<string> deleted) => default(CancellationTokenRegistration);

    public KernelResult Remove() => new();

    public KernelResult ReconcileEngineGateway(EngineGateway gateway) => new();

    public KernelResult IsolateEngineGateway() => new();

    public IPAddress? ReadDefaultBinding() => null;

    public Task<EngineGateway?> FindAsync() => Task.FromResult(_gateway);

    public Task<ImmutableArray<AddressPool>> ListPoolsAsync(bool holdsStart) => Task.FromResult(ImmutableArray<AddressPool>.Empty);

    public Task CreateAsync(Block subnet, uint gateway, Ipv6Subnet? ipv6)
    {
        _gateway = new(subnet, Masquerades: true, IsOurs: true, Containers: 0) { Ipv6 = ipv6 };
        return Task.CompletedTask;
    }

    public Task EnableIpv6ForwardingAsync() => Task.CompletedTask;

    public Task RemoveAsync()
    {
        _gateway = null;
        return Task.CompletedTask;
    }
}
