using Tmds.Linux;
using static MeshNet.Linux.Interop.NftablesConstants;

namespace MeshNet.Linux.Nftables;

/// <summary>The kernel's messages about one table. Anybody with CAP_NET_ADMIN there may have written it.</summary>
internal sealed record TableListing(
    AttributeTree Table,
    List<AttributeTree> Chains,
    List<AttributeTree> Rules,
    List<AttributeTree> Objects,
    List<(AttributeTree Set, List<SetElement> Elements)> Sets)
{
    /// <summary>A table with more chains is cheaper to read by a dump.</summary>
    private const int ChainsByNameMax = 16;

    /// <param name="wantsElements">Selects among the named sets. The others are listed as empty.</param>
    /// <returns>Null if there is no such table.</returns>
    /// <exception cref="NftablesException">nftables cannot be queried, or the table is too large.</exception>
    public static TableListing? Read(NftablesSocket socket, TableName name, Func<string, SetLayout, bool> wantsElements)
    {
        if (socket.FindTable(name) is not { } table)
        {
            return null;
        }

        List<AttributeTree> rules = List(NFT_GETRULE);
        List<AttributeTree> objects = List(NFT_GETOBJ);
        List<AttributeTree> sets = List(NFT_GETSET);

        // The kernel counts a table's chains, named sets, objects and flowtables in one number.
        int namedSets = sets.Count(set => !SetLayout.Of(set).IsAnonymous);
        long chainCount = table[NFTA_TABLE_USE].Number - objects.Count - namedSets;
        return new(
            table,
            FindChains(socket, name, rules, chainCount) ?? List(NFT_GETCHAIN),
            rules,
            objects,
            sets.ConvertAll(set => (set, Elements(set[NFTA_SET_NAME].Text, SetLayout.Of(set)))));

        List<SetElement> Elements(string set, SetLayout layout) => layout.IsAnonymous || wantsElements(set, layout)
            ? [.. List(NFT_GETSETELEM, set).SelectMany(SetElement.ReadAll)]
            : [];

        List<AttributeTree> List(ushort type, string? set = null)
        {
            try
            {
                return socket.List(type, name, set);
            }
            catch (NftablesException refusal) when (refusal.Errno == LibC.ENOENT)
            {
                // The table or the set has just been removed.
                return [];
            }
        }
    }

    /// <summary>
    /// Asks for the chains that the rules name. A dump has the chains of the whole family, and a host has a netdev
    /// table for each egress list.
    /// </summary>
    /// <returns>Null if the table has further chains, or too many.</returns>
    private static List<AttributeTree>? FindChains(
        NftablesSocket socket, TableName table, List<AttributeTree> rules, long count)
    {
        string[] names = [.. rules.Select(rule => rule[NFTA_RULE_CHAIN].Text).Distinct()];
        if (table.Family != NFPROTO_NETDEV || names.Length != count || count > ChainsByNameMax)
        {
            return null;
        }

        return [.. names.Select(name => socket.FindChain(table, name)).OfType<AttributeTree>()];
    }
}
