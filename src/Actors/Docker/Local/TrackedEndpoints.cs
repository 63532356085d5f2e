using MeshNet.Actors.Docker.Labels;
using MeshNet.Protocol.Egress;
using MeshNet.Protocol.Endpoints;
using MeshNet.Protocol.Policy;

namespace MeshNet.Actors.Docker.Local;

/// <summary>What is known about this host's endpoints, which exist before Docker says whose they are.</summary>
internal sealed class TrackedEndpoints
{
    private readonly SortedDictionary<EndpointId, TrackedEndpoint> _own = [];

    public MeshView? View { get; private set; }

    public IEnumerable<TrackedEndpoint> All => _own.Values;

    public TrackedEndpoint? Find(EndpointId id) => _own.GetValueOrDefault(id);

    /// <param name="awaitsList">Whether an endpoint's labels are not known, and may have an egress list.</param>
    public LocalContainers ToContainers(Func<TrackedEndpoint, bool> awaitsList) => new(
    [
        .. All.GroupBy(one => one.ContainerId.Length > 0 ? one.ContainerId : one.SandboxPath ?? $"{one.Id}")
            .Select(same => Merge([.. same.OrderBy(one => one.Network.Name, StringComparer.Ordinal)], awaitsList)),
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
        foreach (LocalContainer container in containers.All.Where(one => one.Labels is not null || one.IsUnidentified))
        {
            EgressList? list = container.MayHaveList ? container.Egress : null;
            foreach (TrackedEndpoint endpoint in container.Endpoints.Select(Find).OfType<TrackedEndpoint>())
            {
                string? summary = list is null ? null : endpoint.SummaryOf(list);
                if (summary != endpoint.ToldEgress)
                {
                    changes.Add(new(endpoint.Id, summary));
                    endpoint.ToldEgress = summary;
                }
            }
        }

        return changes;
    }

    private static LocalContainer Merge(TrackedEndpoint[] all, Func<TrackedEndpoint, bool> awaitsList) =>
        new(all[0].ContainerId, all[0].Name, [.. all.Select(one => one.Id)], [.. all.Select(one => one.Network)])
        {
            Service = all[0].LabelledService ?? all[0].Service,
            Labels = all.Select(one => one.Labels).FirstOrDefault(labels => labels is not null),
            NetworkLists = [.. all.Where(one => one.List is not null).Select(one => (one.Network.Name, one.List!))],
            Routed = [.. all.Select(one => one.Routed).OfType<RoutedEndpoint>()],
            IsUnidentified = all.All(awaitsList),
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
        known.ToldEgress = record.Labels.Find(ContainerLabels.EgressToHosts);
        known.Routed = known.Network.DriverOptions.IsRouted
            ? new(network.Id, endpoint.Mac, [.. known.Network.AddressesOf(endpoint.Address)])
            : null;
        known.IsJoining = record.Health == EndpointHealth.Joining;
    }
}

internal sealed class TrackedEndpoint(EndpointId id, NetworkId networkId, NetworkRecord network)
{
    private (EgressList? List, string? Text) _summary;

    public EndpointId Id => id;

    public NetworkId NetworkId => networkId;

    public NetworkRecord Network { get; } = network;

    /// <summary>The network's egress list.</summary>
    public EgressList? List { get; } = NetworkPolicy.EgressListOf(network);

    public string Name { get; set; } = "";

    public string Service { get; set; } = "";

    public string? LabelledService { get; private set; }

    public string ContainerId { get; set; } = "";

    public bool HasExited { get; set; }

    /// <summary>What the mesh was last told as its <see cref="ContainerLabels.EgressToHosts"/>.</summary>
    public string? ToldEgress { get; set; }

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

    /// <summary>Remembered, because a change of any container asks for the summaries of all.</summary>
    public string? SummaryOf(EgressList list)
    {
        if (!ReferenceEquals(list, _summary.List))
        {
            _summary = (list, ExposedHostRules.Summarize(list, Network));
        }

        return _summary.Text;
    }

    public void ReadLabels(ImmutableSortedDictionary<string, string> labels)
    {
        Labels = AccessLabels.Of(labels);
        LabelledService = labels.GetValueOrDefault(ComposeNames.ServiceLabel) ?? labels.Services().FirstOrDefault();
    }
}
