using MeshNet.Actors.Driver;

namespace MeshNet.Actors.Tunnel;

/// <summary>To the tunnel actor. Reply: <see cref="TunnelStatus"/>, immediately.</summary>
public sealed record GetTunnel;

/// <summary>To the tunnel actor: generate a new key pair. Reply: the new <see cref="WireGuardKey"/>, or <see cref="Refused"/>.</summary>
public sealed record RotateTunnelKey;

/// <summary>The state of this host's tunnel for encrypted networks.</summary>
/// <param name="IsWanted">The mesh has such networks.</param>
/// <param name="Error">Why WireGuard is unavailable; empty if it is available.</param>
/// <param name="Faults">Each has a full message.</param>
/// <param name="Repairs">How often drift in the tunnel was repaired.</param>
/// <param name="LastRepair">Describes the last repair; empty if there was none.</param>
public sealed record TunnelStatus(bool IsWanted, string Error, ImmutableArray<KernelFault> Faults, long Repairs, string LastRepair)
{
    public static readonly TunnelStatus Empty = new(false, "", [], 0, "");
}
