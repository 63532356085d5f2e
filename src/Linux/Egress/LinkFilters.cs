using MeshNet.Linux.Nftables;
using MeshNet.Protocol.Dns;
using MeshNet.Protocol.Egress;

namespace MeshNet.Linux.Egress;

/// <summary>Writes and removes the table and the interlock of each filtered link.</summary>
internal sealed class LinkFilters(RoutingNetlink host, TimeProvider clock)
{
    private readonly Interlock _interlock = new(host);
    private readonly LearnedNames _names = new(host.Namespace, clock);

    /// <summary>The inputs from which each link's table was last written, and the kernel's listing of it.</summary>
    private readonly Dictionary<int, (FilteredLink Link, EgressSite Site, string? Structure)> _written = [];

    /// <summary>The inputs of each link's last comparison, unless that failed or a lookup has followed.</summary>
    private readonly Dictionary<int, (FilteredLink Link, EgressSite Site)> _compared = [];

    /// <summary>That of the host's ruleset before all links were last compared.</summary>
    private uint? _generation;

    public IReadOnlyCollection<LearnedAddress> LearnedBy(int link) => _names.AddressesOf(link);

    public bool IsAlias(int link, string name) =>
        _written.GetValueOrDefault(link).Link is { } written && _names.IsAlias(written, name);

    /// <inheritdoc cref="LearnedNames.Learn"/>
    public void Learn(int link, DnsLookup lookup)
    {
        if (_written.GetValueOrDefault(link) is not ({ } written, var site, _))
        {
            return;
        }

        FilteredLink[] siblings =
            [.. _written.Values.Select(one => one.Link).Where(other => _names.AreShared(written, other))];
        Array.ForEach(siblings, sibling => _compared.Remove(sibling.Link.Index));
        _names.Learn(written, siblings, lookup, site);
    }

    /// <summary>The links that have a table, or had one before a flush.</summary>
    /// <exception cref="NftablesException">nftables cannot be queried.</exception>
    public ImmutableArray<int> List() => WithWritten(ListTables());

    /// <summary>Adds the links whose table this process has written, which spares a second listing.</summary>
    public ImmutableArray<int> WithWritten(IEnumerable<int> listed) => [.. listed.Union(_written.Keys)];

    /// <summary>Chooses the links that <see cref="Ensure"/> must read although their list is unchanged.</summary>
    /// <param name="comparesAll">False chooses only those whose table is gone.</param>
    /// <returns>The links that have a table now.</returns>
    /// <exception cref="IOException">nftables cannot be queried.</exception>
    public int[] BeginPass(bool comparesAll)
    {
        int[] present = [.. ListTables()];
        HashSet<int> trusted = [.. comparesAll ? FindUntouched() : present];
        Array.ForEach([.. _compared.Keys.Where(link => !trusted.Contains(link))], link => _compared.Remove(link));
        return present;
    }

    /// <summary>Links that have no table yet come first, because their containers are waiting.</summary>
    public IEnumerable<FilteredLink> NewFirst(IEnumerable<FilteredLink> links) =>
        [.. links.OrderBy(one => _written.ContainsKey(one.Link.Index))];

    /// <summary>Whether the last <see cref="Ensure"/> left the link with both its table and its interlock.</summary>
    public bool IsComplete(int link) => _compared.ContainsKey(link);

    /// <returns>Whether the link has its table.</returns>
    public bool Ensure(FilteredLink filtered, EgressPlan plan, KernelResult result)
    {
        ContainerLink link = filtered.Link;
        if (_compared.GetValueOrDefault(link.Index) == (filtered, plan.Site))
        {
            return true;
        }

        _compared.Remove(link.Index);
        KernelResult own = new();
        bool isWritten = own.TryEdit(KernelObject.Rules, link.Name, () => EnsureTable(filtered, plan));
        own.TryEdit(KernelObject.Rules, Interlock.Name, () => EnsureInterlock(filtered, plan));
        if (own.Succeeded)
        {
            _compared[link.Index] = (filtered, plan.Site);
        }

        // The container may have ended meanwhile.
        if (!own.IsUnchanged && host.Links.Find(link.Index) is not null)
        {
            result.Add(own);
        }

        return isWritten;
    }

