using MeshNet.Actors.Docker.Labels;
using MeshNet.Actors.Docker.Mirror;

namespace MeshNet.Actors.Docker.Connection;

/// <summary>The sync state between the local Docker Engine and the mesh.</summary>
/// <param name="Reachable">The Docker API responds.</param>
/// <param name="Error">An error that affects the engine as a whole; empty if there is none.</param>
/// <param name="Version">The engine's version; empty until it was reached once.</param>
/// <param name="Networks">Sorted by name.</param>
/// <param name="Containers">The containers that attach by label, sorted by name.</param>
public sealed record DockerStatus(
    bool Reachable,
    string Error,
    string Version,
    ImmutableArray<MirrorStatus> Networks,
    ImmutableArray<LabelStatus> Containers)
{
    /// <summary>The status before the first contact with Docker.</summary>
    public static readonly DockerStatus Unknown = new(false, "", "", [], []);
}

/// <summary>Reply: <see cref="DockerStatus"/>.</summary>
public sealed record GetDockerStatus;
