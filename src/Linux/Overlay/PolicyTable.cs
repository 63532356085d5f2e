using MeshNet.Linux.Links;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Nftables;

namespace MeshNet.Linux.Overlay;

/// <summary>What the containers of one overlay let in, as a table of its namespace's packet filter. Without such containers there is none.</summary>
internal sealed class PolicyTable(NetworkNamespace hidden, LinkOperations links)
{
    private readonly NftablesTable _enforcing = new(PolicyRules.Table, [], PolicyRules.Body("drop"), hidden);
    private readonly NftablesTable _counting = new(PolicyRules.Table, [], PolicyRules.Body("accept"), hidden);
    private ImmutableSortedSet<string> _keptClosed = [];

    /// <summary>Closes the plan's stations that do not let in everything, and opens the others.</summary>
    /// <returns>What was done, in words, or null when nothing had to be.</returns>
    /// <exception cref="NftablesException">The packet filter refused, and nothing was changed.</exception>
    public string? Ensure(OverlayPlan plan)
    {
        NftablesTable table = plan.CountsOnly ? _counting : _enforcing;
        if (plan.Stations.All(station => station.Admissions is null) && table.Read() is null)
        {
            _keptClosed = [];
            return null;
        }

        // A daemon that has not heard from other hosts yet may not know who is called what, or what its own containers have said.
        Func<string, string, bool> isKept = plan.KeepUnknownEntries ? (_, _) => true : new ForgottenPorts(plan, links).Keep;
        _keptClosed = plan.KeepUnknownEntries ? table.Read()?.ElementsOf(PolicyRules.Closed) ?? [] : [];
        return table.Ensure(PolicyRules.Elements(plan.Stations), isKept);
    }

    /// <summary>The plan, with those stations closed as well that <see cref="Ensure"/> has not opened yet: no way may lead past their rules.</summary>
    public OverlayPlan AsEnforced(OverlayPlan plan) => plan with
    {
        Stations = [.. plan.Stations.Select(station => _keptClosed.Contains(station.LinkName) ? station with { Admissions = station.Admissions ?? [] } : station)],
    };

    /// <summary>Called before its link is made, so that nothing comes in that it does not allow.</summary>
    /// <exception cref="NftablesException">The packet filter refused.</exception>
    public void Add(OverlayPlan plan, EndpointVeth station)
    {
        if (station.Admissions is not null)
        {
            (plan.CountsOnly ? _counting : _enforcing).Ensure(PolicyRules.Elements([station]), (_, _) => true);
        }
    }

    /// <summary>Called after their links are gone.</summary>
    public void Remove(IReadOnlyCollection<string> linkNames) =>
        _enforcing.RemoveWhere(element => linkNames.Contains(ForgottenPorts.PortOf(element)));

    /// <summary>What was refused within the last hour, or would have been.</summary>
    public ImmutableArray<Refusal> Refusals() => _enforcing.Read() is { } rules ? [.. rules.Counted.Select(Refusal.Read)] : [];
}
