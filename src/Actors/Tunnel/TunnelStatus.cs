using MeshNet.Actors.Driver;

namespace MeshNet.Actors.Tunnel;

/// <summary>To the tunnel's actor. Answer: <see cref="TunnelStatus"/>, at once.</summary>
public sealed record GetTunnel;

/// <summary>To the same: this host is to have a new key pair. Answer: its <see cref="WireGuardKey"/>, or <see cref="Refused"/>.</summary>
public sealed record RotateTunnelKey;

/// <summary>How this host takes part in encrypted networks.</summary>
/// <param name="IsWanted">The mesh has such networks.</param>
/// <param name="Error">Why this host can have none; empty where it can.</param>
/// <param name="Faults">Their words are sentences.</param>
/// <param name="Repairs">How often the tunnel was not as we had left it and was put right.</param>
/// <param name="LastRepair">The last of these, in words; empty when there was none.</param>
public sealed record TunnelStatus(bool IsWanted, string Error, ImmutableArray<KernelFault> Faults, long Repairs, string LastRepair)
{
    public static readonly TunnelStatus Empty = new(false, "", [], 0, "");
}
