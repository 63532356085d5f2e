using System.Collections.Concurrent;
using System.Text;
using MeshNet.Linux.Links;
using MeshNet.Linux.Namespaces;

namespace MeshNet.Linux.Nftables;

/// <summary>
/// A table of ours whose rules never change and whose sets do. It is compared with what it should be, not with what was once put in: a
/// restarted daemon finds it right and touches nothing. Every change is one transaction, which no packet meets half done.
/// </summary>
/// <param name="name">Family and name: "inet meshnet_vxlan_7948".</param>
/// <param name="counters">The table's named counters. They keep their values when the rules are written again.</param>
/// <param name="body">
/// Sets, then chains. No rule has a set in braces, whose order the kernel changes from one table to the next: write two rules.
/// </param>
/// <param name="networkNamespace">Where it is.</param>
/// <param name="links">The links that the body names, if any: without them the kernel takes no rules about them.</param>
public sealed class NftablesTable(
    string name, ImmutableArray<string> counters, string body, NetworkNamespace networkNamespace, params ImmutableArray<string> links)
{
    /// <summary>What the kernel makes of a body, as this machine's library lists it: found out in an empty namespace.</summary>
    private static readonly ConcurrentDictionary<(string Name, string Body), string> Expected = new();

    public string Name => name;

    /// <summary>The table as it is; null when there is none.</summary>
    /// <exception cref="NftablesException">The packet filter cannot be asked.</exception>
    public TableContents? Read() => List("table", networkNamespace);

    /// <summary>Only the table's named counters, which is far less to read; null when there is no table.</summary>
    /// <exception cref="NftablesException">The packet filter cannot be asked.</exception>
    public TableContents? ReadCounters() => List("counters table", networkNamespace);

    /// <summary>Makes rules and sets as wanted.</summary>
    /// <param name="wanted">Each set's elements, written as nft writes them.</param>
    /// <param name="isKept">Elements that stay although nobody wants them: set and element.</param>
    /// <returns>What was done, in words, or null when nothing had to be.</returns>
    /// <exception cref="NftablesException">The packet filter refused, and nothing was changed.</exception>
    public string? Ensure(IReadOnlyDictionary<string, ImmutableSortedSet<string>> wanted, Func<string, string, bool> isKept) =>
        Ensure(Read(), wanted, isKept);

    /// <summary>The same for who has just read the table.</summary>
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
            // First of all goes what a map leads elsewhere from now on: it takes nothing twice.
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

    /// <summary>Adds elements to sets of a table that is there; those already in them stay.</summary>
    /// <exception cref="NftablesException">There is no such table, or the packet filter refused.</exception>
    public void Add(IReadOnlyDictionary<string, ImmutableSortedSet<string>> elements) => Run("add", elements);

    /// <summary>Removes elements from all sets, if there is such a table.</summary>
    /// <exception cref="NftablesException">The packet filter refused.</exception>
    public void RemoveWhere(Func<string, bool> isGone)
    {
        ArgumentNullException.ThrowIfNull(isGone);
        if (Read() is { } present)
        {
            Run("delete", present.Sets.ToDictionary(set => set.Key, set => set.Value.Where(isGone).ToImmutableSortedSet(StringComparer.Ordinal)));
        }
    }

    /// <summary>Removes the table, which was there.</summary>
    /// <returns>That, in words.</returns>
    public string Delete()
    {
        Delete(name, networkNamespace);
        return $"removed table {name}";
    }

    /// <summary>Removes a table if there is one.</summary>
    public static void Delete(string name, NetworkNamespace networkNamespace) =>
        NftablesRunner.Run($"add table {name}\ndelete table {name}\n", networkNamespace);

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

    private string Structure() => Expected.GetOrAdd((name, body), _ =>
    {
        using NetworkNamespace scratch = NetworkNamespace.Create();
        using RoutingNetlink netlink = RoutingNetlink.Open(scratch);
        foreach (string link in links)
        {
            netlink.Links.CreateBridge(new NewLink { Name = link });
        }

        NftablesRunner.Run(Render(null, ImmutableSortedDictionary<string, ImmutableSortedSet<string>>.Empty), scratch);
        return List("table", scratch)!.Structure;
    });

    private TableContents? List(string what, NetworkNamespace where)
    {
        try
        {
            return TableContents.Parse(NftablesRunner.ListJson($"list {what} {name}", where));
        }
        catch (NftablesException refusal) when (refusal.Message.Contains("No such file or directory", StringComparison.Ordinal))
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
