using System.Buffers.Binary;
using MeshNet.Linux.Namespaces;
using Tmds.Linux;
using static MeshNet.Linux.Interop.NftablesConstants;

namespace MeshNet.Linux.Nftables;

/// <summary>Single values of nftables that are polled, without listing a table.</summary>
public static class NftablesQueries
{
    /// <summary>A number that changes with every transaction in the namespace, also those of iptables-nft.</summary>
    /// <exception cref="NetlinkException">nftables cannot be queried.</exception>
    public static uint Generation(NetworkNamespace inside) => Version(inside).Generation;

    /// <summary>The same, with the namespace's <see cref="NetlinkSocket.NamespaceCookie"/>.</summary>
    /// <exception cref="NetlinkException">nftables cannot be queried.</exception>
    internal static (ulong? Namespace, uint Generation) Version(NetworkNamespace inside)
    {
        NetlinkWriter request = new();
        using (request.Message(NFT_GETGEN, 0))
        {
            request.Structure(new NetfilterHeader());
        }

        using NetlinkSocket socket = inside.Run(NetlinkSocket.OpenNetfilter);
        uint generation = socket.Get<uint>(request, "read the generation of nftables", TryReadGeneration);
        return (socket.NamespaceCookie, generation);
    }

    /// <summary>The packets of a named counter; 0 if there is none.</summary>
    /// <param name="table">Family and name.</param>
    /// <exception cref="NetlinkException">nftables cannot be queried.</exception>
    public static long Packets(NetworkNamespace inside, string table, string counter)
    {
        NetlinkWriter request = new();
        using (TableName.Parse(table).Message(request, NFT_GETOBJ))
        {
            request.Attribute(NFTA_OBJ_NAME, counter);
            request.Attribute(NFTA_OBJ_TYPE, BinaryPrimitives.ReverseEndianness(NFT_OBJECT_COUNTER));
        }

        try
        {
            using NetlinkSocket socket = inside.Run(NetlinkSocket.OpenNetfilter);
            return socket.Get<long>(request, $"read counter {counter} of table {table}", TryReadPackets);
        }
        catch (NetlinkException refusal) when (refusal.Errno == LibC.ENOENT)
        {
            return 0;
        }
    }

    /// <summary>A digest of a chain's rules, of any number; null if there is no such chain.</summary>
    /// <exception cref="NetlinkException">nftables cannot be queried.</exception>
    internal static string? ChainDigest(NetworkNamespace inside, TableName table, string chain)
    {
        string operation = $"read chain {table} {chain}";
        using NetlinkSocket socket = inside.Run(NetlinkSocket.OpenNetfilter);
        using StructureDigest digest = new();
        try
        {
            socket.Execute(Request(NFT_GETCHAIN, NFTA_CHAIN_NAME), operation);
        }
        catch (NetlinkException refusal) when (refusal.Errno == LibC.ENOENT)
        {
            return null;
        }

        socket.Dump<AttributeTree>(Request(NFT_GETRULE, NFTA_RULE_CHAIN), operation, AddToDigest, allowsChanges: true);
        return digest.Finish();

        NetlinkWriter Request(ushort type, ushort chainAttribute)
        {
            NetlinkWriter request = new();
            using (table.Message(request, type))
            {
                request.Attribute(chainAttribute, chain);
            }

            return request;
        }

        bool AddToDigest(in NetlinkMessage message, out AttributeTree rule)
        {
            rule = AttributeTree.Of(message);
            digest.AddRule(rule);
            return false;
        }
    }

    internal static bool TryReadGeneration(in NetlinkMessage message, out uint generation)
    {
        foreach (NetlinkAttribute attribute in message.AttributesAfter<NetfilterHeader>())
        {
            if (attribute.Type == NFTA_GEN_ID)
            {
                generation = attribute.AsUInt32BigEndian();
                return true;
            }
        }

        generation = 0;
        return false;
    }

    internal static bool TryReadPackets(in NetlinkMessage message, out long packets)
    {
        foreach (NetlinkAttribute attribute in message.AttributesAfter<NetfilterHeader>())
        {
            foreach (NetlinkAttribute number in attribute.Type == NFTA_OBJ_DATA ? attribute.Nested : default)
            {
                if (number.Type == NFTA_COUNTER_PACKETS)
                {
                    packets = BinaryPrimitives.ReverseEndianness(number.As<long>());
                    return true;
                }
            }
        }

        packets = 0;
        return false;
    }
}
