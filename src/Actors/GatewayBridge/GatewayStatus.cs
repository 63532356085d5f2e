using MeshNet.Actors.Driver;

namespace MeshNet.Actors.GatewayBridge;

/// <summary>To the gateway bridge actor. Reply: <see cref="GatewayStatus"/>, immediately.</summary>
public sealed record GetGatewayStatus;

/// <summary>The egress state of this host's containers.</summary>
/// <param name="Engine">Docker's gateway bridge, docker_gwbridge.</param>
/// <param name="Ours">MeshNet's gateway bridge, with its rules and containers.</param>
/// <param name="Subnet">The subnet of MeshNet's bridge; null while there is no bridge.</param>
/// <param name="Leases">The containers on our own bridge, in the order of their endpoints' ids.</param>
/// <param name="Repairs">How often drift was repaired.</param>
/// <param name="LastRepair">Describes the last repair; empty if there was none.</param>
public sealed record GatewayStatus(
    ObjectStatus Engine,
    ImmutableArray<ObjectStatus> Ours,
    Block? Subnet,
    ImmutableArray<GatewayLease> Leases,
    long Repairs,
    string LastRepair);

/// <summary>
/// To the gateway bridge actor. Reply: <see cref="Acknowledged"/>, once no change to docker_gwbridge is in progress. Docker fails a container start that finds it half
/// created.
/// </summary>
internal sealed record AwaitEngineGateway
{
    public static readonly AwaitEngineGateway Instance = new();
}

/// <summary>From the engine gateway actor: docker_gwbridge is being created or removed, until the next <see cref="EngineSnapshot"/>.</summary>
internal sealed record EngineGatewayChanging;

/// <summary>From the engine gateway's actor, after each step.</summary>
internal sealed record EngineSnapshot(ObjectStatus Status, long Repairs, string LastRepair)
{
    public static readonly EngineSnapshot Initial = new(
        new(EngineGateway.NetworkName, ObjectState.Pending, "this host is not in a mesh yet"), 0, "");
}

/// <summary>From our own bridge's actor, after each step.</summary>
internal sealed record OwnSnapshot(GatewayPlan? Plan, ImmutableArray<KernelFault> Faults, long Repairs, string LastRepair)
{
    public static readonly OwnSnapshot Initial = new(null, [], 0, "");
}