    /// <exception cref="IOException">The kernel refused.</exception>
    public void Remove(int link)
    {
        if (host.Links.Find(link) is not null)
        {
            _interlock.Detach(link);
        }

        NftablesTable.Delete($"{LinkRules.TablePrefix}{link}", host.Namespace);
        _written.Remove(link);
        _compared.Remove(link);
        _names.Unlink(link);
    }

    /// <summary>Without a transaction, only an interlock and the use of learned addresses can change.</summary>
    private IEnumerable<int> FindUntouched()
    {
        uint? former = _generation;
        _generation = NftablesQueries.Generation(host.Namespace);
        return _compared.Keys.Where(link => _generation == former && LearnedBy(link).Count == 0 && HasInterlock(link));
    }

    private string? EnsureInterlock(FilteredLink filtered, EgressPlan plan)
    {
        ContainerLink link = filtered.Link;
        if (plan.Settings.IsDryRun)
        {
            _interlock.Detach(link.Index);
            return null;
        }

        bool isNew = _interlock.Attach(link.Index, isRouted: link.IsIngress || !filtered.Senders.IsEmpty);
        return isNew ? $"attached {Interlock.Name} to {link.Name}" : null;
    }

    private bool HasInterlock(int link)
    {
        try
        {
            return _interlock.IsAttached(link);
        }
        catch (IOException)
        {
            // The link may be gone. Its comparison reports any other cause.
            return false;
        }
    }

    private IEnumerable<int> ListTables() => NftablesTable.Names(host.Namespace)
        .Where(name => name.StartsWith(LinkRules.TablePrefix, StringComparison.Ordinal))
        .Select(name => int.TryParse(name.AsSpan(LinkRules.TablePrefix.Length), out int index) ? index : 0)
        .Where(index => index > 0);

    private string? EnsureTable(FilteredLink filtered, EgressPlan plan)
    {
        int index = filtered.Link.Index;
        string name = $"{LinkRules.TablePrefix}{index}";
        TableContents? present = Read(name);
        if (present is not null && filtered.Routes is null)
        {
            return null;
        }

        NftablesBatch batch = new();
        _names.Refresh(filtered, present, plan.Site);

        // The rules do not depend on the container, which may be known only after they are written.
        filtered = filtered with { Container = "" };
        if (present is not null && _written.GetValueOrDefault(index) == (filtered, plan.Site, present.Structure))
        {
            _names.Write(filtered, present, batch);
            batch.Commit(host.Namespace, $"change elements of table {name}");
            return null;
        }

        if (host.Links.Find(index) is not { } link)
        {
            return null;
        }

        LinkSurroundings around = LinkSurroundings.Read(host, link);
        if (present is not null)
        {
            batch.DeleteTable(TableName.Parse(name));
        }

        // These fail without their tables, so a flush since the last step cannot leave tags that nothing reads.
        batch.FlushSet(TableName.Parse(EgressRules.Table), EgressRules.Anchor);
        if ((filtered.Routes ?? []).Any(route => route.Exit is not null))
        {
            batch.FlushSet(TableName.Parse(ExitRules.Table), EgressRules.Anchor);
        }

        batch.AddCommands($"table {name} {{\n{LinkRules.Body(filtered, plan, around)}}}\n");
        _names.Write(filtered, table: null, batch);
        batch.Commit(host.Namespace, $"write table {name}");
        _written[index] = (filtered, plan.Site, Read(name)?.Structure);
        return $"wrote table {name}";
    }

    private TableContents? Read(string table) =>
        TableContents.Read(TableName.Parse(table), host.Namespace, (_, layout) => !layout.IsDynamic);
}
