using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Egress;
using MeshNet.Protocol.Endpoints;
using MeshNet.Protocol.Policy;

namespace MeshNet.Actors.Docker.Local;

/// <summary>What is known about this host's endpoints, which exist before Docker says whose they are.</summary>
internal sealed class TrackedEndpoints
{
    private readonly SortedDictionary<EndpointId, TrackedEndpoint> _own = [];

    /// <summary>Each container by its first endpoint, with copies of the endpoints that it was made from.</summary>
    private readonly Dictionary<EndpointId, (TrackedEndpoint[] From, LocalContainer Container)> _merged = [];

    /// <summary>What the mesh was last told as each endpoint's <see cref="ContainerLabels.EgressToHosts"/>.</summary>
    private readonly Dictionary<EndpointId, string?> _told = [];

    /// <summary>The endpoints whose record or container has changed since <see cref="TakeEgressChanges"/>.</summary>
    private readonly SortedSet<EndpointId> _updated = [];

    public MeshView? View { get; private set; }

    public IEnumerable<TrackedEndpoint> All => _own.Values;

    public TrackedEndpoint? Find(EndpointId id) => _own.GetValueOrDefault(id);

    /// <param name="awaitsList">Whether an endpoint's labels are not known, and may have an egress list.</param>
    public LocalContainers ToContainers(Func<TrackedEndpoint, bool> awaitsList) => new(
    [
        .. All.GroupBy(one => one.ContainerId.Length > 0 ? one.ContainerId : one.SandboxPath ?? $"{one.Id}")
            .Select(same => ContainerOf([.. same], awaitsList)),
    ]);

    /// <returns>Whether an endpoint of this host has changed. An older view is ignored.</returns>
    public bool Follow(MeshView view)
    {
        if (view.Revision <= View?.Revision)
        {
            return false;
        }

        bool hasChanged = false;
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
                else if (Find(changed)?.NetworkId == id)
                {
                    hasChanged |= _own.Remove(changed);
                    _merged.Remove(changed);
                    _told.Remove(changed);
                }
            }
        }

        View = view;
        return hasChanged;
    }

    /// <summary>The requests that tell the hosts which expose a network of the lists that have changed.</summary>
    public List<DescribeEgress> TakeEgressChanges(LocalContainers containers)
    {
        List<DescribeEgress> changes = [];
        IEnumerable<LocalContainer> due = containers.All.Where(one => one.Labels is not null || one.IsUnidentified)
            .Where(one => one.Endpoints.Any(_updated.Contains));
        foreach (LocalContainer container in due)
        {
            EgressList? list = container.MayHaveList ? container.Egress : null;
            foreach (TrackedEndpoint endpoint in container.Endpoints.Select(Find).OfType<TrackedEndpoint>())
            {
                string? summary = list is null ? null : ExposedHostRules.Summarize(list, endpoint.Network);
                if (summary != _told[endpoint.Id])
                {
                    changes.Add(new(endpoint.Id, summary));
                    _told[endpoint.Id] = summary;
                }
            }
        }

        _updated.Clear();
        return changes;
    }

    private LocalContainer ContainerOf(TrackedEndpoint[] all, Func<TrackedEndpoint, bool> awaitsList)
    {
        bool isUnidentified = all.All(awaitsList);
        if (_merged.TryGetValue(all[0].Id, out (TrackedEndpoint[] From, LocalContainer Container) last)
            && last.Container.IsUnidentified == isUnidentified
            && last.From.SequenceEqual(all))
        {
            return last.Container;
        }

        TrackedEndpoint[] sorted = [.. all.OrderBy(one => one.Network.Name, StringComparer.Ordinal)];
        LocalContainer merged = Merge(sorted, isUnidentified);
        Array.ForEach(all, one => _merged.Remove(one.Id));
        _merged[all[0].Id] = ([.. all.Select(one => one with { })], merged);
        _updated.UnionWith(merged.Endpoints);
        return merged;
    }

    private static LocalContainer Merge(TrackedEndpoint[] all, bool isUnidentified) =>
        new(all[0].ContainerId, all[0].Name, [.. all.Select(one => one.Id)], [.. all.Select(one => one.Network)])
        {
            Service = all[0].LabelledService ?? all[0].Service,
            Labels = all.Select(one => one.Labels).FirstOrDefault(labels => labels is not null),
            NetworkLists = [.. all.Where(one => one.List is not null).Select(one => (one.Network.Name, one.List!))],
            Routed = [.. all.Select(one => one.Routed).OfType<RoutedEndpoint>()],
            IsUnidentified = isUnidentified,
            AwaitsOutsideRules = all.All(one => one.AwaitsOutsideRules),
            IsNew = all.All(one => one.JoinedPath is not null),
            ProcessId = all.Where(one => !one.HasExited).Max(one => one.ProcessId),
            Links = all.OrderBy(one => one.HasExited).Select(one => one.Links).FirstOrDefault(one => one is not null),
            IsStarting = all.Any(one => one.IsStarting),
            HasExited = all.All(one => one.HasExited),
        };

    private void Put(NetworkView network, EndpointView endpoint)
    {
        if (Find(endpoint.Id)?.NetworkId != network.Id)
        {
            _own[endpoint.Id] = new(endpoint.Id, network.Id, network.Record);
        }

        TrackedEndpoint known = _own[endpoint.Id];
        EndpointRecord record = endpoint.Record;
        known.Name = endpoint.Title;
        known.Service = WatchLabel.ServiceOf(endpoint);
        known.ContainerId = record.ContainerId.Length > 0 ? record.ContainerId : known.ContainerId;
        known.HasExited = endpoint.HasExited;
        _told[endpoint.Id] = record.Labels.Find(ContainerLabels.EgressToHosts);
        _updated.Add(endpoint.Id);
        known.Routed = known.Network.DriverOptions.IsRouted
            ? new(network.Id, endpoint.Mac, [.. known.Network.AddressesOf(endpoint.Address)])
            : null;
        known.IsJoining = record.Health == EndpointHealth.Joining;
    }
}

