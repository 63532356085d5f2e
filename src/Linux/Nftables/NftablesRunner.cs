using MeshNet.Linux.Namespaces;

namespace MeshNet.Linux.Nftables;

/// <summary>
/// Runs nft(8) commands within this process, each call as one transaction. They are compiled without a look at the
/// namespace, so they must define each set that they use, and <c>iif</c>, <c>oif</c> and <c>fwd</c> need a link's index.
/// </summary>
public static class NftablesRunner
{
    /// <summary>Carries out commands, one a line, in a network namespace; null is the calling thread's.</summary>
    /// <exception cref="NftablesException">A command was refused; none was carried out.</exception>
    public static void Run(string commands, NetworkNamespace? networkNamespace = null)
    {
        ArgumentNullException.ThrowIfNull(commands);
        NftablesBatch batch = new();
        batch.AddCommands(commands);
        batch.Commit(networkNamespace, "load nftables rules");
    }

    /// <summary>Removes a table if it exists, whatever it holds, and carries out the commands that define it.</summary>
    /// <param name="table">Family and name.</param>
    /// <exception cref="NftablesException">A command was refused, and nothing was changed.</exception>
    public static void Replace(string table, string commands, NetworkNamespace networkNamespace)
    {
        NftablesBatch batch = new();

        // Asking first pays off: a transaction that deletes anything takes ten times as long.
        if (NftablesTable.Exists(table, networkNamespace))
        {
            batch.DeleteTable(TableName.Parse(table));
        }

        batch.AddCommands(commands);
        batch.Commit(networkNamespace, $"write table {table}");
    }

    /// <summary>Removes all elements of a set.</summary>
    /// <param name="table">Family and name.</param>
    /// <exception cref="NftablesException">There is no such set.</exception>
    public static void FlushSet(string table, string set, NetworkNamespace networkNamespace)
    {
        NftablesBatch batch = new();
        batch.FlushSet(TableName.Parse(table), set);
        batch.Commit(networkNamespace, $"flush set {table} {set}");
    }
}
