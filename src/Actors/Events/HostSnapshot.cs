namespace MeshNet.Actors.Events;

/// <summary>Published on the event stream every few seconds: state that can only be polled.</summary>
/// <param name="Problems">What <c>meshnet status</c> lists, without the notices.</param>
/// <param name="Epoch">Null if this host is not in a mesh, or the query got no reply.</param>
public sealed record HostSnapshot(ImmutableArray<Problem> Problems, EpochReport? Epoch)
{
    /// <summary>Whether every queried component replied in time.</summary>
    public bool IsAnswered { get; init; } = true;
}
