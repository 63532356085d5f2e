using MeshNet.Linux.Links;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Nftables;
using MeshNet.Linux.Overlay;

namespace MeshNet.Linux.Firewall;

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

    /// <summary>Enforces the policies of the plan's endpoints, and opens the ports of those without one.</summary>
    /// <returns>A description of the change; null if none was needed.</returns>
    /// <exception cref="NftablesException">nftables rejected the change, and nothing was changed.</exception>
    public string? Ensure(OverlayPlan plan)
    {
        NftablesTable table = plan.CountsOnly ? _counting : _enforcing;
        TableContents? present = table.Read();
        Dictionary<string, ImmutableSortedSet<string>> wanted = PolicyRules.Elements(plan.EndpointPorts);
        _inherited = plan.KeepUnknownEntries
            ? wanted.ToDictionary(set => set.Key, set => (_inherited?[set.Key] ?? present?.ElementsOf(set.Key) ?? []).Except(set.Value))
            : null;
        ForgottenPorts forgotten = new(plan, links);
        return present is null && wanted[PolicyRules.Closed].IsEmpty
            ? null
            : table.Ensure(present, wanted, (set, element) => IsInherited(set, element) || forgotten.Keep(set, element));
    }

    /// <summary>The plan, with endpoints that <see cref="Ensure"/> has not opened yet marked as closed, so that the fast path cannot bypass their rules.</summary>
    public OverlayPlan AsEnforced(OverlayPlan plan) => plan with
    {
        EndpointPorts = [.. plan.EndpointPorts.Select(endpoint => IsInherited(PolicyRules.Closed, endpoint.LinkName) ? endpoint with { AllowEntries = [] } : endpoint)],
    };

    /// <summary>Called before the endpoint's link is created, so that its policy applies from the first packet.</summary>
    /// <exception cref="NftablesException">nftables rejected the change.</exception>
    public void Add(OverlayPlan plan, EndpointVeth endpoint)
    {
        if (endpoint.AllowEntries is not null)
        {
            (plan.CountsOnly ? _counting : _enforcing).Ensure(PolicyRules.Elements([endpoint]), (_, _) => true);
        }
    }

    /// <summary>Called after their links are gone.</summary>
    public void Remove(IReadOnlyCollection<string> linkNames) =>
        _enforcing.RemoveWhere(element => linkNames.Contains(ForgottenPorts.PortOf(element)));

    /// <summary>The packets denied within the last hour, or that would have been in a dry run.</summary>
    public ImmutableArray<Refusal> Refusals() => _enforcing.Read() is { } rules ? [.. rules.Counted.Select(Refusal.Read)] : [];

    private bool IsInherited(string set, string element) => _inherited?[set].Contains(element) == true;
}
