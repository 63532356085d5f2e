using MeshNet.Actors.Docker.Local;
using MeshNet.Protocol.Dns;

namespace MeshNet.Actors.Dns;

/// <summary>Derives the <see cref="LookupRules"/> of this host's containers from their egress lists.</summary>
internal sealed class ContainerLookups(LocalContainers all, ExitResolvers exits, bool isDryRun)
{
    /// <summary>The containers' names, by the names of their networks.</summary>
    private readonly ILookup<string, string> _names = (
        from container in all.All
        from network in container.Networks
        from name in ImmutableArray.Create(container.Name, container.Service)
        select (Network: network.Name, Name: NameComparer.Fold(name))).ToLookup(one => one.Network, one => one.Name);

    /// <returns>Null if the container looks names up like one without a list.</returns>
    public LookupRules? RulesOf(LocalContainer container)
    {
        if (!container.MayHaveList)
        {
            return null;
        }

        if (container.Labels is null)
        {
            return isDryRun ? null : LookupRules.Pending;
        }

        LookupRules rules = new(container.Egress) { IsDryRun = isDryRun };
        if (LookupRules.FindExits(rules.List) is not null)
        {
            rules = exits.ByContainer.TryGetValue(container.Id, out ValueArray<IPAddress>? servers)
                ? rules with { ExitServers = servers }
                : LookupRules.Pending;
        }

        if (rules.GuardsEngine)
        {
            return rules with { Neighbours = [.. container.Networks.SelectMany(network => _names[network.Name])] };
        }

        return rules.HasNames || !LookupRules.AllowsAnyName(rules.List) ? rules : null;
    }
}

/// <summary>On the event stream: the <see cref="LookupRules.ExitServers"/> of containers, by their ids.</summary>
public sealed record ExitResolvers(ImmutableSortedDictionary<string, ValueArray<IPAddress>?> ByContainer)
{
    public static readonly ExitResolvers None = new(ImmutableSortedDictionary<string, ValueArray<IPAddress>?>.Empty);
}
