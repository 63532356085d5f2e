namespace MeshNet.Actors.Docker;

/// <summary>
/// Containers that the engine has on networks of the mesh while the mesh knows no endpoint of theirs: this host was removed and has joined
/// again, or it has lost its store. Their interfaces are gone or lead nowhere, and only a new start makes others.
/// </summary>
internal sealed class CutOff
{
    /// <summary>The engine's networks that have containers and were not known to be the mesh's when it was listed.</summary>
    private ImmutableSortedSet<string> _unbound = ImmutableSortedSet.Create<string>(StringComparer.Ordinal);
    private ImmutableSortedSet<string> _suspected = ImmutableSortedSet.Create<string>(StringComparer.Ordinal);
    private ImmutableSortedSet<string> _containers = ImmutableSortedSet.Create<string>(StringComparer.Ordinal);

    /// <summary>One sentence for each.</summary>
    public ImmutableArray<string> Problems { get; private set; } = [];

    /// <summary>Whether one of these containers is among them.</summary>
    public bool Has(ImmutableSortedSet<string> containers) => !_containers.Intersect(containers).IsEmpty;

    /// <summary>Whether a network that could not be judged is known to be the mesh's now, so that another list is needed. True once.</summary>
    public bool CanEvaluateMore(MeshView view)
    {
        ImmutableSortedSet<string> bound = [.. _unbound.Where(view.Bindings.ContainsKey)];
        _unbound = _unbound.Except(bound);
        return !bound.IsEmpty;
    }

    /// <summary>Judges the engine's list. An endpoint may have been made since the view: only one in two lists in a row counts.</summary>
    /// <returns>True when another list is needed to judge.</returns>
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
        Problems =
        [
            .. certain.Select(pair =>
                $"container {pair.Attachment.ContainerName} is cut off from network {pair.Network.Name}, because this host was removed and has joined "
                + $"again, or has lost its store: run 'docker restart {pair.Attachment.ContainerName}'").Order(StringComparer.Ordinal),
        ];
        return isOpen;
    }

    private static bool IsKnown(MeshView view, NetworkId network, EngineAttachment attachment) =>
        view.Networks[network].Endpoints.TryGetValue(EndpointId.Parse(attachment.EndpointId), out EndpointView? endpoint) && endpoint.Owner == view.Self;
}
