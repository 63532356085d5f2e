using MeshNet.Linux.Conntrack;
using MeshNet.Linux.Nftables;
using MeshNet.Protocol.Dns;
using MeshNet.Protocol.Egress;

namespace MeshNet.Linux.Egress;

/// <summary>Writes and removes the table and the interlock of each filtered link.</summary>
internal sealed class LinkFilters(RoutingNetlink host, TimeProvider clock)
{
    private readonly Interlock _interlock = new(host);

    /// <summary>The inputs from which each link's table was last written, and the kernel's listing of it.</summary>
    private readonly Dictionary<int, (FilteredLink Link, EgressSite Site, string? Structure)> _written = [];

    private readonly Dictionary<int, LearnedAddresses> _learned = [];

    private TimeSpan Now => clock.GetElapsedTime(0);

    public IReadOnlyCollection<LearnedAddress> LearnedBy(int link) => _learned.GetValueOrDefault(link)?.All ?? [];

    /// <summary>Opens a lookup's addresses, if the link's list has the name.</summary>
    /// <exception cref="NftablesException">The table is gone. The next one will have the addresses.</exception>
    public void Learn(int link, DnsLookup lookup)
    {
        if (!_written.TryGetValue(link, out (FilteredLink Link, EgressSite Site, string?) written))
        {
            return;
        }

        List<LearnedAddress> added = [];
        foreach (EgressRule rule in written.Link.Named.Where(one => one.CoversName(lookup.Name)))
        {
            IEnumerable<LearnedAddress> all = lookup.Addresses.Select(one => new LearnedAddress(rule.Name!, one));
            added.AddRange(all.Where(one => _learned[link].Add(one, written.Site, Now)));
        }

        NftablesBatch batch = new();
        NameSets.Edit(written.Link, added, batch.AddElements);
        batch.Commit(host.Namespace, "open the addresses of a domain name");
    }

    /// <summary>The links that have a table, or had one before a flush.</summary>
    /// <exception cref="NftablesException">nftables cannot be queried.</exception>
    public ImmutableArray<int> List() =>
    [
        .. NftablesTable.Names(host.Namespace)
            .Where(name => name.StartsWith(LinkRules.TablePrefix, StringComparison.Ordinal))
            .Select(name => int.TryParse(name.AsSpan(LinkRules.TablePrefix.Length), out int index) ? index : 0)
            .Where(index => index > 0)
            .Union(_written.Keys),
    ];

    /// <summary>Links that have no table yet come first, because their containers are waiting.</summary>
    public IEnumerable<FilteredLink> NewFirst(EgressPlan plan) =>
        [.. plan.Filtered.OrderBy(one => _written.ContainsKey(one.Link.Index))];

    /// <returns>Whether the link has its table.</returns>
    public bool Ensure(FilteredLink filtered, EgressPlan plan, KernelResult result)
    {
        ContainerLink link = filtered.Link;
        KernelResult own = new();
        bool isWritten = own.TryEdit(KernelObject.Rules, link.Name, () => EnsureTable(filtered, plan));
        try
        {
            if (plan.Settings.IsDryRun)
            {
                _interlock.Detach(link.Index);
            }
            else if (_interlock.Attach(link.Index, isRouted: link.IsIngress))
            {
                own.Edited($"attached {Interlock.Name} to {link.Name}");
            }
        }
        catch (IOException refusal)
        {
            own.Failed(KernelObject.Setting, EgressProblems.NoInterlock.Raise("", refusal.Message));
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
        _learned.Remove(link);
    }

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
        LearnedAddress[] open = [.. NameSets.Read(filtered, present)];
        IReadOnlyCollection<LearnedAddress> learned = RefreshLearned(index, open, plan.Site);
        if (present is not null && _written.GetValueOrDefault(index) == (filtered, plan.Site, present.Structure))
        {
            NameSets.Edit(filtered, open.Except(learned), batch.DeleteElements);
            NameSets.Edit(filtered, learned.Except(open), batch.AddElements);
            batch.Commit(host.Namespace, $"change elements of table {name}");
            return null;
        }

        if (host.Links.Find(index) is not { } link)
        {
            return null;
        }

        IEnumerable<IPNetwork> sources = host.Addresses.List()
            .Where(own => own.LinkIndex == link.MasterIndex)
            .Select(own => new SubnetAddress(own.Address, own.PrefixLength).Subnet)
            .Distinct();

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

        batch.AddCommands($"table {name} {{\n{LinkRules.Body(filtered, plan, sources)}}}\n");
        NameSets.Edit(filtered, learned, batch.AddElements);
        batch.Commit(host.Namespace, $"write table {name}");
        _written[index] = (filtered, plan.Site, Read(name)?.Structure);
        return $"wrote table {name}";
    }

    /// <param name="open">The addresses in the link's table, which a new daemon takes over.</param>
    private IReadOnlyCollection<LearnedAddress> RefreshLearned(int link, LearnedAddress[] open, EgressSite site)
    {
        if (_learned.TryAdd(link, new()))
        {
            Array.ForEach(open, one => _learned[link].Add(one, site, Now));
        }

        HashSet<IPAddress>? connected = null;
        _learned[link].Expire(site, Now, address => (connected ??= ReadConnected()).Contains(address));
        return _learned[link].All;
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
}
