using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using MeshNet.Linux.Links;
using MeshNet.Linux.Namespaces;
using Tmds.Linux;

namespace MeshNet.Linux.Nftables;

/// <summary>
/// An nftables table of ours: its rules, and the elements of its sets. It is compared with the kernel's listing of this one table, so a restarted daemon leaves
/// a correct table untouched. Every change is one atomic transaction.
/// </summary>
/// <param name="name">Family and name: "inet meshnet_vxlan_7948".</param>
/// <param name="counters">The table's named counters. They keep their values when the rules are written again.</param>
/// <param name="body">Sets, then chains.</param>
/// <param name="networkNamespace">The table's namespace.</param>
/// <param name="links">The links of the body's netdev hooks, if any: the kernel rejects the chains unless they exist.</param>
public sealed class NftablesTable(
    string name, ImmutableArray<string> counters, string body, NetworkNamespace networkNamespace, params ImmutableArray<string> links)
{
    /// <summary>The cache is emptied at this size, because bodies change with ports and addresses.</summary>
    private const int ExpectedMax = 1024;

    /// <summary>By the hash of a definition: how this kernel lists it, found by loading it into a scratch namespace.</summary>
    private static readonly ConcurrentDictionary<string, TableContents> s_expected = new();

    private static readonly ImmutableSortedDictionary<string, ImmutableSortedSet<string>> NoElements = ImmutableSortedDictionary<string, ImmutableSortedSet<string>>.Empty;

    private readonly TableName _table = TableName.Parse(name);
    private TableContents? _expected;

    public string Name => name;

    private TableContents Expected => _expected ??= FindExpected();

    /// <summary>Formats values as the elements of a set.</summary>
    public static ImmutableSortedSet<string> Elements<T>(IEnumerable<T> values) => values.Select(value => $"{value}").ToImmutableSortedSet(StringComparer.Ordinal);

    /// <summary>MeshNet's tables are called "meshnet", alone or followed by '_' or '-'.</summary>
    /// <param name="name">Family and name.</param>
    public static bool IsOurs(string name) => name.Split(' ', 2)[^1].Split('_', '-')[0] == "meshnet";

    /// <summary>The family and name of every table in a namespace, whoever owns it. Their contents are not read.</summary>
    /// <exception cref="NftablesException">nftables cannot be queried.</exception>
    public static ImmutableArray<string> Names(NetworkNamespace inside)
    {
        using NftablesSocket socket = new(inside);
        return [.. socket.ListAll(NftablesConstants.NFT_GETTABLE).Select(found => $"{found.Table}")];
    }

    /// <param name="name">Family and name.</param>
    /// <exception cref="NftablesException">nftables cannot be queried.</exception>
    public static bool Exists(string name, NetworkNamespace inside)
    {
        using NftablesSocket socket = new(inside);
        return socket.FindTable(TableName.Parse(name)) is not null;
    }

    /// <summary>The table as it is; null when there is none.</summary>
    /// <exception cref="NftablesException">nftables cannot be queried.</exception>
    public TableContents? Read() => TableContents.Read(_table, networkNamespace, (_, _) => true);

    /// <summary>
    /// The same, but a dynamic set, which can be huge, reads as empty unless it is one of these. The named counters may
    /// be as old as the last transaction.
    /// </summary>
    /// <exception cref="NftablesException">nftables cannot be queried.</exception>
    public TableContents? Read(IEnumerable<string> sets)
    {
        return ListedTables.Read(_table, networkNamespace, body, sets, List);

        TableContents? List() => TableContents.Read(
            _table,
            networkNamespace,
            (set, layout) => sets.Contains(set) || (!layout.IsDynamic && Expected.Layouts.ContainsKey(set)));
    }

    /// <summary>Reconciles the rules and sets.</summary>
    /// <param name="wanted">Each set's elements, written as <see cref="Read()"/> returns them.</param>
    /// <param name="isKept">Selects, by set and element, unwanted elements that stay.</param>
    /// <returns>A description of the change; null if none was needed.</returns>
    /// <exception cref="NftablesException">nftables rejected the change, and nothing was changed.</exception>
    public string? Ensure(IReadOnlyDictionary<string, ImmutableSortedSet<string>>? wanted = null, Func<string, string, bool>? isKept = null) =>
        Ensure(Read(wanted?.Keys ?? []), wanted ?? NoElements, isKept ?? ((_, _) => false));

    /// <summary>Replaces a table that has no sets or counters without reading it, for rules that are known to have changed.</summary>
    public string Replace()
    {
        Write(null, NoElements);
        return $"wrote table {name}";
    }

    /// <summary>The same, for a caller that has just read the table.</summary>
    public string? Ensure(TableContents? present, IReadOnlyDictionary<string, ImmutableSortedSet<string>> wanted, Func<string, string, bool> isKept)
    {
        ArgumentNullException.ThrowIfNull(wanted);
        ArgumentNullException.ThrowIfNull(isKept);
        ImmutableSortedDictionary<string, ImmutableSortedSet<string>> all = wanted.ToImmutableSortedDictionary(
            pair => pair.Key,
            pair => pair.Value.Union(UsableElements(present, pair.Key).Where(element => isKept(pair.Key, element))),
            StringComparer.Ordinal);
        if (present is null || IsOutdated(present))
        {
            Write(present, all);
            return present is null ? $"wrote table {name}" : $"restored table {name}";
        }

        int edits = Edit(present.Layouts, present.Sets, all);
        if (edits == 0)
        {
            return null;
        }

        return $"changed {(edits == 1 ? "1 element" : $"{edits} elements")} of table {name}";
    }

    /// <summary>Whether more than elements differ, so that the table will be replaced.</summary>
    internal bool IsOutdated(TableContents present) => present.Structure != Expected.Structure;

    /// <summary>Adds elements to the sets of an existing table, keeping those already there.</summary>
    /// <exception cref="NftablesException">There is no such table, or nftables rejected the change.</exception>
    public void Add(IReadOnlyDictionary<string, ImmutableSortedSet<string>> elements)
    {
        ArgumentNullException.ThrowIfNull(elements);
        NftablesBatch batch = new();
        foreach ((string set, ImmutableSortedSet<string> some) in elements)
        {
            batch.AddElements(_table, set, Expected.Layouts[set].Parse(some));
        }

        batch.Commit(networkNamespace, $"add elements to table {name}");
    }

    /// <summary>Edits elements without listing the table, for a caller that knows what it has written before.</summary>
    /// <returns>False, with nothing changed, if the table is missing or its elements forbid the edit.</returns>
    /// <exception cref="NftablesException">nftables rejected the change for another reason.</exception>
    public bool TryChange(
        IReadOnlyDictionary<string, ImmutableSortedSet<string>> former,
        IReadOnlyDictionary<string, ImmutableSortedSet<string>> wanted)
    {
        try
        {
            return Edit(Expected.Layouts, former, wanted) > 0 || Exists(name, networkNamespace);
        }
        catch (NftablesException refusal) when (IsConflict(refusal.Errno))
        {
            return false;
        }

        static bool IsConflict(int? errno) => errno == LibC.ENOENT || errno == LibC.EEXIST || errno == LibC.EBUSY;
    }

    /// <summary>Removes elements, chosen by set and element, if there is such a table.</summary>
    /// <exception cref="NftablesException">nftables rejected the change.</exception>
    public void RemoveWhere(Func<string, string, bool> isGone)
    {
        ArgumentNullException.ThrowIfNull(isGone);
        if (Read() is { } present)
        {
            Edit(present.Layouts, present.Sets, present.Sets.ToDictionary(
                set => set.Key, set => set.Value.Where(element => !isGone(set.Key, element)).ToImmutableSortedSet(StringComparer.Ordinal)));
        }
    }

    /// <returns>A description of the change; null if there was no such table.</returns>
    public string? Delete()
    {
        if (!Exists(name, networkNamespace))
        {
            return null;
        }

        Delete(name, networkNamespace);
        return $"removed table {name}";
    }

    /// <summary>Removes a table if there is one.</summary>
    public static void Delete(string name, NetworkNamespace networkNamespace)
    {
        NftablesBatch batch = new();
        batch.DeleteTable(TableName.Parse(name));
        batch.Commit(networkNamespace, $"remove table {name}");
    }

    /// <summary>The present elements of a set, unless somebody has made it anew with another type.</summary>
    private ImmutableSortedSet<string> UsableElements(TableContents? present, string set) =>
        present?.Layouts.GetValueOrDefault(set) is { } layout && layout == Expected.Layouts[set]
            ? present.ElementsOf(set)
            : [];

    /// <returns>The number of elements that were added or removed.</returns>
    private int Edit(
        Dictionary<string, SetLayout> layouts,
        IReadOnlyDictionary<string, ImmutableSortedSet<string>> present,
        IReadOnlyDictionary<string, ImmutableSortedSet<string>> wanted)
    {
        NftablesBatch batch = new();
        int edits = 0;
        foreach ((string set, ImmutableSortedSet<string> elements) in wanted)
        {
            if (elements.SequenceEqual(present[set]))
            {
                continue;
            }

            SetLayout layout = layouts[set];
            string[] gone = [.. Enumerable.Except(present[set], elements)];
            string[] added = [.. Enumerable.Except(elements, present[set])];
            edits += gone.Length + added.Length;
            if (layout.HasIntervals && gone.Length + added.Length > 0)
            {
                // Parsing all intervals together finds the overlaps that the kernel lets through.
                batch.FlushSet(_table, set);
                batch.AddElements(_table, set, layout.Parse(elements));
            }
            else
            {
                // Delete first: a map rejects a second value for a key.
                batch.DeleteElements(_table, set, layout.Parse(gone));
                batch.AddElements(_table, set, layout.Parse(added));
            }
        }

        batch.Commit(networkNamespace, $"change elements of table {name}");
        return edits;
    }

    private void Write(TableContents? former, ImmutableSortedDictionary<string, ImmutableSortedSet<string>> sets)
    {
        NftablesBatch batch = new();
        batch.DeleteTable(_table);
        Dictionary<string, SetLayout> layouts = batch.AddCommands(Definition(former));
        foreach ((string set, ImmutableSortedSet<string> elements) in sets)
        {
            batch.AddElements(_table, set, layouts[set].Parse(elements));
        }

        batch.Commit(networkNamespace, $"write table {name}");
    }

    private TableContents FindExpected()
    {
        if (s_expected.Count >= ExpectedMax)
        {
            s_expected.Clear();
        }

        string definition = Definition(null);
        string key = Convert.ToHexString(SHA256.HashData(MemoryMarshal.AsBytes(definition.AsSpan())));
        return s_expected.GetOrAdd(key, _ => LoadInScratchNamespace(definition));
    }

    private TableContents LoadInScratchNamespace(string definition)
    {
        using NetworkNamespace scratch = NamespaceFile.CreateUnmounted();
        using RoutingNetlink netlink = RoutingNetlink.Open(scratch);
        foreach (string link in links)
        {
            netlink.Links.CreateBridge(new NewLink { Name = link });
        }

        NftablesRunner.Run(definition, scratch);
        return TableContents.Read(_table, scratch, (_, _) => true)!;
    }

    private string Definition(TableContents? former)
    {
        StringBuilder text = new($"table {name} {{\n");
        foreach (string counter in counters)
        {
            (long packets, long bytes) = former?.Counters.GetValueOrDefault(counter) ?? default;
            text.Append(
                CultureInfo.InvariantCulture, $"counter {counter} {{ packets {(ulong)packets} bytes {(ulong)bytes} }}\n");
        }

        return text.Append(body).Append("}\n").ToString();
    }
}
