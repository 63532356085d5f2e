using System.Buffers.Binary;
using System.Security.Cryptography;
using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Endpoints;
using LabelMap = System.Collections.Immutable.ImmutableSortedDictionary<string, string>;

namespace MeshNet.Actors.Docker.Describe;

/// <summary>Lists this host's services, running or not, for each <see cref="NetworkUse"/>.</summary>
/// <param name="labelPrefixes">Those of the labels that proxies get.</param>
internal sealed class HostServices(ImmutableArray<string> labelPrefixes)
{
    private readonly List<(NetworkId Network, ListedService Service)> _onMesh = [];
    private readonly List<ListedService> _onBridges = [];
    private readonly SortedSet<string> _titles = new(StringComparer.Ordinal);

    /// <summary>Of all Compose services, on whichever network.</summary>
    public ValueArray<string> Titles => [.. _titles];

    /// <param name="seen">Its last inspection, if it has run since the daemon started. Docker lists no aliases.</param>
    /// <param name="networks">Its mesh networks, each with its name.</param>
    public void Add(
        EngineContainer container,
        EngineContainerDetails? seen,
        string dataPath,
        IEnumerable<(NetworkId Id, string Name)> networks)
    {
        LabelMap labels = container.Labels;
        if (ComposeJob.IsJob(labels))
        {
            return;
        }

        if (!labels.TryGetValue(ComposeNames.ProjectLabel, out string? project)
            || !labels.TryGetValue(ComposeNames.ServiceLabel, out string? name))
        {
            AddOutsideCompose(container, seen, networks);
            return;
        }

        ListedService service = new(project, name, Bridge: "")
        {
            HasSeparateData = SwitchLabel.Read(labels, EngineNames.SeparateDataLabel) == true,
            IsProjectOnly = ServiceLabels.IsProjectOnly(labels, name),
        };
        _titles.Add(service.Title);
        SortedSet<string> bridges = new(container.References.Select(one => one.NetworkName), StringComparer.Ordinal);
        bridges.ExceptWith(["bridge", "host", EngineNames.NoneMode]);
        foreach ((NetworkId id, string network) in networks)
        {
            bridges.Remove(network);
            _onMesh.Add((id, WithLabels(service, labels) with
            {
                Aliases = AliasesOf(container, seen, network, name),
                DataPath = dataPath,
                Joins = [.. ServiceLabels.JoinsOf(labels)],
            }));
        }

        _onBridges.AddRange(
            from bridge in bridges
            select service with { Bridge = bridge, Aliases = AliasesOf(container, seen, bridge, name) });
    }

    /// <summary>The services on that network, and those on the bridges of their projects.</summary>
    public IEnumerable<ListedService> Of(NetworkId network)
    {
        ListedService[] here = [.. _onMesh.Where(one => one.Network == network).Select(one => one.Service)];
        HashSet<string> projects = [.. here.Select(one => one.Project)];
        return here.Concat(_onBridges.Where(one => projects.Contains(one.Project)))
            .GroupBy(one => $"{one.Project} {one.Name} {one.Bridge}")
            .OrderBy(replicas => replicas.First().Project.Length == 0)
            .ThenBy(replicas => replicas.Key, StringComparer.Ordinal)
            .Select(Merge);
    }

    private static ListedService Merge(IEnumerable<ListedService> replicas)
    {
        ListedService service = replicas.FirstOrDefault(one => one.Aliases is not null) ?? replicas.First();
        return service.Bridge.Length > 0 ? service : service with
        {
            Containers = replicas.Count(),
            HasVirtualIp = replicas.Any(one => one.HasVirtualIp),
        };
    }

    /// <summary>Leaves out the names of one replica, which no other project has and which change with it.</summary>
    /// <returns>Null if the container's aliases on that network are not known.</returns>
    private static ValueArray<string>? AliasesOf(
        EngineContainer container, EngineContainerDetails? seen, string network, string service)
    {
        IEnumerable<string>? aliases = container.References.Any(one => one.NetworkName == network)
            ? seen?.Endpoints.FirstOrDefault(one => one.NetworkName == network)?.Aliases
            : container.Labels.Items(EngineNames.AliasLabel).Concat(container.Labels.Items(EngineNames.AliasesLabel));
        IEnumerable<string>? chosen = aliases?.Append(container.Name)
            .Except([service, EndpointRecord.ShortId(container.Id)])
            .Where(alias => !ComposeNames.IsGenerated(alias, container.Labels));
        return chosen is null ? null : [.. chosen.Order(StringComparer.Ordinal)];
    }

    /// <summary>Each of such a container's aliases is a service, and so is each name in its labels.</summary>
    private void AddOutsideCompose(
        EngineContainer container, EngineContainerDetails? seen, IEnumerable<(NetworkId Id, string Name)> networks)
    {
        string[] joins = ServiceLabels.JoinsOf(container.Labels);
        _onMesh.AddRange(
            from network in networks
            let aliases = AliasesOf(container, seen, network.Name, service: "") ?? []
            from name in aliases.Except([container.Name, seen?.Hostname ?? ""]).Concat(container.Labels.Services())
                .Select(NameComparer.Fold).Distinct()
            let service = new ListedService("", name, "") { Aliases = [], Joins = [.. joins.Intersect([name])] }
            select (network.Id, WithLabels(service, container.Labels)));
    }

    private ListedService WithLabels(ListedService service, LabelMap labels)
    {
        LabelMap replicated = LabelSelection.Of(labels, labelPrefixes).Replicated.Decode();
        WireWriter forProxies = new();
        forProxies.Map(replicated.RemoveRange(replicated.Keys.Where(ComposeNames.IsLabel)));
        return service with
        {
            HasVirtualIp = !VirtualIpLabel.Read(labels).Names.IsEmpty,
            ProxyLabels = BinaryPrimitives.ReadUInt64BigEndian(SHA256.HashData(forProxies.Written)),
        };
    }
}
