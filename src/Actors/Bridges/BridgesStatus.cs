using MeshNet.Actors.Driver;

namespace MeshNet.Actors.Bridges;

/// <summary>To the bridges actor. Reply: <see cref="BridgesStatus"/>, immediately.</summary>
public sealed record GetBridges;

/// <summary>What is wrong with exported bridges on this host.</summary>
/// <param name="Faults">Each has a full message, and is keyed by its subnet or by the rules.</param>
/// <param name="Repairs">How often drift in routes or rules was repaired.</param>
/// <param name="LastRepair">Describes the last repair; empty if there was none.</param>
public sealed record BridgesStatus(ImmutableArray<KernelFault> Faults, long Repairs, string LastRepair)
{
    public static readonly BridgesStatus Empty = new([], 0, "");
}
