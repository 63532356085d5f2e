using MeshNet.Actors.GatewayBridge;

namespace MeshNet.Actors.Tests.GatewayBridge;

/// <summary>An engine that may be absent, with or without docker_gwbridge.</summary>
internal sealed class FakeEngineGateway : IEngineGateway
{
    public bool IsAbsent { get; set; }

    public EngineGateway? Gateway { get; set; }

    public int Asked { get; private set; }

    public List<Block> Created { get; } = [];

    /// <summary>What the engine does before it says that the bridge is made.</summary>
    public Task Work { get; set; } = Task.CompletedTask;

    public Task<EngineGateway?> FindAsync()
    {
        Asked++;
        return IsAbsent
            ? Task.FromException<EngineGateway?>(new InvalidOperationException("no daemon answers on /run/docker.sock"))
            : Task.FromResult(Gateway);
    }

    public List<AddressPool> Pools { get; } = [];

    public Task<ImmutableArray<AddressPool>> ListPoolsAsync(bool holdsStart) => IsAbsent
        ? Task.FromException<ImmutableArray<AddressPool>>(new InvalidOperationException("no daemon answers on /run/docker.sock"))
        : Task.FromResult(Pools.ToImmutableArray());

    public IPAddress? DefaultBinding { get; set; }

    public IPAddress? ReadDefaultBinding() => DefaultBinding;

    public Task CreateAsync(Block subnet, uint gateway, Ipv6Subnet? ipv6)
    {
        Created.Add(subnet);
        Gateway = new(subnet, Masquerades: true, IsOurs: true, Containers: 0) { Ipv6 = ipv6 };
        return Work;
    }

    public Task EnableIpv6ForwardingAsync() => Task.CompletedTask;

    public Task RemoveAsync()
    {
        Gateway = null;
        return Task.CompletedTask;
    }
}
