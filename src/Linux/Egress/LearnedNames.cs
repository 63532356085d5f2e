using MeshNet.Linux.Conntrack;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Nftables;
using MeshNet.Protocol.Dns;
using MeshNet.Protocol.Egress;

namespace MeshNet.Linux.Egress;

/// <summary>
/// What the lookups of each container have opened, and its elements in the tables of that container's links. The links
/// of one container share it, and it outlasts them: the container may be between two networks.
/// </summary>
internal sealed class LearnedNames(NetworkNamespace host, TimeProvider clock)
{
    /// <limit of="Hosts" beyond="the oldest must look their names up again">
    /// Ended or disconnected containers whose looked-up addresses are kept for their next link
    /// </limit>
    private const int UnlinkedMax = 128;

    private readonly Dictionary<int, Learned> _byLink = [];
    private readonly Dictionary<string, Learned> _byContainer = [];

    private TimeSpan Now => clock.GetElapsedTime(0);

    public IReadOnlyCollection<LearnedAddress> AddressesOf(int link) =>
        _byLink.GetValueOrDefault(link)?.Addresses.All ?? [];

    public bool IsAlias(FilteredLink link, string name) =>
        NameSets.PatternsOf(link).Any(pattern => Of(link).Aliases.Has(pattern, name, Now));

    public bool AreShared(FilteredLink one, FilteredLink other) => Of(one) == Of(other);

    /// <summary>Opens a lookup's addresses, if the link's list has the name or one that leads to it.</summary>
    /// <param name="siblings">The links that share the link's names, including itself.</param>
    /// <exception cref="NftablesException">A table is gone. The next one will have the addresses.</exception>
    public void Learn(FilteredLink link, IEnumerable<FilteredLink> siblings, DnsLookup lookup, EgressSite site)
    {
        Learned learned = Of(link);
        List<LearnedAddress> added = [];
        List<SetElement> aliases = [];
        foreach (string pattern in NameSets.PatternsOf(link))
        {
            if (DomainPattern.Matches(pattern, lookup.Name) || learned.Aliases.Has(pattern, lookup.Name, Now))
            {
                added.AddRange(learned.Addresses.Learn(pattern, lookup, site, Now));
                aliases.AddRange(learned.Aliases.Learn(pattern, lookup, Now));
            }
        }

        NftablesBatch batch = new();
        foreach (FilteredLink sibling in siblings)
        {
            NameSets.Edit(sibling, added, batch.AddElements);
            batch.AddElements(TableOf(sibling), LearnedAliases.Set, aliases);
        }

        batch.Commit(host, "open the addresses of a domain name");
    }

    /// <summary>Takes over what a former link or an earlier daemon has learned, and drops what has expired.</summary>
    /// <param name="table">The link's table; null if it has none.</param>
    public void Refresh(FilteredLink link, TableContents? table, EgressSite site)
    {
        Dictionary<LearnedAddress, long> open = NameSets.Read(link, table);
        Learned? former = _byLink.GetValueOrDefault(link.Link.Index);
        Learned learned = former ?? new();
        if (link is { Container.Length: > 0, Link.IsIngress: false } && link.Named.Any())
        {
            _byContainer.TryAdd(link.Container, learned);
            learned = _byContainer[link.Container];
        }

        if (learned != former)
        {
            _byLink[link.Link.Index] = learned;
            Array.ForEach([.. open.Keys], one => learned.Addresses.Adopt(one, site, Now));
            learned.Aliases.Adopt(table);
        }

        Lazy<HashSet<IPAddress>> connected = new(ReadConnected);
        learned.Addresses.Expire(site, Now, open.GetValueOrDefault, IsConnected);

        bool IsConnected(IPAddress address) => connected.Value.Contains(address);
    }

    /// <summary>Adds the edits that bring a table's elements up to date.</summary>
    /// <param name="table">Null if the batch creates it.</param>
    public void Write(FilteredLink link, TableContents? table, NftablesBatch batch)
    {
        Learned learned = Of(link);
        LearnedAddress[] open = [.. NameSets.Read(link, table).Keys];
        NameSets.Edit(link, open.Except(learned.Addresses.All), batch.DeleteElements);
        NameSets.Edit(link, learned.Addresses.All.Except(open), batch.AddElements);
        learned.Aliases.Write(TableOf(link), table, Now, batch);
    }

    public void Unlink(int link)
    {
        _byLink.Remove(link, out Learned? learned);
        learned?.UnlinkedAt = Now;
        string[] unlinked =
        [
            .. _byContainer.Where(one => !_byLink.ContainsValue(one.Value))
                .OrderBy(one => one.Value.UnlinkedAt)
                .Select(one => one.Key),
        ];
        Array.ForEach([.. unlinked.SkipLast(UnlinkedMax)], container => _byContainer.Remove(container));
    }

    private static TableName TableOf(FilteredLink link) => TableName.Parse($"{LinkRules.TablePrefix}{link.Link.Index}");

    private Learned Of(FilteredLink link) => _byLink[link.Link.Index];

    /// <summary>The destinations of this host's connections. Another container's only delays an expiry.</summary>
    private HashSet<IPAddress> ReadConnected()
    {
        using ConntrackOperations conntrack = ConntrackOperations.Open(host);
        AddressFamily[] families = [AddressFamily.InterNetwork, AddressFamily.InterNetworkV6];
        return [.. families.SelectMany(one => conntrack.List((_, _) => true, one)).Select(one => one.Destination)];
    }

    private sealed class Learned
    {
        public LearnedAddresses Addresses { get; } = new();

        public LearnedAliases Aliases { get; } = new();

        public TimeSpan UnlinkedAt { get; set; }
    }
}
