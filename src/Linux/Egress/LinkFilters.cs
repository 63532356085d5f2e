using MeshNet.Linux.Conntrack;
using MeshNet.Linux.Nftables;
using MeshNet.Protocol.Dns;
using MeshNet.Protocol.Egress;

namespace MeshNet.Linux.Egress;

/// <summary>Writes and removes the table and the interlock of each filtered link.</summary>
internal sealed class LinkFilters(RoutingNetlink host, TimeProvider clock)
{
    /// <limit of="Hosts" beyond="the oldest must look their names up again">
    /// Ended or disconnected containers whose looked-up addresses are kept for their next link
    /// </limit>
    private const int UnlinkedMax = 128;

    private readonly Interlock _interlock = new(host);

    /// <summary>The inputs from which each link's table was last written, and the kernel's listing of it.</summary>
    private readonly Dictionary<int, (FilteredLink Link, EgressSite Site, string? Structure)> _written = [];

    /// <summary>The inputs of each link's last comparison, unless that failed or a lookup has followed.</summary>
    private readonly Dictionary<int, (FilteredLink Link, EgressSite Site)> _compared = [];

    private readonly Dictionary<int, Learned> _learned = [];
    private readonly Dictionary<string, Learned> _byContainer = [];

    /// <summary>That of the host's ruleset before all links were last compared.</summary>
    private uint? _generation;

    private TimeSpan Now => clock.GetElapsedTime(0);

    public IReadOnlyCollection<LearnedAddress> LearnedBy(int link) =>
        _learned.GetValueOrDefault(link)?.Addresses.All ?? [];

    public bool IsAlias(int link, string name) =>
        _written.TryGetValue(link, out (FilteredLink Link, EgressSite, string?) written)
        && NameSets.PatternsOf(written.Link).Any(pattern => _learned[link].Aliases.Has(pattern, name, Now));

    /// <summary>Opens a lookup's addresses, if the link's list has the name or one that leads to it.</summary>
    /// <exception cref="NftablesException">The table is gone. The next one will have the addresses.</exception>
    public void Learn(int link, DnsLookup lookup)
    {
        if (!_written.TryGetValue(link, out (FilteredLink Link, EgressSite Site, string?) written))
        {
            return;
        }

        Learned learned = _learned[link];
        List<LearnedAddress> added = [];
        List<SetElement> aliases = [];
        foreach (string pattern in NameSets.PatternsOf(written.Link))
        {
            if (DomainPattern.Matches(pattern, lookup.Name) || learned.Aliases.Has(pattern, lookup.Name, Now))
            {
                added.AddRange(learned.Addresses.Learn(pattern, lookup, written.Site, Now));
                aliases.AddRange(learned.Aliases.Learn(pattern, lookup, Now));
            }
        }

        NftablesBatch batch = new();
        foreach (int sibling in _written.Keys.Where(one => _learned[one] == learned))
        {
            _compared.Remove(sibling);
            NameSets.Edit(_written[sibling].Link, added, batch.AddElements);
            batch.AddElements(TableName.Parse($"{LinkRules.TablePrefix}{sibling}"), LearnedAliases.Set, aliases);
        }

        batch.Commit(host.Namespace, "open the addresses of a domain name");
    }

    /// <summary>The links that have a table, or had one before a flush.</summary>
    /// <exception cref="NftablesException">nftables cannot be queried.</exception>
    public ImmutableArray<int> List() => [.. ListTables().Union(_written.Keys)];

    /// <summary>Chooses the links that <see cref="Ensure"/> must read although their list is unchanged.</summary>
    /// <param name="comparesAll">False chooses only those whose table is gone.</param>
    /// <exception cref="IOException">nftables cannot be queried.</exception>
    public void BeginPass(bool comparesAll)
    {
        HashSet<int> trusted = [.. comparesAll ? FindUntouched() : ListTables()];
        Array.ForEach([.. _compared.Keys.Except(trusted)], link => _compared.Remove(link));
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
        ForgetLink(link);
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
        Dictionary<LearnedAddress, long> open = NameSets.Read(filtered, present);
        Learned names = FindLearned(filtered, present, plan.Site);
        HashSet<IPAddress>? connected = null;
        names.Addresses.Expire(
            plan.Site, Now, open.GetValueOrDefault, address => (connected ??= ReadConnected()).Contains(address));
        IReadOnlyCollection<LearnedAddress> learned = names.Addresses.All;

        // The rules do not depend on the container, which may be known only after they are written.
        filtered = filtered with { Container = "" };
        if (present is not null && _written.GetValueOrDefault(index) == (filtered, plan.Site, present.Structure))
        {
            NameSets.Edit(filtered, open.Keys.Except(learned), batch.DeleteElements);
            NameSets.Edit(filtered, learned.Except(open.Keys), batch.AddElements);
            names.Aliases.Write(TableName.Parse(name), present, Now, batch);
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
        NameSets.Edit(filtered, learned, batch.AddElements);
        names.Aliases.Write(TableName.Parse(name), present: null, Now, batch);
        batch.Commit(host.Namespace, $"write table {name}");
        _written[index] = (filtered, plan.Site, Read(name)?.Structure);
        return $"wrote table {name}";
    }

    /// <summary>Takes over what a former link of the container has learned, and what an earlier daemon has.</summary>
    private Learned FindLearned(FilteredLink link, TableContents? table, EgressSite site)
    {
        Learned? former = _learned.GetValueOrDefault(link.Link.Index);
        Learned learned = former ?? new();
        if (link is { Container.Length: > 0, Link.IsIngress: false } && link.Named.Any())
        {
            _byContainer.TryAdd(link.Container, learned);
            learned = _byContainer[link.Container];
        }

        if (learned != former)
        {
            _learned[link.Link.Index] = learned;
            Array.ForEach([.. NameSets.Read(link, table).Keys], one => learned.Addresses.Adopt(one, site, Now));
            learned.Aliases.Adopt(table);
        }

        return learned;
    }

    /// <summary>Keeps what a container without a link has learned: it may be between two networks.</summary>
    private void ForgetLink(int link)
    {
        _written.Remove(link);
        _compared.Remove(link);
        _learned.Remove(link, out Learned? learned);
        learned?.UnlinkedAt = Now;
        string[] unlinked =
        [
            .. _byContainer.Where(one => !_learned.ContainsValue(one.Value))
                .OrderBy(one => one.Value.UnlinkedAt)
                .Select(one => one.Key),
        ];
        Array.ForEach([.. unlinked.SkipLast(UnlinkedMax)], container => _byContainer.Remove(container));
    }

    /// <summary>The destinations of this host's connections. Another container's only delays an expiry.</summary>
    private HashSet<IPAddress> ReadConnected()
    {
        using ConntrackOperations conntrack = ConntrackOperations.Open(host.Namespace);
        AddressFamily[] families = [AddressFamily.InterNetwork, AddressFamily.InterNetworkV6];
        return [.. families.SelectMany(one => conntrack.List((_, _) => true, one)).Select(one => one.Destination)];
    }

    private TableContents? Read(string table) =>
        TableContents.Read(TableName.Parse(table), host.Namespace, (_, layout) => !layout.IsDynamic);

    private sealed class Learned
    {
        public LearnedAddresses Addresses { get; } = new();

        public LearnedAliases Aliases { get; } = new();

        public TimeSpan UnlinkedAt { get; set; }
    }
}
