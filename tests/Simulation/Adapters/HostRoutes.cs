using MeshNet.Actors.HostSubnets;

namespace MeshNet.Simulation.Adapters;

/// <summary>
/// A host's routes: Docker's own bridge, and a subnet of its own out of the automatic pool, where no network may be.
/// </summary>
internal sealed class HostRoutes(int index) : IHostRoutes
{
    private const uint AutomaticPool = 10u << 24;
    private const int SubnetBits = 8;

    /// <summary>Every third of the first /24 is some host's.</summary>
    public Block Own { get; } = new(AutomaticPool + ((uint)(3 * index) << SubnetBits), 24);

    public Task<HostSubnetsRecord> ListAsync() => Task.FromResult<HostSubnetsRecord>(
        new([new(new((172u << 24) | (17u << 16), 16), "interface docker0"), new(Own, "interface wg0")]));

    /// <summary>They never change.</summary>
    public Task WatchAsync(Action changed, CancellationToken cancellation) => new TaskCompletionSource().Task;
}
