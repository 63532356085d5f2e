namespace MeshNet.Protocol.Services;

/// <summary>A service on all of its hosts and networks, as <c>meshnet service</c> shows it.</summary>
/// <param name="Title">Its <see cref="ListedService.Title"/>.</param>
/// <param name="Parts">Empty if only a choice is left of it.</param>
public sealed record MeshService(string Title, ImmutableArray<ServicePart> Parts)
{
    /// <summary>Its Compose project; empty if a label or an alias makes it a service.</summary>
    public string Project => Title.Split('/') is [var project, _] ? project : "";

    /// <summary>The name that its clients look up.</summary>
    public string Name => Title.Split('/') is [_, var name] ? name : Title;

    /// <summary>One endpoint of each running container.</summary>
    public IEnumerable<EndpointView> Running => Parts.SelectMany(part => part.Endpoints)
        .DistinctBy(one => (one.Owner, one.Record.ContainerId));

    /// <summary>The hosts that have a container of it, running or not.</summary>
    public IEnumerable<NodeId> Hosts => Running.Select(one => one.Owner)
        .Union(Parts.SelectMany(part => part.Listed).Where(one => !one.Service.IsRemoved).Select(one => one.Host));

    /// <summary>The answer for a client without a copy, if it stays with one host; else null.</summary>
    public ServiceAnswer? Kept => Parts.Select(part => ServiceRule.Among(part.Network, default, part.Endpoints))
        .FirstOrDefault(answer => answer.Host is not null);

    /// <summary>All services of the mesh, by title.</summary>
    public static ImmutableArray<MeshService> All(MeshView view)
    {
        ILookup<string, ServicePart> parts = view.Networks.Values.SelectMany(PartsOf)
            .ToLookup(one => one.Title, one => one.Part, NameComparer.Instance);
        return
        [
            .. parts.Select(same => same.Key).Union(view.Choices.Keys, NameComparer.Instance)
                .Order(NameComparer.Instance)
                .Select(title => new MeshService(title, [.. parts[title]])),
        ];
    }

    /// <summary>The services that a text means: by title, else as <c>NAME.PROJECT</c>, else by any name.</summary>
    public static MeshService[] Find(MeshView view, string text)
    {
        Func<MeshService, bool>[] rules =
        [
            one => NameComparer.AreOne(one.Title, text),
            one => one.Project.Length > 0 && NameComparer.AreOne($"{one.Name}.{one.Project}", text),
            one => NameComparer.AreOne(one.Name, text),
            one => one.Running.SelectMany(NameIndex.CalledBy).Contains(text, NameComparer.Instance),
        ];
        ImmutableArray<MeshService> all = All(view);
        return rules.Select(rule => all.Where(rule).ToArray()).FirstOrDefault(found => found.Length > 0, []);
    }

    /// <summary>How many containers a host has of it, running or not.</summary>
    public int CountOn(NodeId host) => Parts
        .Select(part => part.Listed.Where(one => one.Host == host).Sum(one => one.Service.Containers))
        .Append(Running.Count(one => one.Owner == host))
        .Max();

    /// <summary>Whether an endpoint can belong to a service, unlike a host's, a client's or a job's.</summary>
    public static bool IsServer(EndpointRecord record) => record.Kind is EndpointKind.Container or EndpointKind.Replica;

    /// <summary>The titles of a container's services on one network.</summary>
    /// <param name="isListed">Whether a host lists an alias as a service.</param>
    public static IEnumerable<string> TitlesOf(EndpointRecord record, Func<string, bool> isListed)
    {
        string composed = NameHolder.ServiceOf(record.Labels);
        IEnumerable<string> own = composed.Length > 0 ? [composed] : record.Aliases.Where(isListed);
        return own.Union(NameHolder.JoinsOf(record.Labels), NameComparer.Instance);
    }

    private static IEnumerable<(string Title, ServicePart Part)> PartsOf(NetworkView network)
    {
        ILookup<string, (NodeId, ListedService)> listed = (
            from use in network.Uses
            from service in use.Value.Services
            where service.Bridge.Length == 0 || service.IsRemoved
            from title in service.Joins.Prepend(service.Title).Distinct(NameComparer.Instance)
            select (title, Listing: (use.Key, service)))
            .ToLookup(one => one.title, one => one.Listing, NameComparer.Instance);
        ILookup<string, EndpointView> running = network.Endpoints.Values
            .Where(one => IsServer(one.Record))
            .SelectMany(one => TitlesOf(one.Record, listed.Contains), (endpoint, title) => (endpoint, title))
            .ToLookup(one => one.title, one => one.endpoint, NameComparer.Instance);
        return from title in listed.Select(one => one.Key).Union(running.Select(one => one.Key), NameComparer.Instance)
               select (title, new ServicePart(network, [.. running[title]], [.. listed[title]]));
    }
}

/// <summary>A service on one network.</summary>
/// <param name="Listed">What its hosts list of it, with the entries that outlast their containers.</param>
public sealed record ServicePart(
    NetworkView Network,
    ImmutableArray<EndpointView> Endpoints,
    ImmutableArray<(NodeId Host, ListedService Service)> Listed);
