namespace MeshNet.Actors.GatewayBridge;

/// <summary>Where the gateway bridges' subnets come from: dockerd's <c>default-address-pools</c> if the operator has set any, and otherwise private ranges.</summary>
/// <param name="configured">The engine's IPv4 pools.</param>
/// <param name="automatic">The pool of the mesh's automatic subnets.</param>
internal sealed class GatewayPools(ImmutableArray<AddressPool> configured, Block automatic)
{
    /// <summary>The operator's pools may lie in the automatic pool; automatic subnets then avoid the bridges as they avoid any route.</summary>
    public IEnumerable<Block> ForEngine() =>
        configured.IsEmpty ? OutsideAutomatic(GatewaySubnets.ForEngine()) : configured.SelectMany(pool => pool.Subnets(fromEnd: false));

    public IEnumerable<Block> ForOurs() =>
        configured.IsEmpty ? OutsideAutomatic(GatewaySubnets.ForOurs()) : Enumerable.Reverse(configured).SelectMany(pool => pool.Subnets(fromEnd: true));

    /// <summary>What is wrong with the subnet of an existing docker_gwbridge; null if nothing.</summary>
    /// <param name="wasChosen">MeshNet chose the subnet, not the operator.</param>
    public string? Flaw(Block subnet, bool wasChosen) =>
        configured.Any(pool => pool.Base.Contains(subnet)) ? null
        : automatic.Overlaps(subnet) ? $"its subnet {subnet} overlaps the pool of automatic subnets, {automatic}"
        : wasChosen && !configured.IsEmpty ? $"its subnet {subnet} is outside of Docker's default-address-pools"
        : null;

    /// <summary>What the candidates are, for the error that none is free.</summary>
    public string Kind =>
        configured.IsEmpty ? "private subnet" : $"subnet in Docker's default-address-pools ({string.Join(", ", configured.Select(pool => pool.Base))})";

    private IEnumerable<Block> OutsideAutomatic(IEnumerable<Block> candidates) => candidates.Where(candidate => !candidate.Overlaps(automatic));
}
