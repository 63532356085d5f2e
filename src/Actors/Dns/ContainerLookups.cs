using MeshNet.Actors.Docker.Local;
using MeshNet.Protocol.Dns;

namespace MeshNet.Actors.Dns;

/// <summary>Derives the <see cref="LookupRules"/> of this host's containers from their egress lists.</summary>
internal static class ContainerLookups
{
    /// <returns>Null if the container looks names up like one without a list.</returns>
    public static LookupRules? RulesOf(
        LocalContainer container, LocalContainers all, ExitResolvers exits, bool isDryRun)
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
            return rules with { Neighbours = [.. NeighboursOf(container, all)] };
        }

        return rules.HasNames || !LookupRules.AllowsAnyName(rules.List) ? rules : null;
    }

    private static IEnumerable<string> NeighboursOf(LocalContainer container, LocalContainers all) =>
        from other in all.All
        where other.Networks.Any(network => container.Networks.Any(own => own.Name == network.Name))
        from name in ImmutableArray.Create(other.Name, other.Service)
        select NameComparer.Fold(name);
}

/// <summary>On the event stream: the <see cref="LookupRules.ExitServers"/> of containers, by their ids.</summary>
public sealed record ExitResolvers(ImmutableSortedDictionary<string, ValueArray<IPAddress>?> ByContainer)
{
    public static readonly ExitResolvers None = new(ImmutableSortedDictionary<string, ValueArray<IPAddress>?>.Empty);
}
