using MeshNet.Protocol.Endpoints;
using MeshNet.Protocol.Services;

namespace MeshNet.Docker.Api;

/// <summary>What the Docker API serves at one moment.</summary>
internal sealed record CatalogSnapshot(MeshView View, ImmutableSortedDictionary<string, MeshContainer> Containers)
{
    /// <summary>The mesh's overlays, without the address spaces of other drivers.</summary>
    public IEnumerable<NetworkView> Networks => View.Networks.Values.Where(network => !network.IsIpamOnly);
}

/// <summary>Groups the endpoints of successive views into containers. A view costs in proportion to its changes.</summary>
internal sealed class ContainerCatalog
{
    private readonly Dictionary<string, SortedSet<(NetworkId Network, EndpointId Endpoint)>> _endpoints = new(StringComparer.Ordinal);

    /// <summary>The endpoints of containers that keep data on their host, by network and service.</summary>
    private readonly Dictionary<(NetworkId, string), Dictionary<EndpointId, EndpointView>> _copies = [];

    /// <summary>The containers that have just started or are drained: their replicas decide how they show.</summary>
    private readonly HashSet<string> _dependents = new(StringComparer.Ordinal);

    /// <summary>Null before the first view.</summary>
    public CatalogSnapshot? Current { get; private set; }

    /// <returns>What happened since the previous view; nothing for the first.</returns>
    public List<DockerEvent> Follow(MeshView view)
    {
        MeshView? former = Current?.View;
        List<DockerEvent> events = [];
        SortedSet<string> touched = new(StringComparer.Ordinal);
        foreach (NetworkId network in view.Networks.ChangedSince(former?.Networks))
        {
            (NetworkView? before, NetworkView? now) = (former?.Networks.GetValueOrDefault(network), view.Networks.GetValueOrDefault(network));
            events.AddRange(DockerEvent.Between(before, now));
            foreach (ItemChange<EndpointId, EndpointView> change in NetworkView.EndpointChanges(before, now))
            {
                Index(network, change, touched);
                IndexCopy(network, change, touched);
            }

            if (!NetworkView.HaveSameServices(before, now))
            {
                touched.UnionWith(view.Choices.IsEmpty
                    ? _copies.Values.SelectMany(copies => copies.Values).SelectMany(ContainersOf)
                    : _endpoints.Keys);
            }
        }

        if (!ReferenceEquals(former?.Choices, view.Choices))
        {
            touched.UnionWith(_endpoints.Keys);
        }

        ImmutableSortedDictionary<string, MeshContainer> containers = Current?.Containers ?? ImmutableSortedDictionary.Create<string, MeshContainer>(StringComparer.Ordinal);
        if (touched.Count > 0)
        {
            touched.UnionWith(_dependents);
            _dependents.Clear();
        }

        DrainedBackends drained = new((network, one) => one.Rival is null && !IsOtherCopy(view, network, one));
        foreach (string id in touched)
        {
            MeshContainer? before = containers.GetValueOrDefault(id);
            MeshContainer? now =
                IsReplaced(view, id, drained) ? null : Assemble(view, id, isListed: before is not null);
            containers = now is null ? containers.Remove(id) : containers.SetItem(id, now);
            events.AddRange(DockerEvent.Between(before, now));
        }

        Current = new(view, containers);
        return former is null ? [] : events;
    }

    private void Index(NetworkId network, ItemChange<EndpointId, EndpointView> change, SortedSet<string> touched)
    {
        foreach (string left in ContainersOf(change.Old))
        {
            touched.Add(left);
            _endpoints[left].Remove((network, change.Key));
            if (_endpoints[left].Count == 0)
            {
                _endpoints.Remove(left);
            }
        }

        foreach (string joined in ContainersOf(change.New))
        {
            touched.Add(joined);
            _endpoints.TryAdd(joined, []);
            _endpoints[joined].Add((network, change.Key));
        }
    }

    /// <summary>A copy that comes or goes can change which of the others this host's proxies use.</summary>
    private void IndexCopy(NetworkId network, ItemChange<EndpointId, EndpointView> change, SortedSet<string> touched)
    {
        if (change.Old is not null && DataCopies.ServiceOf(change.Old) is { } left)
        {
            _copies[(network, left)].Remove(change.Key);
            touched.UnionWith(_copies[(network, left)].Values.SelectMany(ContainersOf));
            if (_copies[(network, left)].Count == 0)
            {
                _copies.Remove((network, left));
            }
        }

        if (change.New is not null && DataCopies.ServiceOf(change.New) is { } joined)
        {
            _copies.TryAdd((network, joined), []);
            _copies[(network, joined)].Add(change.Key, change.New);
            touched.UnionWith(_copies[(network, joined)].Values.SelectMany(ContainersOf));
        }
    }

