using MeshNet.Linux.Links;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Nftables;
using MeshNet.Linux.Overlay;

namespace MeshNet.Linux.Firewall;

/// <summary>What the containers of one overlay let in, as a table of its namespace's packet filter. Without such containers there is none.</summary>
internal sealed class PolicyTable(NetworkNamespace hidden, LinkOperations links)
{
    private readonly NftablesTable _enforcing = new(PolicyRules.Table, [], PolicyRules.Body("drop"), hidden);
    private readonly NftablesTable _counting = new(PolicyRules.Table, [], PolicyRules.Body("accept"), hidden);

    /// <summary>
    /// A daemon that has not heard from other hosts yet may not know who is called what, or what its own containers have said. So it keeps these
    /// elements, which it has found. One that a plan has had is not among them: the daemon knows its reason, and sees that end.
    /// </summary>
    private Dictionary<string, ImmutableSortedSet<string>>? _inherited;

    /// <summary>Closes the plan's stations that do not let in everything, and opens the others.</summary>
    /// <returns>What was done, in words, or null when nothing had to be.</returns>
    /// <exception cref="NftablesException">The packet filter refused, and nothing was changed.</exception>
    public string? Ensure(OverlayPlan plan)
    {
        NftablesTable table = plan.CountsOnly ? _counting : _enforcing;
        TableContents? present = table.Read();
        Dictionary<string, ImmutableSortedSet<string>> wanted = PolicyRules.Elements(plan.Stations);
        _inherited = plan.KeepUnknownEntries
            ? wanted.ToDictionary(set => set.Key, set => (_inherited?[set.Key] ?? present?.ElementsOf(set.Key) ?? []).Except(set.Value))
            : null;
        ForgottenPorts forgotten = new(plan, links);
        return present is null && wanted[PolicyRules.Closed].IsEmpty
            ? null
            : table.Ensure(present, wanted, (set, element) => IsInherited(set, element) || forgotten.Keep(set, element));
    }

    /// <summary>The plan, with those stations closed as well that <see cref="Ensure"/> has not opened yet: no way may lead past their rules.</summary>
    public OverlayPlan AsEnforced(OverlayPlan plan) => plan with
    {
        Stations = [.. plan.Stations.Select(station => IsInherited(PolicyRules.Closed, station.LinkName) ? station with { AllowEntries = [] } : station)],
    };

    /// <summary>Called before its link is made, so that nothing comes in that it does not allow.</summary>
    /// <exception cref="NftablesException">The packet filter refused.</exception>
    public void Add(OverlayPlan plan, EndpointVeth station)
    {
        if (station.AllowEntries is not null)
        {
            (plan.CountsOnly ? _counting : _enforcing).Ensure(PolicyRules.Elements([station]), (_, _) => true);
        }
    }

    /// <summary>Called after their links are gone.</summary>
    public void Remove(IReadOnlyCollection<string> linkNames) =>
        _enforcing.RemoveWhere(element => linkNames.Contains(ForgottenPorts.PortOf(element)));

    /// <summary>What was refused within the last hour, or would have been.</summary>
    public ImmutableArray<Refusal> Refusals() => _enforcing.Read() is { } rules ? [.. rules.Counted.Select(Refusal.Read)] : [];

    private bool IsInherited(string set, string element) => _inherited?[set].Contains(element) == true;
}
