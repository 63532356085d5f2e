namespace MeshNet.Actors.Docker;

/// <summary>
/// Finds containers that Docker has on mesh networks but the mesh has no endpoint for, because this host was removed and rejoined or lost its state database. Their
/// interfaces are gone or dead, and only a restart or a new connection replaces them.
/// </summary>
internal sealed class CutOff
{
    /// <summary>Docker networks that had containers but no binding to the mesh when they were listed.</summary>
    private ImmutableSortedSet<string> _unbound = [with(StringComparer.Ordinal)];
    private ImmutableSortedSet<string> _suspected = [with(StringComparer.Ordinal)];
    private ImmutableSortedSet<string> _containers = [with(StringComparer.Ordinal)];

    public ImmutableArray<CutOffContainer> Found { get; private set; } = [];

    /// <summary>One per container and network.</summary>
    public IEnumerable<Problem> ProblemsAt(RejoinStage? stage) =>
        Found.Select(one => DockerProblems.CutOffAt(stage).Raise(one.Name, (one.Name, one.Network)));

    /// <summary>Whether any of these containers is cut off.</summary>
    public bool Has(ImmutableSortedSet<string> containers) => !_containers.Intersect(containers).IsEmpty;

    /// <summary>True, once, when a previously unbound network has been bound, so that another listing is needed.</summary>
    public bool CanEvaluateMore(MeshView view)
    {
        ImmutableSortedSet<string> bound = [.. _unbound.Where(view.Bindings.ContainsKey)];
        _unbound = _unbound.Except(bound);
        return !bound.IsEmpty;
    }

    /// <summary>Checks a listing. An endpoint may be newer than the view, so it counts only if unknown in two listings in a row.</summary>
    /// <returns>True if another listing is needed to decide.</returns>
    public bool Review(EngineListing listing, MeshView view)
    {
        (EngineNetwork Network, EngineAttachment Attachment)[] unknown =
        [
            .. from network in listing.Ours
               where view.Bindings.TryGetValue(network.Id, out NetworkId id) && view.Networks.ContainsKey(id)
               from attachment in network.Attachments
               where attachment.ContainerId.Length > 0 && !IsKnown(view, view.Bindings[network.Id], attachment)
               select (network, attachment),
        ];
        (EngineNetwork Network, EngineAttachment Attachment)[] certain = [.. unknown.Where(pair => _suspected.Contains(pair.Attachment.EndpointId))];
        bool isOpen = certain.Length < unknown.Length;
        _unbound = _unbound.Clear().Union(
            listing.Ours.Where(network => !network.Attachments.IsEmpty && !view.Bindings.ContainsKey(network.Id)).Select(network => network.Id));
        _suspected = _suspected.Clear().Union(unknown.Select(pair => pair.Attachment.EndpointId));
        _containers = _containers.Clear().Union(certain.Select(pair => pair.Attachment.ContainerId));
        Found =
        [
            .. from pair in certain
               let one = pair.Attachment
               select new CutOffContainer(one.ContainerId, one.ContainerName, pair.Network.Name, one.EndpointId),
        ];
        return isOpen;
    }

    private static bool IsKnown(MeshView view, NetworkId network, EngineAttachment attachment) =>
        view.Networks[network].Endpoints.TryGetValue(EndpointId.Parse(attachment.EndpointId), out EndpointView? endpoint) && endpoint.Owner == view.Self;
}

internal sealed record CutOffContainer(string Id, string Name, string Network, string EndpointId);
