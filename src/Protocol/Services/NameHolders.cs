namespace MeshNet.Protocol.Services;

/// <summary>All that has one name on a network, with a cache of the answers that clients have asked for.</summary>
internal sealed class NameHolders
{
    private readonly ImmutableSortedDictionary<NodeId, NetworkUse> _uses;
    private readonly ImmutableSortedDictionary<string, ServiceChoice> _choices;
    private readonly NetworkRecord _record;

    /// <summary>A race between threads may lose an entry.</summary>
    private ImmutableSortedDictionary<ServiceQuestion, ServiceAnswer> _answers =
        ImmutableSortedDictionary<ServiceQuestion, ServiceAnswer>.Empty;

    public NameHolders(
        NetworkView network,
        string name,
        ImmutableArray<EndpointView> endpoints,
        ImmutableArray<(NodeId Host, ListedService Service)> services)
    {
        _uses = network.Uses;
        _choices = network.Choices;
        _record = network.Record;
        Name = name;
        NameHolder[] listed =
        [
            .. from one in services
               orderby one.Host, one.Service.Title
               select NameHolder.Of(one.Host, one.Service, name),
        ];
        NameHolder[] onMesh = [.. listed.Where(one => one.Listed!.Bridge.Length == 0)];
        NameHolder[] containers = [.. endpoints.Select(one => Identify(NameHolder.Of(one, name), onMesh))];
        All = [.. containers, .. onMesh];
        Projects = [.. All.Select(one => one.Project).Distinct()];
        OnBridges =
        [
            .. listed.Except(onMesh).Select(one => (one.Host, one.Project, one.Listed!.Bridge)),

            // Hosts list a service without the names that only one of its containers has.
            .. from one in containers
               where one.Service.Length > 0 && IsNameOfContainer(one.Endpoint!.Record)
               from bridge in ServiceClient.BridgesOf(one.Host, one.Service, network)
               select (one.Host, one.Project, bridge),
        ];

        bool IsNameOfContainer(EndpointRecord record) =>
            NameComparer.AreOne(name, record.Name) || name == EndpointRecord.ShortId(record.ContainerId);
    }

    public string Name { get; }

    /// <summary>The containers in the order of their ids, and then the listed services.</summary>
    public ImmutableArray<NameHolder> All { get; }

    /// <summary>The projects of <see cref="All"/>; an empty one stands for those without.</summary>
    public ImmutableArray<string> Projects { get; }

    /// <summary>The networks outside the mesh on which a project has the name.</summary>
    public ImmutableArray<(NodeId Host, string Project, string Bridge)> OnBridges { get; }

    /// <summary>Whether its answers hold for a later state in which the name has the same endpoints.</summary>
    public bool IsCurrent(NetworkView network) => ReferenceEquals(network.Uses, _uses)
        && ReferenceEquals(network.Choices, _choices)
        && ReferenceEquals(network.Record, _record);

    public bool IsOnBridgeOf(ServiceClient client)
    {
        foreach ((NodeId host, string project, string bridge) in client.Bridges.IsEmpty ? [] : OnBridges)
        {
            if (host == client.Host && project == client.Project && client.Bridges.Contains(bridge))
            {
                return true;
            }
        }

        return false;
    }

    /// <returns>Null unless that project has the name.</returns>
    public string? FindProject(NameText project)
    {
        foreach (string known in Projects)
        {
            if (known.Length > 0 && project.Span.Equals(known, StringComparison.OrdinalIgnoreCase))
            {
                return known;
            }
        }

        return null;
    }

    public ServiceAnswer Answer(NetworkView network, ServiceQuestion question)
    {
        if (!_answers.TryGetValue(question, out ServiceAnswer? answer))
        {
            answer = ServiceRule.Resolve(network, question, Name, All);
            _answers = _answers.SetItem(question, answer);
        }

        return answer;
    }

    /// <summary>A container that is joining has no labels yet, but its host has listed its service already.</summary>
    private static NameHolder Identify(NameHolder container, NameHolder[] listed) =>
        container is { Project: "", Endpoint.Record.Health: EndpointHealth.Joining }
        && listed.Where(one => one.Host == container.Host && !one.IsRemoved).ToArray() is [var only]
            ? container with { Project = only.Project, Service = only.Service, IsProjectOnly = only.IsProjectOnly }
            : container;
}
