using System.Collections.Concurrent;
using MeshNet.Linux.Namespaces;
using static MeshNet.Linux.Interop.NftablesConstants;

namespace MeshNet.Linux.Nftables;

/// <summary>
/// Remembers each table's listing until the next transaction in its namespace, so that to compare a table which nobody
/// has touched costs one request. Thread-safe.
/// </summary>
internal static class ListedTables
{
    /// <summary>The cache is emptied at this size, because nothing tells it of a namespace's end.</summary>
    private const int TablesMax = 4096;

    private static readonly ConcurrentDictionary<(ulong Namespace, TableName Table), Listing> s_listings = new();

    /// <param name="body">The table's rules, which decide what <paramref name="list"/> reads.</param>
    /// <param name="sets">Those whose elements the caller needs.</param>
    /// <exception cref="NftablesException">nftables cannot be queried.</exception>
    public static TableContents? Read(
        TableName table, NetworkNamespace inside, string body, IEnumerable<string> sets, Func<TableContents?> list)
    {
        // A netdev table loses a chain with its link, and that is no transaction.
        if (table.Family == NFPROTO_NETDEV || VersionOf(inside) is not ({ } cookie, uint generation))
        {
            return list();
        }

        Listing? known = s_listings.GetValueOrDefault((cookie, table));
        if (known?.Generation == generation && known.Body == body && known.Contents?.IsStatic(sets) != false)
        {
            return known.Contents;
        }

        if (s_listings.Count >= TablesMax)
        {
            s_listings.Clear();
        }

        TableContents? contents = list();
        if (contents?.IsStatic(sets) != false)
        {
            s_listings[(cookie, table)] = new(generation, body, contents);
        }

        return contents;
    }

    private static (ulong?, uint) VersionOf(NetworkNamespace inside)
    {
        try
        {
            return NftablesQueries.Version(inside);
        }
        catch (NetlinkException refusal)
        {
            throw new NftablesException(refusal.Message, refusal);
        }
    }

    /// <param name="Contents">Null if there was no such table.</param>
    private sealed record Listing(uint Generation, string Body, TableContents? Contents);
}
