using MeshNet.Linux.Links;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Nftables;

namespace MeshNet.Linux.Firewall;

/// <summary>The source addresses allowed on each port of an overlay's bridge, as an nftables table in its namespace.</summary>
internal sealed class SpoofingTable(NetworkNamespace hidden, LinkOperations links)
{
    private readonly NftablesTable _table = new(SpoofingRules.Table, [SpoofingRules.Spoofed], SpoofingRules.Body, hidden);

    /// <summary>By link: the elements that were added for it, while the table has had no other change. Listing the table costs several times as much as deleting them.</summary>
    private readonly Dictionary<string, Dictionary<string, ImmutableSortedSet<string>>> _added = [];

    /// <summary>Frames dropped so far, as of the last reconcile.</summary>
    public long Spoofed { get; private set; }

    /// <summary>Restricts each of the plan's endpoints to its own addresses, or removes the table if the plan allows spoofing.</summary>
    /// <returns>A description of the change; null if none was needed.</returns>
    /// <exception cref="NftablesException">nftables rejected the change, and nothing was changed.</exception>
    public string? Ensure(OverlayPlan plan)
    {
        string? change = Explained(() => Write(plan));
        if (change is not null)
        {
            _added.Clear();
        }

        return change;
    }

    /// <summary>Called before the endpoint's link is created, so that no packet is lost and none passes unchecked.</summary>
    /// <exception cref="NftablesException">nftables rejected the change.</exception>
    public void Add(OverlayPlan plan, OverlayLink endpoint) => Explained<string?>(() =>
    {
        Dictionary<string, ImmutableSortedSet<string>> elements = SpoofingRules.Elements(plan, [endpoint]);
        _table.Add(elements);
        _added[endpoint.Name] = elements;
        return null;
    });

    /// <summary>Whether an endpoint may send from its own addresses. Without the table every source is allowed.</summary>
    /// <exception cref="NftablesException">nftables cannot be queried.</exception>
    public bool Passes(OverlayPlan plan, OverlayLink endpoint) =>
        _table.Read() is not { } rules || SpoofingRules.Elements(plan, [endpoint]).All(set => set.Value.IsSubsetOf(rules.ElementsOf(set.Key)));

    /// <exception cref="NftablesException">nftables cannot be queried.</exception>
    public ImmutableSortedSet<string> Spoofers() => _table.Read()?.ElementsOf(SpoofingRules.Spoofers) ?? [];

    private string? Write(OverlayPlan plan)
    {
        TableContents? contents = _table.Read();
        Spoofed = contents?.PacketsOf(SpoofingRules.Spoofed) ?? 0;
        if (plan.AllowsSpoofing)
        {
            return _table.Delete();
        }

        return _table.Ensure(contents, SpoofingRules.Elements(plan, plan.Locals), new UnplannedPorts(plan, links).Keep);
    }

    /// <summary>Called after the link is gone. Entries that expire are left, since deleting one that just did would fail.</summary>
    public void Remove(string linkName)
    {
        if (!_added.Remove(linkName, out Dictionary<string, ImmutableSortedSet<string>>? elements) || !_table.TryRemove(elements))
        {
            _table.RemoveWhere((set, element) => set != SpoofingRules.Spoofers && UnplannedPorts.PortOf(element) == linkName);
        }
    }

    /// <summary>Adds context to an nftables error, which is shown in the status and when a container fails to start.</summary>
    private static T Explained<T>(Func<T> edit)
    {
        try
        {
            return edit();
        }
        catch (NftablesException refusal)
        {
            throw new NftablesException($"anti-spoofing rules for this host's containers cannot be applied: {refusal.Message}", refusal);
        }
    }
}

/// <summary>Bridge ports whose container is not in the plan: they keep their nftables elements. Every element of our sets begins with a port's name.</summary>
internal sealed class UnplannedPorts(OverlayPlan plan, LinkOperations links)
{
    private readonly HashSet<string> _known = [.. plan.Locals.Select(endpoint => endpoint.Name)];
    private readonly Lazy<HashSet<string>> _present = new(() => [.. links.List().Select(link => link.Name)]);

    /// <summary>The port that an element is about.</summary>
    public static string PortOf(string element) => element.Split(' ', 2)[0];

    public bool Keep(string set, string element) => PortOf(element) is string port && !_known.Contains(port) && _present.Value.Contains(port);
}
