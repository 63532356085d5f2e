using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Nftables;

namespace MeshNet.Node.GatewayBridge;

/// <summary>
/// nftables tables that are replaced as a whole. nftables normalises rules, so a listing cannot be compared with the input. Instead, the listing taken right
/// after a write is saved to disk, and any later difference is drift.
/// </summary>
/// <param name="names">Each table's nftables family and name. The first always exists, the others only while the rules define them.</param>
/// <param name="directory">A directory that a reboot clears.</param>
internal sealed class VerifiedTables(ImmutableArray<string> names, NetworkNamespace host, string directory)
{
    private readonly string _rulesFile = Path.Combine(directory, "rules.nft");
    private readonly string _listingFile = Path.Combine(directory, "rules.listing");

    /// <summary>Commands that delete a table whether or not it exists.</summary>
    public static string Removal(string name) => $"add table {name}\ndelete table {name}\n";

    /// <summary>Whether the saved rules define the table.</summary>
    public bool Have(string name) => Contains(ReadOrEmpty(_rulesFile), name);

    /// <param name="rules">One transaction, in which each table begins with its <see cref="Removal"/>, so that the replacement is atomic.</param>
    /// <param name="isIncremental">Skips the drift check.</param>
    /// <returns>A description of the change; null if none was needed.</returns>
    public string? Ensure(string rules, bool isIncremental)
    {
        string former = ReadOrEmpty(_rulesFile);
        bool isSame = former == rules;
        if (isSame && (isIncremental || List() == ReadOrEmpty(_listingFile)))
        {
            return null;
        }

        // A kernel without IPv6 rejects ip6 tables, so only tables that were created are deleted.
        IEnumerable<string> gone = names.Where(name => Contains(former, name) && !Contains(rules, name));
        NftablesRunner.Run(string.Concat(gone.Select(Removal)) + rules, host);
        Directory.CreateDirectory(directory);
        File.WriteAllText(_rulesFile, rules);
        File.WriteAllText(_listingFile, List());
        return isSame ? $"restored table {names[0]}" : $"wrote table {names[0]}";
    }

    /// <returns>True if a table existed.</returns>
    public bool Delete()
    {
        bool wasThere = List().Length > 0;
        NftablesRunner.Run(string.Concat(names.Where(name => name == names[0] || Have(name)).Select(Removal)), host);
        if (File.Exists(_rulesFile))
        {
            File.Delete(_rulesFile);
        }

        return wasThere;
    }

    private static bool Contains(string rules, string name) => rules.Contains(name, StringComparison.Ordinal);

    private string List() => string.Concat(names.Where(name => name == names[0] || Have(name)).Select(List));

    private string List(string name)
    {
        try
        {
            return NftablesRunner.ListJson($"list table {name}", host);
        }
        catch (NftablesException)
        {
            // The table does not exist; an empty listing never equals a saved one.
            return "";
        }
    }

    private static string ReadOrEmpty(string file) => File.Exists(file) ? File.ReadAllText(file) : "";
}