internal sealed record TrackedEndpoint(EndpointId Id, NetworkId NetworkId, NetworkRecord Network)
{
    /// <summary>The network's egress list.</summary>
    public EgressList? List { get; } = NetworkPolicy.EgressListOf(Network);

    public string Name { get; set; } = "";

    public string Service { get; set; } = "";

    public string? LabelledService { get; private set; }

    public string ContainerId { get; set; } = "";

    public bool HasExited { get; set; }

    /// <summary>Null unless its network is routed.</summary>
    public RoutedEndpoint? Routed { get; set; }

    /// <summary>Docker is disconnecting it, so its gateway is no longer the container's.</summary>
    public bool IsLeaving { get; set; }

    /// <summary>Docker has not reported the container's start yet.</summary>
    public bool IsJoining { get; set; }

    public AccessLabels? Labels { get; private set; }

    public int? ProcessId { get; set; }

    /// <summary>MeshNet's gateway bridge waits for its process.</summary>
    public bool NeedsProcess { get; set; }

    /// <summary>The namespace that the join named; null if the container joined under a previous daemon.</summary>
    public string? JoinedPath { get; set; }

    public string? SandboxPath => JoinedPath ?? (ProcessId > 0 ? $"/proc/{ProcessId}/ns/net" : null);

    public SandboxLinks? Links { get; set; }

    public bool IsStarting { get; set; }

    /// <summary>The container has joined while Docker's API did not answer.</summary>
    public bool IsAnonymous => JoinedPath is not null && ContainerId.Length == 0 && Labels is null;

    /// <summary>It admits nobody until its container's labels are known, which may have a policy.</summary>
    public bool IsClosed { get; set; }

    /// <inheritdoc cref="LocalContainer.AwaitsOutsideRules"/>
    public bool AwaitsOutsideRules { get; set; }

    public void ReadLabels(ImmutableSortedDictionary<string, string> labels)
    {
        Labels = AccessLabels.Of(labels);
        LabelledService = labels.GetValueOrDefault(ComposeNames.ServiceLabel) ?? labels.Services().FirstOrDefault();
    }
}
