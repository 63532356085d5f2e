using System.Text;
using MeshNet.Linux.Links;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Nftables;
using MeshNet.Protocol.Policy;

namespace MeshNet.Linux.OverlayRules;

/// <summary>The network policy of one overlay, as an nftables table in its namespace. It is created only once a container has a policy.</summary>
internal sealed class PolicyTable(NetworkNamespace hidden, LinkOperations links)
{
    private readonly NftablesTable _enforcing = new(PolicyRules.Table, [], PolicyRules.Body("drop"), hidden);
    private readonly NftablesTable _counting = new(PolicyRules.Table, [], PolicyRules.Body("accept"), hidden);

    /// <summary>
    /// Elements found at startup, kept until the daemon has synced with other hosts: before that it may lack container names or its own containers' policies.
    /// An element that has been in a plan leaves this set, so later plans can remove it.
    /// </summary>
    private Dictionary<string, ImmutableSortedSet<string>>? _inherited;

    /// <summary>The last reconcile found no table and needed none, so a container that ends has no rules.</summary>
    private bool _isAbsent;

    /// <summary>Enforces the policies of the plan's endpoints, and opens the ports of those without one.</summary>
    /// <returns>A description of the change; null if none was needed.</returns>
    /// <exception cref="NftablesException">nftables rejected the change, and nothing was changed.</exception>
    public string? Ensure(OverlayPlan plan)
    {
        NftablesTable table = plan.IsPolicyDryRun ? _counting : _enforcing;
        Dictionary<string, ImmutableSortedSet<string>> wanted = PolicyRules.Elements(plan.Locals);
        TableContents? present = table.Read(wanted.Keys);
        _inherited = plan.KeepsUnknown
            ? wanted.ToDictionary(set => set.Key, set => (_inherited?[set.Key] ?? present?.ElementsOf(set.Key) ?? []).Except(set.Value))
            : null;
        if (present is not null && table.IsOutdated(present))
        {
            // An upgrade may replace the table, and replies to open UDP flows must still pass (I3).
            wanted[PolicyRules.Asked] = table.Read()?.ElementsOf(PolicyRules.Asked) ?? [];
        }

        UnplannedPorts unknown = new(plan, links);
        _isAbsent = present is null && wanted[PolicyRules.Closed].IsEmpty;
        if (_isAbsent)
        {
            return null;
        }

        string? outsiders = EnsureOutsiders(plan);
        return table.Ensure(present, wanted, (set, element) => IsInherited(set, element) || unknown.Keep(set, element))
            ?? outsiders;
    }

    /// <summary>The plan, with endpoints that <see cref="Ensure"/> has not opened yet marked as closed, so that the fast path cannot bypass their rules.</summary>
    public OverlayPlan AsEnforced(OverlayPlan plan) => plan with
    {
        Locals = [.. plan.Locals.Select(endpoint => IsInherited(PolicyRules.Closed, endpoint.Name) ? endpoint with { AllowEntries = [] } : endpoint)],
    };

    /// <summary>Called before the endpoint's link is created, so that its policy applies from the first packet.</summary>
    /// <exception cref="NftablesException">nftables rejected the change.</exception>
    public void Add(OverlayPlan plan, OverlayLink endpoint)
    {
        if (endpoint.AllowEntries is not null)
        {
            _isAbsent = false;
            (plan.IsPolicyDryRun ? _counting : _enforcing).Ensure(PolicyRules.Elements([endpoint]), (_, _) => true);
        }
    }

    /// <summary>Called after the link is gone.</summary>
    public void Remove(string linkName)
    {
        if (!_isAbsent)
        {
            _enforcing.RemoveWhere(
                (set, element) => !CounterSets.IsOne(set) && UnplannedPorts.PortOf(element) == linkName);
        }
    }

    /// <summary>Takes what was denied, or would have been in a dry run, and what watched containers admitted.</summary>
    public static ImmutableArray<InboundCount> TakeCounts(NetworkNamespace overlay) =>
        CounterSets.Take(overlay, PolicyRules.Table, Decode);

    /// <summary>A key has 16 bytes for the link's name, 8 for the MAC, and 8 more unless it counts pings.</summary>
    private static InboundCount? Decode(CountedElement one)
    {
        if (one.Key.Length is not (24 or 32))
        {
            return null;
        }

        bool isRefused = one.Set is CounterSets.Refused or CounterSets.Pinged;
        return new(
            isRefused ? ConnectionOutcome.Refused : ConnectionOutcome.Allowed,
            Encoding.ASCII.GetString(one.Key, 0, 16).Split('\0')[0],
            new(one.Key.AsSpan(16, MacAddress.Length)),
            one.Key.Length == 24 ? "ping" : one.What,
            one.Packets,
            one.Age);
    }

    /// <summary>An inherited table stays while it may have rules for a container that the plan lacks.</summary>
    private string? EnsureOutsiders(OverlayPlan plan)
    {
        bool isIncomplete = _inherited?[PolicyRules.Closed].IsEmpty == false;
        if (!plan.IsRouted || (isIncomplete && NftablesTable.Exists(OutsiderRules.Table, hidden)))
        {
            return null;
        }

        string? body = OutsiderRules.Body(plan);
        NftablesTable table = new(OutsiderRules.Table, [], body ?? "", hidden);
        return body is null ? table.Delete() : table.Ensure();
    }

    private bool IsInherited(string set, string element) => _inherited?[set].Contains(element) == true;
}
