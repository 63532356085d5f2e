using MeshNet.Actors.Docker;

namespace MeshNet.Node.Import;

/// <summary>Who shares the old network between the hosts.</summary>
/// <param name="Word">As one types it.</param>
/// <param name="Driver">Of the network, as the engine says it.</param>
/// <param name="Scope">As the engine says it.</param>
/// <param name="Owner">In a sentence.</param>
public sealed record ImportSource(string Word, string Driver, string Scope, string Owner)
{
    /// <summary>Docker's own driver.</summary>
    private const string Overlay = "overlay";

    /// <summary>What a network is called while the one that it replaces still has its name.</summary>
    private const string Suffix = "-mesh";

    public static ImportSource Swarm { get; } = new("swarm", Overlay, "swarm", "Swarm");

    public static ImportSource KeyValueStore { get; } = new("kv", Overlay, "global", "the key-value store");

    /// <summary>
    /// A mesh network, to give it the old network's name once that is free. Docker 26 and later restart a container only if some network has
    /// the name of the one it was created on, even if it has long been disconnected from that.
    /// </summary>
    public static ImportSource Mesh { get; } = new("mesh", EngineNames.Driver, "local", "the mesh");

    public static ImmutableArray<ImportSource> All { get; } = [Swarm, KeyValueStore, Mesh];

    /// <summary>The new network's name if nobody gives one.</summary>
    public string NewName(string old) => this == Mesh && old.EndsWith(Suffix, StringComparison.Ordinal) ? old[..^Suffix.Length] : old + Suffix;
}
