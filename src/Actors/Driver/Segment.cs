namespace MeshNet.Actors.Driver;

/// <summary>The result of looking up this host's routes to other hosts.</summary>
/// <param name="LinkName">The interface that has this host's underlay address; null where none has, or it is not Ethernet.</param>
/// <param name="Mac">That interface's MAC.</param>
/// <param name="Detours">For each host, in request order: why it is not on-link; empty if it is.</param>
public sealed record Segment(string? LinkName, MacAddress Mac, ImmutableArray<string> Detours)
{
    /// <summary>No host is directly reachable, all for the same reason.</summary>
    public static Segment None(string reason, int hosts) => new(null, MacAddress.Zero, [.. Enumerable.Repeat(reason, hosts)]);
}
