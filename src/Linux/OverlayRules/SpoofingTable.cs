using System.Text;
using MeshNet.Linux.Links;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Nftables;

namespace MeshNet.Linux.OverlayRules;

/// <summary>The source addresses allowed on each port of an overlay's bridge, as an nftables table in its namespace.</summary>
internal sealed class SpoofingTable(NetworkNamespace hidden, LinkOperations links)
{
    private readonly NftablesTable _table = new(SpoofingRules.Table, [SpoofingRules.Spoofed], SpoofingRules.Body, hidden);

    /// <summary>By set: the elements as this object has last left them; null while they are not known. Listing the table costs several times as much as an edit.</summary>
    private Dictionary<string, ImmutableSortedSet<string>>? _written;

    /// <summary>Frames dropped so far, as of the last reconcile.</summary>
    public long Spoofed { get; private set; }

    /// <summary>Restricts each of the plan's endpoints to its own addresses, or removes the table if the plan allows spoofing.</summary>
    /// <returns>A description of the change; null if none was needed.</returns>
    /// <exception cref="NftablesException">nftables rejected the change, and nothing was changed.</exception>
    public string? Ensure(OverlayPlan plan) => Explained(() => Write(plan));

    /// <summary>Called before the endpoint's link is created, so that no packet is lost and none passes unchecked.</summary>
    /// <exception cref="NftablesException">nftables rejected the change.</exception>
    public void Add(OverlayPlan plan, OverlayLink endpoint) => Explained<string?>(() =>
    {
        Dictionary<string, ImmutableSortedSet<string>> elements = SpoofingRules.Elements(plan, [endpoint]);
        _table.Add(elements);
        _written = _written?.ToDictionary(set => set.Key, set => set.Value.Union(elements[set.Key]));
        return null;
    });

    /// <summary>Whether an endpoint may send from its own addresses. Without the table every source is allowed.</summary>
    /// <exception cref="NftablesException">nftables cannot be queried.</exception>
    public bool Passes(OverlayPlan plan, OverlayLink endpoint) =>
        _table.Read() is not { } rules || SpoofingRules.Elements(plan, [endpoint]).All(set => set.Value.IsSubsetOf(rules.ElementsOf(set.Key)));

    /// <summary>The time since each port's last drop. This is polled, so it reads only that one set.</summary>
    /// <exception cref="NftablesException">nftables cannot be queried.</exception>
    public ImmutableSortedDictionary<string, TimeSpan> Spoofers()
    {
        using NftablesSocket socket = new(hidden);
        TableName table = TableName.Parse(SpoofingRules.Table);
        IEnumerable<SetElement> elements = socket.FindTable(table) is null
            ? []
            : socket.List(NftablesConstants.NFT_GETSETELEM, table, SpoofingRules.Spoofers)
                .SelectMany(SetElement.ReadAll);
        return elements.GroupBy(element => Encoding.ASCII.GetString(element.Key).TrimEnd('\0'))
            .ToImmutableSortedDictionary(
                port => port.Key,
                port => SpoofingRules.SpoofersTimeout - TimeSpan.FromMilliseconds(port.Max(one => one.Expiration)),
                StringComparer.Ordinal);
    }

    private string? Write(OverlayPlan plan)
    {
        _written = null;
        Dictionary<string, ImmutableSortedSet<string>> wanted = SpoofingRules.Elements(plan, plan.Locals);
        TableContents? contents = _table.Read(wanted.Keys);
        Spoofed = contents is null ? 0 : NftablesQueries.Packets(hidden, SpoofingRules.Table, SpoofingRules.Spoofed);
        if (plan.AllowsSpoofing)
        {
            return _table.Delete();
        }

        UnplannedPorts unplanned = new(plan, links);
        string? change = _table.Ensure(contents, wanted, unplanned.Keep);
        _written = wanted.ToDictionary(set => set.Key, set => set.Value.Union(contents?.ElementsOf(set.Key).Where(element => unplanned.Keep(set.Key, element)) ?? []));
        return change;
    }

    /// <summary>Called after the link is gone. Entries that expire are left, since deleting one that just did would fail.</summary>
    public void Remove(string linkName)
    {
        Dictionary<string, ImmutableSortedSet<string>>? known = _written;
        Dictionary<string, ImmutableSortedSet<string>>? kept =
            known?.ToDictionary(set => set.Key, set => set.Value.Except(set.Value.Where(IsOfLink)));
        _written = null;
        if (kept is not null && _table.TryChange(known!, kept))
        {
            _written = kept;
        }
        else
        {
            _table.RemoveWhere((set, element) => set != SpoofingRules.Spoofers && IsOfLink(element));
        }

        bool IsOfLink(string element) => element.StartsWith(linkName, StringComparison.Ordinal) && UnplannedPorts.PortOf(element) == linkName;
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
