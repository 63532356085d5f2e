namespace MeshNet.Docker.Import;

/// <summary>The system that shares the old network between hosts.</summary>
/// <param name="Word">Its name on the command line.</param>
/// <param name="Driver">The network's driver, as the engine reports it.</param>
/// <param name="Scope">The network's scope, as the engine reports it.</param>
/// <param name="Owner">Its name in messages.</param>
public sealed record ImportSource(string Word, string Driver, string Scope, string Owner)
{
    /// <summary>Docker's own driver.</summary>
    private const string Overlay = "overlay";

    /// <summary>Appended to the new network's name while the old network still exists.</summary>
    private const string Suffix = "-mesh";

    public static ImportSource Swarm { get; } = new("swarm", Overlay, "swarm", "Swarm");

    public static ImportSource KeyValueStore { get; } = new("kv", Overlay, "global", "the key-value store");

    /// <summary>
    /// A mesh network, to give it the old network's name once that is free. Docker 26 and later restart a container only if some network has
    /// the name of the one it was created on, even if it has long been disconnected from that.
    /// </summary>
    public static ImportSource Mesh { get; } = new("mesh", EngineNames.Driver, "local", "the mesh");

    public static ImmutableArray<ImportSource> All { get; } = [Swarm, KeyValueStore, Mesh];

    /// <summary>The default name of the new network.</summary>
    public string NewName(string old) => this == Mesh && old.EndsWith(Suffix, StringComparison.Ordinal) ? old[..^Suffix.Length] : old + Suffix;
}
