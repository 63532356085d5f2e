using MeshNet.Protocol.Endpoints;

namespace MeshNet.Actors.Docker.Describe;

/// <summary>Lists this host's Compose services, running or not, for each <see cref="NetworkUse"/>.</summary>
internal sealed class ComposeServices
{
    private readonly List<(NetworkId Network, ListedService Service)> _onMesh = [];
    private readonly List<ListedService> _onBridges = [];
    private readonly SortedSet<string> _titles = new(StringComparer.Ordinal);

    /// <summary>Of all services, on whichever network.</summary>
    public ValueArray<string> Titles => [.. _titles];

    /// <param name="running">Null unless it runs. Docker's list has no aliases.</param>
    /// <param name="networks">Its mesh networks, each with its name.</param>
    public void Add(
        EngineContainer container,
        EngineContainerDetails? running,
        string dataPath,
        IEnumerable<(NetworkId Id, string Name)> networks)
    {
        if (!container.Labels.TryGetValue(ComposeNames.ProjectLabel, out string? project)
            || !container.Labels.TryGetValue(ComposeNames.ServiceLabel, out string? name)
            || ComposeJob.IsJob(container.Labels))
        {
            return;
        }

        ListedService service = new(project, name, Bridge: "")
        {
            HasSeparateData = SwitchLabel.Read(container.Labels, EngineNames.SeparateDataLabel) == true,
        };
        _titles.Add(service.Title);
        SortedSet<string> bridges = new(container.References.Select(one => one.NetworkName), StringComparer.Ordinal);
        bridges.ExceptWith(["bridge", "host", EngineNames.NoneMode]);
        foreach ((NetworkId id, string network) in networks)
        {
            bridges.Remove(network);
            _onMesh.Add((id, service with { Aliases = AliasesOf(running, network, name), DataPath = dataPath }));
        }

        _onBridges.AddRange(
            from bridge in bridges
            select service with { Bridge = bridge, Aliases = AliasesOf(running, bridge, name) });
    }

    /// <summary>The services on that network, and those on the bridges of their projects.</summary>
    public IEnumerable<ListedService> Of(NetworkId network)
    {
        ListedService[] here = [.. _onMesh.Where(one => one.Network == network).Select(one => one.Service)];
        HashSet<string> projects = [.. here.Select(one => one.Project)];
        return here.Concat(_onBridges.Where(one => projects.Contains(one.Project)))
            .GroupBy(one => $"{one.Project} {one.Name} {one.Bridge}")
            .OrderBy(replicas => replicas.Key, StringComparer.Ordinal)
            .Select(replicas => replicas.FirstOrDefault(one => one.Aliases is not null) ?? replicas.First());
    }

    /// <summary>Leaves out the names of one replica, which no other project has and which change with it.</summary>
    private static ValueArray<string>? AliasesOf(EngineContainerDetails? running, string network, string service)
    {
        if (running?.Endpoints.FirstOrDefault(one => one.NetworkName == network) is not { } endpoint)
        {
            return null;
        }

        IEnumerable<string> chosen = endpoint.Aliases.Append(running.Name)
            .Except([service, EndpointRecord.ShortId(running.Id)])
            .Where(alias => !ComposeNames.IsGenerated(alias, running.Labels));
        return [.. chosen.Order(StringComparer.Ordinal)];
    }
}
