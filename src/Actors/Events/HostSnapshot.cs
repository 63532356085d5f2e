namespace MeshNet.Actors.Events;

/// <summary>On the event stream every few seconds: what only shows when somebody looks.</summary>
/// <param name="Problems">What is wrong with this host, as sentences.</param>
/// <param name="Epoch">Null where this host is in no mesh, or nobody answered.</param>
public sealed record HostSnapshot(ImmutableArray<string> Problems, EpochReport? Epoch)
{
    /// <summary>Whether every part of the daemon that was asked gave its answer in time.</summary>
    public bool IsAnswered { get; init; } = true;
}
