using MeshNet.Linux.Links;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Nftables;

namespace MeshNet.Linux.Ingress;

/// <summary>
/// Finds out whether one container's own firewall has rules for its egress interface. The ingress link would bypass
/// such a ban, and would not match such a permission.
/// </summary>
public sealed class ContainerRuleset
{
    private const string LegacyTables = "/proc/thread-self/net/ip_tables_names";

    private (ulong Namespace, uint Generation, int Link) _lastRead;
    private string? _finding;

    /// <summary>Reads the rules only after they have changed.</summary>
    /// <returns>Why the firewall may depend on the interface, as part of a message; null if it does not.</returns>
    /// <exception cref="IOException">nftables cannot be queried.</exception>
    public string? FindDependence(NetworkNamespace container, Link egress, IPAddress address)
    {
        if (container.Run(() => File.Exists(LegacyTables) && File.ReadAllLines(LegacyTables).Contains("filter")))
        {
            return "its own firewall uses iptables-legacy, whose rules MeshNet cannot check";
        }

        (ulong, uint, int) state = (container.Inode, NftablesQueries.Generation(container), egress.Index);
        if (state != _lastRead)
        {
            _finding = Read(container, egress, address);
            _lastRead = state;
        }

        return _finding;
    }

    internal static bool IsForeign(string table) => !NftablesTable.IsOurs(table);

    private static string? Read(NetworkNamespace container, Link egress, IPAddress address)
    {
        try
        {
            bool isMentioned = NftablesTable.Names(container)
                .Where(IsForeign)
                .SelectMany(table => NftablesRule.List(table, container))
                .SelectMany(rule => rule.Matches)
                .Any(match => match.Mentions(egress.Name, egress.Index, address));
            return isMentioned ? "its own firewall has rules for that interface" : null;
        }
        catch (NftablesException failure)
        {
            return $"its own firewall cannot be checked ({failure.Message})";
        }
    }
}