    /// <summary>A container with other labels than the copy in use is another site, and so is listed.</summary>
    private bool IsOtherCopy(MeshView view, NetworkView network, EndpointView endpoint)
    {
        string? service = DataCopies.ServiceOf(endpoint);
        if (service is null && network.Choices.IsEmpty)
        {
            return false;
        }

        IEnumerable<EndpointView> copies = service is null ? [endpoint] : _copies[(network.Id, service)].Values;
        ServiceAnswer answer = ServiceRule.Among(network, view.Self, copies);
        if (answer.Host is not { } host || answer.Eligible.Contains(endpoint.Id))
        {
            return false;
        }

        ulong[] known = [.. LabelsOn(host), .. LabelsOn(endpoint.Owner)];
        return known.Distinct().Count() < 2;

        IEnumerable<ulong> LabelsOn(NodeId owner) => (network.Uses.GetValueOrDefault(owner)?.Services ?? [])
            .Where(one => one.Title == (service ?? answer.Service) && one.ProxyLabels != 0)
            .Select(one => one.ProxyLabels)
            .Take(1);
    }

    private static IEnumerable<string> ContainersOf(EndpointView? endpoint) =>
        endpoint is null ? [] : EndpointUser.Of(endpoint).Select(user => user.ContainerId).Distinct(StringComparer.Ordinal);

    /// <summary>A drained container is hidden only while each of its networks has another for its routes.</summary>
    private bool IsReplaced(MeshView view, string id, DrainedBackends drained)
    {
        (NetworkView Network, EndpointView Endpoint)[] all =
        [
            .. from key in _endpoints.GetValueOrDefault(id) ?? []
               let network = view.Networks[key.Network]
               select (network, network.Endpoints[key.Endpoint]),
        ];
        if (!all.Any(one => one.Endpoint.IsDrained))
        {
            return false;
        }

        _dependents.Add(id);
        return all.All(one => drained.IsReplaced(one.Network, one.Endpoint));
    }

    /// <summary>Null for a container that must get no traffic. A joining endpoint has no labels yet, so a new container is shown only once all of its endpoints have.</summary>
    private MeshContainer? Assemble(MeshView view, string id, bool isListed)
    {
        (NodeId Host, ContainerAttachment Attachment)[] reachable =
        [
            .. from key in _endpoints.GetValueOrDefault(id) ?? []
               let network = view.Networks[key.Network]
               let endpoint = network.Endpoints[key.Endpoint]
               where endpoint is { IsOnDeadHost: false, Rival: null } && !IsOtherCopy(view, network, endpoint)
               select (endpoint.Owner, new ContainerAttachment(network.Id, network.Record, endpoint.Id, endpoint.Record)),
        ];
        ILookup<EndpointHealth, ContainerAttachment> byHealth = reachable.ToLookup(one => one.Attachment.Endpoint.Health, one => one.Attachment);
        ImmutableArray<ContainerAttachment> attachments =
        [
            .. reachable.Select(one => one.Attachment).Except(byHealth[EndpointHealth.Joining])
                .DistinctBy(one => one.Network.Name).OrderBy(one => one.Network.Name, StringComparer.Ordinal),
        ];
        if (attachments.IsEmpty || byHealth.Contains(EndpointHealth.Stopping) || (!isListed && byHealth.Contains(EndpointHealth.Joining)))
        {
            return null;
        }

        (NodeId host, EndpointRecord record) = (reachable[0].Host, attachments[0].Endpoint);
        string hostName = view.Nodes.GetValueOrDefault(host)?.Name ?? host.ToShortString();
        StackSharer? sharer = record.Sharers.FirstOrDefault(one => one.ContainerId == id);
        ImmutableSortedDictionary<string, string> labels = (sharer?.Labels ?? record.Labels).Decode()
            .RemoveRange([ContainerLabels.Published, ContainerLabels.Mappings, ContainerLabels.ProjectOnly])
            .SetItem(MeshContainer.HostLabel, hostName);
        EndpointHealth health = sharer?.Health ?? record.Health;
        if (health != health.ByDocker())
        {
            _dependents.Add(id);
            bool mayWait = attachments.Any(one => HasBetterReplica(view, one));
            health = mayWait ? EndpointHealth.Starting : EndpointHealth.None;
        }

        return new(id, sharer?.Name ?? record.Name, host, health, labels, sharer?.Ports ?? record.Ports, attachments)
        {
            StackOwner = sharer is null ? null : record.ContainerId,
        };
    }

    /// <summary>Proxies skip a container that is starting, so it is called that only while another serves.</summary>
    private bool HasBetterReplica(MeshView view, ContainerAttachment own)
    {
        NetworkView network = view.Networks[own.NetworkId];
        string? project = own.Endpoint.Labels.Find(ComposeNames.ProjectLabel);
        int rankMax = Math.Min(own.Endpoint.Health.Rank() - 1, EndpointHealth.Listening.Rank());
        return Replicas.Of(network, network.Endpoints[own.Id])
            .Where(other => other.Record.Health.Rank() <= rankMax)
            .Where(other => other is { IsOnDeadHost: false, Rival: null } && !IsOtherCopy(view, network, other))
            .Any(other => other.Record.Labels.Find(ComposeNames.ProjectLabel) == project);
    }
}
