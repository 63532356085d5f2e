namespace MeshNet.Protocol.Containers;

/// <summary>The tracked containers by their keys, each with the endpoints that the mesh has for it.</summary>
internal sealed class TrackedContainers
{
    private readonly SortedDictionary<string, TrackedContainer> _byKey = new(StringComparer.Ordinal);
    private readonly Dictionary<EndpointId, TrackedEndpoint> _endpoints = [];

    public MeshView? View { get; private set; }

    public IEnumerable<TrackedContainer> All => _byKey.Values;

    public TrackedContainer? Find(string id) => _byKey.GetValueOrDefault(id);

    public TrackedEndpoint? Find(EndpointId id) => _endpoints.GetValueOrDefault(id);

    public TrackedContainer FindOrAdd(string id) => _byKey[id] = Find(id) ?? new(id) { Id = id };

    public void Remove(TrackedContainer container) => _byKey.Remove(container.Key);

    /// <returns>Whether this is the first view, or an endpoint of this host has changed.</returns>
    public bool Follow(MeshView view)
    {
        if (view.Revision <= View?.Revision)
        {
            return false;
        }

        bool hasChanged = View is null;
        foreach (NetworkId id in view.Networks.Keys.Union(View?.Networks.Keys ?? []))
        {
            NetworkView? network = view.Networks.GetValueOrDefault(id);
            NetworkView? former = View?.Networks.GetValueOrDefault(id);
            foreach (EndpointId changed in NetworkView.EndpointChanges(former, network).Select(change => change.Key))
            {
                EndpointView? now = network?.Endpoints.GetValueOrDefault(changed);
                if (now?.Owner == view.Self && now.IsContainer && !network!.IsIpamOnly)
                {
                    Put(network, now);
                    hasChanged = true;
                }
                else if (Find(changed) is { } ended && ended.NetworkId == id)
                {
                    Remove(ended);
                    hasChanged = true;
                }
            }
        }

        View = view;
        return hasChanged;
    }

    /// <summary>Gives a container its id.</summary>
    /// <returns>The container that has its endpoints now.</returns>
    public TrackedContainer Identify(TrackedContainer container, string id)
    {
        container.Id = id;
        return Move(container, id);
    }

    /// <summary>Gives a container another key, and merges it into the one that has that key already.</summary>
    public TrackedContainer Move(TrackedContainer container, string key)
    {
        Remove(container);
        container.Key = key;
        if (_byKey.TryAdd(key, container))
        {
            return container;
        }

        TrackedContainer known = _byKey[key];
        container.Endpoints.ForEach(known.Add);
        known.JoinedPath = container.JoinedPath ?? known.JoinedPath;
        known.Links = container.Links ?? known.Links;
        known.ReadAt = Pass.Change;

        // Unless its start was seen, the known process may be that of a former run.
        known.ProcessId = known.Start is null ? null : known.ProcessId;
        return known;
    }

    private void Put(NetworkView network, EndpointView view)
    {
        string id = view.Record.ContainerId;
        if (Find(view.Id) is { } former && (former.NetworkId != network.Id || IsOther(former.Container.Id)))
        {
            Remove(former);
        }

        if (Find(view.Id) is not { } endpoint)
        {
            TrackedContainer owner = id.Length > 0 ? FindOrAdd(id) : _byKey[$"{view.Id}"] = new($"{view.Id}");
            endpoint = _endpoints[view.Id] = new(network, view, owner);
            owner.Add(endpoint);
        }

        endpoint.Follow(view);
        TrackedContainer container = endpoint.Container;
        container = id.Length > 0 && container.Id.Length == 0 ? Identify(container, id) : container;
        if (container is { IsOnMesh: false, Start: null })
        {
            container.ProcessId = null;
        }

        bool IsOther(string known) => known.Length > 0 && id.Length > 0 && known != id;
    }

    /// <summary>A container that has rules is tracked for as long as it runs, also without an endpoint.</summary>
    private void Remove(TrackedEndpoint endpoint)
    {
        TrackedContainer container = endpoint.Container;
        _endpoints.Remove(endpoint.Id);
        container.Endpoints.Remove(endpoint);
        if (container.IsAttached)
        {
            return;
        }

        container.JoinedPath = null;
        container.Links = null;
        bool hasRules = container.Current is { MayHaveList: true } or { MayGuardPorts: true };
        if (container.Start is null && !(hasRules && container.ProcessId > 0))
        {
            Remove(container);
        }
    }
}
