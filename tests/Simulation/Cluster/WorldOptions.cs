using MeshNet.Actors;
using MeshNet.Protocol.Membership;
using MeshNet.Protocol.Mesh;

namespace MeshNet.Simulation.Cluster;

/// <summary>The constants of simulated nodes: holds, reservations and tombstones end within a run, all else is real.</summary>
internal sealed record WorldOptions
{
    public SwimOptions Membership { get; init; } = SwimOptions.Default;

    /// <summary>Where each host is; empty for a flat world, in which all reach each other.</summary>
    public ImmutableArray<Placement> Places { get; init; } = [];

    /// <summary>All direct paths are in clear until the hosts are upgraded, as in a mesh that 0.2.0 founded.</summary>
    public bool StartsInClear { get; init; }

    public MeshSettings Mesh { get; init; } = new()
    {
        HoldTime = TimeSpan.FromSeconds(3),
        ReservationTimeout = TimeSpan.FromSeconds(8),
        TombstoneRetention = TimeSpan.FromSeconds(16),
    };

    /// <summary>Changes go through trees of several levels, however few the hosts are.</summary>
    public WorldOptions WithPushTrees() => this with { Mesh = Mesh with { PushDirectLimit = 1, PushFanOut = 2 } };

    public DockerOptions Docker { get; init; } = new()
    {
        ListInterval = TimeSpan.FromSeconds(10),
        Grace = TimeSpan.FromSeconds(3),
    };
}
