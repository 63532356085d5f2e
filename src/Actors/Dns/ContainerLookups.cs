using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Dns;

namespace MeshNet.Actors.Dns;

/// <summary>Derives the <see cref="LookupRules"/> of this host's containers from their egress lists.</summary>
internal sealed class ContainerLookups(bool isDryRun)
{
    /// <summary>Those of each endpoint whose container may have a list.</summary>
    private readonly Dictionary<EndpointId, LookupRules?> _byEndpoint = [];
    private LocalContainers _containers = LocalContainers.None;
    private ExitResolvers _exits = ExitResolvers.None;

    /// <returns>Null if the sandbox looks names up like one without a list.</returns>
    public LookupRules? Of(Sandbox sandbox) =>
        sandbox.Endpoints.Keys.Where(_byEndpoint.ContainsKey).Select(_byEndpoint.GetValueOrDefault).FirstOrDefault();

    /// <summary>A container's rules name its neighbours, so a change concerns all containers of its networks.</summary>
    public void Follow(LocalContainers containers)
    {
        ImmutableArray<LocalContainer> changed = containers.ChangedSince(_containers);
        HashSet<string> networks = [.. changed.SelectMany(one => one.Networks).Select(network => network.Name)];
        _containers = containers;
        foreach (EndpointId endpoint in changed.SelectMany(one => one.Endpoints))
        {
            _byEndpoint.Remove(endpoint);
        }

        Derive(one => !one.Endpoints.All(_byEndpoint.ContainsKey)
            || one.Networks.Any(network => networks.Contains(network.Name)));
    }

    /// <returns>Whether they differ from the last.</returns>
    public bool Follow(ExitResolvers exits)
    {
        bool hasChanged = !exits.ByContainer.SequenceEqual(_exits.ByContainer);
        _exits = exits;
        if (hasChanged)
        {
            Derive(_ => true);
        }

        return hasChanged;
    }

    private void Derive(Func<LocalContainer, bool> isDue)
    {
        LocalContainer[] due = [.. _containers.All.Where(one => one.MayHaveList && isDue(one))];
        HashSet<string> networks = [.. due.SelectMany(one => one.Networks).Select(network => network.Name)];
        ILookup<string, string> names = (
            from container in _containers.All.Where(one => one.Networks.Any(own => networks.Contains(own.Name)))
            from network in container.Networks
            from name in ImmutableArray.Create(container.Name, container.Service)
            select (network.Name, Folded: NameComparer.Fold(name))).ToLookup(one => one.Name, one => one.Folded);
        foreach (LocalContainer container in due)
        {
            LookupRules? rules = RulesOf(container, names);
            foreach (EndpointId endpoint in container.Endpoints)
            {
                _byEndpoint[endpoint] = rules;
            }
        }
    }

    /// <param name="names">The containers' names, by the names of their networks.</param>
    private LookupRules? RulesOf(LocalContainer container, ILookup<string, string> names)
    {
        if (container.Labels is null)
        {
            return isDryRun ? null : LookupRules.Pending;
        }

        LookupRules rules = new(container.Egress) { IsDryRun = isDryRun };
        if (LookupRules.FindExits(rules.List) is not null)
        {
            rules = _exits.ByContainer.TryGetValue(container.Id, out ValueArray<IPAddress>? servers)
                ? rules with { ExitServers = servers }
                : LookupRules.Pending;
        }

        if (rules.GuardsEngine)
        {
            return rules with { Neighbours = [.. container.Networks.SelectMany(network => names[network.Name])] };
        }

        return rules.HasNames || !LookupRules.AllowsAnyName(rules.List) ? rules : null;
    }
}

/// <summary>On the event stream: the <see cref="LookupRules.ExitServers"/> of containers, by their ids.</summary>
public sealed record ExitResolvers(ImmutableSortedDictionary<string, ValueArray<IPAddress>?> ByContainer)
{
    public static readonly ExitResolvers None = new(ImmutableSortedDictionary<string, ValueArray<IPAddress>?>.Empty);
}
