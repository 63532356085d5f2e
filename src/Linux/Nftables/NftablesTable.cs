using System.Collections.Concurrent;
using System.Text;
using System.Text.Json;
using MeshNet.Linux.Links;
using MeshNet.Linux.Namespaces;

namespace MeshNet.Linux.Nftables;

/// <summary>
/// An nftables table of ours: its rules, and the elements of its sets. It is compared with the kernel's listing of this one table, so a restarted daemon leaves
/// a correct table untouched. Every change is one atomic transaction.
/// </summary>
/// <param name="name">Family and name: "inet meshnet_vxlan_7948".</param>
/// <param name="counters">The table's named counters. They keep their values when the rules are written again.</param>
/// <param name="body">Sets, then chains.</param>
/// <param name="networkNamespace">The table's namespace.</param>
/// <param name="links">The links that the body names, if any: the kernel rejects its rules unless they exist.</param>
public sealed class NftablesTable(
    string name, ImmutableArray<string> counters, string body, NetworkNamespace networkNamespace, params ImmutableArray<string> links)
{
    /// <summary>By table: its last body, and how this host's libnftables lists that, found by loading it into a scratch namespace.</summary>
    private static readonly ConcurrentDictionary<string, (string Body, string Structure)> Expected = new();

    private static readonly ImmutableSortedDictionary<string, ImmutableSortedSet<string>> NoElements = ImmutableSortedDictionary<string, ImmutableSortedSet<string>>.Empty;

    public string Name => name;

    /// <summary>Formats values as the elements of a set.</summary>
    public static ImmutableSortedSet<string> Elements<T>(IEnumerable<T> values) => values.Select(value => $"{value}").ToImmutableSortedSet(StringComparer.Ordinal);

    /// <summary>The family and name of every table in a namespace, whoever owns it. Their contents are not read.</summary>
    /// <exception cref="NftablesException">nftables cannot be queried.</exception>
    public static ImmutableArray<string> Names(NetworkNamespace inside)
    {
        using JsonDocument listing = JsonDocument.Parse(NftablesRunner.ListJson("list tables", inside));
        return
        [
            .. listing.RootElement.GetProperty("nftables").EnumerateArray().SelectMany(entry => entry.EnumerateObject()).Where(item => item.Name == "table")
                .Select(table => $"{table.Value.GetProperty("family").GetString()} {table.Value.GetProperty("name").GetString()}"),
        ];
    }

    /// <summary>The table as it is; null when there is none.</summary>
    /// <exception cref="NftablesException">nftables cannot be queried.</exception>
    public TableContents? Read() => List(networkNamespace);

    /// <summary>Reconciles the rules and sets.</summary>
    /// <param name="wanted">Each set's elements, written as nft writes them.</param>
    /// <param name="isKept">Selects, by set and element, unwanted elements that stay.</param>
    /// <returns>A description of the change; null if none was needed.</returns>
    /// <exception cref="NftablesException">nftables rejected the change, and nothing was changed.</exception>
    public string? Ensure(IReadOnlyDictionary<string, ImmutableSortedSet<string>>? wanted = null, Func<string, string, bool>? isKept = null) =>
        Ensure(Read(), wanted ?? NoElements, isKept ?? ((_, _) => false));

    /// <summary>Replaces a table that has no sets or counters without reading it, for rules that are known to have changed.</summary>
    public string Replace()
    {
        NftablesRunner.Run(Render(null, NoElements), networkNamespace);
        return $"wrote table {name}";
    }

    /// <summary>The same, for a caller that has just read the table.</summary>
    public string? Ensure(TableContents? present, IReadOnlyDictionary<string, ImmutableSortedSet<string>> wanted, Func<string, string, bool> isKept)
    {
        ArgumentNullException.ThrowIfNull(wanted);
        ArgumentNullException.ThrowIfNull(isKept);
        ImmutableSortedDictionary<string, ImmutableSortedSet<string>> all = wanted.ToImmutableSortedDictionary(
            pair => pair.Key,
            pair => pair.Value.Union(present?.ElementsOf(pair.Key).Where(element => isKept(pair.Key, element)) ?? []),
            StringComparer.Ordinal);
        if (present is null || present.Structure != Structure())
        {
            NftablesRunner.Run(Render(present, all), networkNamespace);
            return present is null ? $"wrote table {name}" : $"restored table {name}";
        }

        StringBuilder commands = new();
        int edits = 0;
        foreach ((string set, ImmutableSortedSet<string> elements) in all)
        {
            ImmutableSortedSet<string> found = present.ElementsOf(set);
            // Delete first: a map rejects a second value for a key.
            edits += Write(commands, "delete", set, found.Except(elements));
            edits += Write(commands, "add", set, elements.Except(found));
        }

        if (edits == 0)
        {
            return null;
        }

        NftablesRunner.Run(commands.ToString(), networkNamespace);
        return $"changed {(edits == 1 ? "1 element" : $"{edits} elements")} of table {name}";
    }

    /// <summary>Adds elements to the sets of an existing table, keeping those already there.</summary>
    /// <exception cref="NftablesException">There is no such table, or nftables rejected the change.</exception>
    public void Add(IReadOnlyDictionary<string, ImmutableSortedSet<string>> elements) => Run("add", elements);

    /// <summary>Removes elements without listing the table.</summary>
    /// <returns>False if the table or one of them is missing, and then none is removed.</returns>
    /// <exception cref="NftablesException">nftables rejected the change for another reason.</exception>
    public bool TryRemove(IReadOnlyDictionary<string, ImmutableSortedSet<string>> elements)
    {
        try
        {
            Run("delete", elements);
            return true;
        }
        catch (NftablesException refusal) when (IsMissing(refusal))
        {
            return false;
        }
    }

    /// <summary>Removes elements, chosen by set and element, if there is such a table.</summary>
    /// <exception cref="NftablesException">nftables rejected the change.</exception>
    public void RemoveWhere(Func<string, string, bool> isGone)
    {
        ArgumentNullException.ThrowIfNull(isGone);
        if (Read() is { } present)
        {
            Run("delete", present.Sets.ToDictionary(
                set => set.Key, set => set.Value.Where(element => isGone(set.Key, element)).ToImmutableSortedSet(StringComparer.Ordinal)));
        }
    }

    /// <returns>A description of the change; null if there was no such table.</returns>
    public string? Delete()
    {
        if (Read() is null)
        {
            return null;
        }

        Delete(name, networkNamespace);
        return $"removed table {name}";
    }

    /// <summary>Removes a table if there is one.</summary>
    public static void Delete(string name, NetworkNamespace networkNamespace) =>
        NftablesRunner.Run($"add table {name}\ndelete table {name}\n", networkNamespace);

    private static bool IsMissing(NftablesException refusal) =>
        refusal.Message.Contains("No such file or directory", StringComparison.Ordinal) || refusal.Message.Contains("does not exist", StringComparison.Ordinal);

    private void Run(string verb, IReadOnlyDictionary<string, ImmutableSortedSet<string>> elements)
    {
        ArgumentNullException.ThrowIfNull(elements);
        StringBuilder commands = new();
        foreach ((string set, ImmutableSortedSet<string> some) in elements)
        {
            Write(commands, verb, set, some);
        }

        if (commands.Length > 0)
        {
            NftablesRunner.Run(commands.ToString(), networkNamespace);
        }
    }

    private string Structure()
    {
        if (Expected.TryGetValue(name, out (string Body, string Structure) known) && known.Body == body)
        {
            return known.Structure;
        }

        using NetworkNamespace scratch = NetworkNamespace.Create();
        using RoutingNetlink netlink = RoutingNetlink.Open(scratch);
        foreach (string link in links)
        {
            netlink.Links.CreateBridge(new NewLink { Name = link });
        }

        NftablesRunner.Run(Render(null, NoElements), scratch);
        return (Expected[name] = (body, List(scratch)!.Structure)).Structure;
    }

    /// <summary>Only "list table" is limited to one table. For "list counters table", libnftables fetches every rule and set of the host.</summary>
    private TableContents? List(NetworkNamespace where)
    {
        try
        {
            return TableContents.Parse(NftablesRunner.ListJson($"list table {name}", where));
        }
        catch (NftablesException refusal) when (IsMissing(refusal))
        {
            return null;
        }
    }

    private string Render(TableContents? former, ImmutableSortedDictionary<string, ImmutableSortedSet<string>> sets)
    {
        StringBuilder text = new($"add table {name}\ndelete table {name}\ntable {name} {{\n");
        foreach (string counter in counters)
        {
            (long packets, long bytes) = former?.Counters.GetValueOrDefault(counter) ?? default;
            text.Append(CultureInfo.InvariantCulture, $"counter {counter} {{ packets {packets} bytes {bytes} }}\n");
        }

        text.Append(body).Append("}\n");
        foreach ((string set, ImmutableSortedSet<string> elements) in sets)
        {
            Write(text, "add", set, elements);
        }

        return text.ToString();
    }

    private int Write(StringBuilder commands, string verb, string set, ImmutableSortedSet<string> elements)
    {
        if (!elements.IsEmpty)
        {
            commands.Append(CultureInfo.InvariantCulture, $"{verb} element {name} {set} {{ {string.Join(", ", elements)} }}\n");
        }

        return elements.Count;
    }
}
