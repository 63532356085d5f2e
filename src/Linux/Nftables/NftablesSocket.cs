using MeshNet.Linux.Namespaces;
using Tmds.Linux;
using static MeshNet.Linux.Interop.NftablesConstants;

namespace MeshNet.Linux.Nftables;

/// <summary>A netlink socket to the nftables of one namespace, for one transaction or one listing.</summary>
/// <param name="inside">Null is the calling thread's namespace.</param>
internal sealed class NftablesSocket(NetworkNamespace? inside) : IDisposable
{
    /// <summary>A container can fill our table in its namespace. The largest set that we list takes 6 MB.</summary>
    /// <limit of="Hosts" beyond="a table of MeshNet's is written anew">Megabytes read of one nftables table</limit>
    private const int ListingMegabytes = 16;

    private readonly NetlinkSocket _socket = inside?.Run(NetlinkSocket.OpenNetfilter) ?? NetlinkSocket.OpenNetfilter();
    private long _bytesRead;

    /// <summary>The listing was given up because of its size.</summary>
    public bool IsOverLimit => _bytesRead > ListingMegabytes * 1024 * 1024;

    public void Dispose() => _socket.Dispose();

    /// <exception cref="NftablesException">The kernel refused.</exception>
    public void Commit(NetlinkWriter batch, string operation)
    {
        try
        {
            _socket.ExecuteTransaction(batch, operation);
        }
        catch (NetlinkException refusal)
        {
            throw new NftablesException(refusal.Message, refusal);
        }
    }

    /// <summary>Lists the tables or the chains of all families.</summary>
    /// <exception cref="NftablesException">The kernel refused.</exception>
    public List<(TableName Table, AttributeTree Item)> ListAll(ushort type)
    {
        NetlinkWriter request = new();
        using (request.Message(type, 0))
        {
            request.Structure(new NetfilterHeader());
        }

        return Dump(request, "list the nftables ruleset", only: null, allowsChanges: false);
    }

    /// <returns>Null if there is no such table.</returns>
    /// <exception cref="NftablesException">The kernel refused.</exception>
    public AttributeTree? FindTable(TableName table) => Find(NFT_GETTABLE, table, chain: null);

    /// <returns>Null if there is no such chain.</returns>
    /// <exception cref="NftablesException">The kernel refused.</exception>
    public AttributeTree? FindChain(TableName table, string chain) => Find(NFT_GETCHAIN, table, chain);

    /// <summary>Lists one kind of item in a table.</summary>
    /// <param name="set">The set whose elements are wanted.</param>
    /// <exception cref="NftablesException">The kernel refused.</exception>
    public List<AttributeTree> List(ushort type, TableName table, string? set = null)
    {
        NetlinkWriter request = new();
        using (table.Message(request, type))
        {
            if (set is not null)
            {
                request.Attribute(NFTA_SET_ELEM_LIST_SET, set);
            }
        }

        // The kernel flags a dump after a transaction in any table, so a long one would never succeed beside a busy
        // blocklist. A dump of rules or elements keeps its position within the one table.
        bool allowsChanges = type is NFT_GETRULE or NFT_GETSETELEM;
        return Dump(request, $"list table {table}", table, allowsChanges).ConvertAll(found => found.Item);
    }

    private AttributeTree? Find(ushort type, TableName table, string? chain)
    {
        NetlinkWriter request = new();
        using (table.Message(request, type))
        {
            if (chain is not null)
            {
                request.Attribute(NFTA_CHAIN_NAME, chain);
            }
        }

        try
        {
            return _socket.Get<AttributeTree>(request, $"read table {table}", TryRead);
        }
        catch (NetlinkException refusal) when (refusal.Errno == LibC.ENOENT)
        {
            return null;
        }
        catch (Exception refusal) when (refusal is NetlinkException or InvalidDataException)
        {
            throw new NftablesException(refusal.Message, refusal);
        }

        static bool TryRead(in NetlinkMessage message, out AttributeTree item)
        {
            item = AttributeTree.Of(message);
            return true;
        }
    }

    /// <param name="only">The kernel does not filter chains by table.</param>
    private List<(TableName Table, AttributeTree Item)> Dump(
        NetlinkWriter request, string operation, TableName? only, bool allowsChanges)
    {
        try
        {
            return _socket.Dump<(TableName, AttributeTree)>(request, operation, TryRead, allowsChanges);
        }
        catch (Exception refusal) when (refusal is NetlinkException or InvalidDataException)
        {
            throw new NftablesException(refusal.Message, refusal);
        }

        bool TryRead(in NetlinkMessage message, out (TableName Table, AttributeTree Item) found)
        {
            AttributeTree item = AttributeTree.Of(message);
            found = (new(message.Structure<NetfilterHeader>().Family, item[NFTA_TABLE].Text), item);
            if (only is not null && found.Table != only)
            {
                return false;
            }

            _bytesRead += message.Payload.Length;
            if (IsOverLimit)
            {
                throw new NftablesException($"{operation}: it is larger than {ListingMegabytes} MB");
            }

            return true;
        }
    }
}
