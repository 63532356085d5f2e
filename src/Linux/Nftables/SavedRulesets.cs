namespace MeshNet.Linux.Nftables;

/// <summary>
/// Finds MeshNet's netdev tables in the files that nftables loads at boot. Such a table has to name its link, which
/// does not exist then, and one unknown link can make nft reject the operator's whole firewall.
/// </summary>
public sealed class SavedRulesets(params ImmutableArray<string> files)
{
    /// <summary>Debian's and Arch's, Fedora's, and Alpine's.</summary>
    public static readonly ImmutableArray<string> Usual =
        ["/etc/nftables.conf", "/etc/sysconfig/nftables.conf", "/etc/nftables.nft"];

    private readonly Dictionary<string, (DateTime Written, bool NamesLinks)> _read = [];

    /// <exception cref="IOException">A file cannot be read.</exception>
    public ImmutableArray<string> FindWithLinks() => [.. files.Where(File.Exists).Where(NamesLinks)];

    /// <summary>A file with a blocklist is large, so it is read only after a change.</summary>
    private bool NamesLinks(string file)
    {
        DateTime written = File.GetLastWriteTimeUtc(file);
        try
        {
            if (_read.GetValueOrDefault(file).Written != written)
            {
                _read[file] = (written, File.ReadLines(file).Any(BeginsOurTable));
            }

            return _read[file].NamesLinks;
        }
        catch (UnauthorizedAccessException)
        {
            // A security module may keep the daemon from the firewall's files, which is no fault of the host.
            return false;
        }
    }

    private static bool BeginsOurTable(string line) =>
        line.StartsWith("table netdev meshnet_", StringComparison.Ordinal);
}
