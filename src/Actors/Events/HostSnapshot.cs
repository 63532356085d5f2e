namespace MeshNet.Actors.Events;

/// <summary>Published on the event stream every few seconds: state that can only be polled.</summary>
/// <param name="Problems">One message per problem of this host.</param>
/// <param name="Epoch">Null if this host is not in a mesh, or the query got no reply.</param>
public sealed record HostSnapshot(ImmutableArray<string> Problems, EpochReport? Epoch)
{
    /// <summary>Whether every queried component replied in time.</summary>
    public bool IsAnswered { get; init; } = true;
}
