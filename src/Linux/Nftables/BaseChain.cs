using MeshNet.Linux.Namespaces;
using static MeshNet.Linux.Interop.NftablesConstants;

namespace MeshNet.Linux.Nftables;

/// <summary>An nftables base chain, ours or foreign. A packet that one of them drops cannot be accepted by another.</summary>
/// <param name="Table">Family and name.</param>
/// <param name="Name">Within its table.</param>
/// <param name="Hook">The netfilter hook: <c>input</c>, <c>output</c> and so on.</param>
public sealed record BaseChain(string Table, string Name, string Hook)
{
    /// <summary>Its policy is to drop what no rule accepts.</summary>
    public bool DropsByDefault { get; init; }

    public int Priority { get; init; }

    /// <summary>MeshNet made it.</summary>
    public bool IsOwn => NftablesTable.IsOurs(Table);

    /// <summary>The chain belongs to iptables, which names its chains after their hooks, in capitals.</summary>
    public bool IsOfIptables => Name is "PREROUTING" or "INPUT" or "FORWARD" or "OUTPUT" or "POSTROUTING";

    /// <summary>The base chains of one type in a namespace.</summary>
    /// <exception cref="NftablesException">nftables cannot be queried.</exception>
    public static ImmutableArray<BaseChain> List(NetworkNamespace inside, string type = "filter")
    {
        using NftablesSocket socket = new(inside);
        return
        [
            .. socket.ListAll(NFT_GETCHAIN)
                .Where(found => found.Item[NFTA_CHAIN_TYPE].Text == type)
                .Select(found => Read(found.Table, found.Item)),
        ];
    }

    /// <summary>The chain as an nft command names it.</summary>
    public override string ToString() => $"{Table} {Name}";

    internal static BaseChain Read(TableName table, AttributeTree chain)
    {
        string[] hooks = table.Family switch
        {
            NFPROTO_NETDEV => ["ingress", "egress"],
            NFPROTO_ARP => ["input", "output"],
            _ => ["prerouting", "input", "forward", "output", "postrouting", "ingress"],
        };
        uint hook = chain[NFTA_CHAIN_HOOK][NFTA_HOOK_HOOKNUM].Number;
        return new($"{table}", chain[NFTA_CHAIN_NAME].Text, hook < hooks.Length ? hooks[hook] : $"{hook}")
        {
            DropsByDefault = chain[NFTA_CHAIN_POLICY].Number == NF_DROP,
            Priority = unchecked((int)chain[NFTA_CHAIN_HOOK][NFTA_HOOK_PRIORITY].Number),
        };
    }
}
