using MeshNet.Actors.Docker.Labels;
using MeshNet.Actors.Docker.Mirror;

namespace MeshNet.Actors.Docker;

/// <summary>How far the local engine and the mesh agree.</summary>
/// <param name="Reachable">The engine answers.</param>
/// <param name="Error">What is wrong with the engine as a whole, as a sentence; empty when nothing is.</param>
/// <param name="Version">The engine's version; empty until it was reached once.</param>
/// <param name="Networks">By name.</param>
/// <param name="Containers">The containers that ask by label to be attached, by name.</param>
/// <param name="Notices">What happened lately that someone should know, oldest first.</param>
public sealed record DockerStatus(
    bool Reachable,
    string Error,
    string Version,
    ImmutableArray<MirrorStatus> Networks,
    ImmutableArray<LabelStatus> Containers,
    ImmutableArray<string> Notices)
{
    /// <summary>Containers that refer to what a network was before, and could not be put right, as sentences.</summary>
    public ImmutableArray<string> Broken { get; init; } = [];

    /// <summary>The containers that have to be started again to be on their networks, one sentence for each.</summary>
    public ImmutableArray<string> CutOff { get; init; } = [];

    /// <summary>Before the engine was asked: nothing is wrong yet.</summary>
    public static readonly DockerStatus Unknown = new(false, "", "", [], [], []);
}

/// <summary>Answer: <see cref="DockerStatus"/>.</summary>
public sealed record GetDockerStatus;
