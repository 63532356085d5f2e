namespace MeshNet.Actors.Driver;

/// <summary>
/// Tracks which endpoints of one network belong on this host. The replica is authoritative, but lags Docker slightly both when a veth is requested and when a container
/// stops.
/// </summary>
internal sealed class LocalEndpoints
{
    private ImmutableSortedSet<EndpointId> _replicated = [];
    private ImmutableSortedDictionary<EndpointId, OverlayLink> _claimed = ImmutableSortedDictionary<EndpointId, OverlayLink>.Empty;
    private ImmutableSortedSet<EndpointId> _ended = [];
    private ImmutableSortedSet<EndpointId> _hadPort = [];
    private ImmutableSortedSet<string> _obsolete = [];
    private ImmutableSortedSet<string> _idle = [];

    public ImmutableSortedSet<EndpointId> Current =>
        _ended.IsEmpty && _claimed.IsEmpty ? _replicated : _replicated.Except(_ended).Union(_claimed.Keys);

    /// <summary>What Docker has asked for and the replica does not have yet.</summary>
    public ImmutableSortedDictionary<EndpointId, OverlayLink> Claimed => _claimed;

    /// <summary>Neither Docker nor the replica has a local endpoint.</summary>
    public bool IsSettled => _replicated.IsEmpty && _claimed.IsEmpty;

    /// <summary>Ports that are to be removed and may still exist.</summary>
    public ImmutableSortedSet<string> Obsolete => _obsolete;

    /// <summary>False if the endpoint's veth has been absent since the daemon started, as after a boot.</summary>
    public bool HadPort(EndpointId endpoint) => _hadPort.Contains(endpoint);

    /// <summary>Takes the replica's endpoints, and marks the ports of those that it dropped for removal.</summary>
    public void Replicate(ImmutableSortedSet<EndpointId> endpoints)
    {
        if (ReferenceEquals(endpoints, _replicated))
        {
            return;
        }

        foreach (EndpointId gone in _replicated.Except(endpoints).Except(_claimed.Keys))
        {
            _obsolete = _obsolete.Add(OverlayLinks.NameOf(gone));
        }

        _claimed = _claimed.RemoveRange(endpoints);
        _ended = _ended.Intersect(endpoints);
        _replicated = endpoints;
    }

    /// <summary>Docker asks for the endpoint's veth.</summary>
    public void Claim(OverlayLink link)
    {
        EndpointId endpoint = link.Endpoint;
        _ended = _ended.Remove(endpoint);
        _hadPort = _hadPort.Add(endpoint);
        _obsolete = _obsolete.Remove(OverlayLinks.NameOf(endpoint));
        _idle = _idle.Remove(OverlayLinks.NameOf(endpoint));
        if (!_replicated.Contains(endpoint))
        {
            _claimed = _claimed.SetItem(endpoint, link);
        }
    }

    /// <summary>The veth could not be made, or the container is gone.</summary>
    public void End(EndpointId endpoint)
    {
        _claimed = _claimed.Remove(endpoint);
        _obsolete = _obsolete.Add(OverlayLinks.NameOf(endpoint));
        if (_replicated.Contains(endpoint))
        {
            _ended = _ended.Add(endpoint);
        }
    }

    public void Removed(string port) => _obsolete = _obsolete.Remove(port);

    /// <summary>
    /// Classifies an overlay's ports. A port with no endpoint and no container is left over from an aborted start, and is removed at the second periodic resync that
    /// finds it so. A port that a container holds is never removed for this reason, because the replica may lag (I3).
    /// </summary>
    public PortReview Review(IEnumerable<OverlayPort> ports, bool periodic)
    {
        ImmutableSortedDictionary<string, EndpointId> replicated = _replicated.Except(_ended)
            .ToImmutableSortedDictionary(OverlayLinks.NameOf, endpoint => endpoint, StringComparer.Ordinal);
        ImmutableSortedSet<string> claimed = [.. _claimed.Keys.Select(OverlayLinks.NameOf)];
        ImmutableSortedSet<string> present = [.. ports.Select(port => port.Name)];
        ImmutableSortedSet<string> idle = [.. ports.Where(port => port.IsWaiting && !replicated.ContainsKey(port.Name)).Select(port => port.Name)];
        if (periodic)
        {
            foreach (string abandoned in idle.Intersect(_idle))
            {
                _obsolete = _obsolete.Add(abandoned);
                _claimed = _claimed.RemoveRange(_claimed.Keys.Where(endpoint => OverlayLinks.NameOf(endpoint) == abandoned));
            }

            _idle = idle;
        }

        _obsolete = _obsolete.Intersect(present);
        _hadPort = _hadPort.Intersect(Current).Union(replicated.Where(pair => present.Contains(pair.Key)).Select(pair => pair.Value));
        return new(
            [.. replicated.Where(pair => !present.Contains(pair.Key)).Select(pair => pair.Value)],
            _obsolete,
            present.Except(_obsolete).Except(idle).Except(claimed).Except(replicated.Keys));
    }
}

/// <summary>The result of reviewing an overlay's ports.</summary>
/// <param name="Missing">Replicated endpoints of this host without a port: their containers are cut off.</param>
/// <param name="Obsolete">Ports to remove.</param>
/// <param name="Unknown">Ports that some container holds although no endpoint accounts for them. They are kept.</param>
internal sealed record PortReview(
    ImmutableSortedSet<EndpointId> Missing,
    ImmutableSortedSet<string> Obsolete,
    ImmutableSortedSet<string> Unknown);
