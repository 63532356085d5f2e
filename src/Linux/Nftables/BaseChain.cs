using System.Text.Json;
using MeshNet.Linux.Namespaces;

namespace MeshNet.Linux.Nftables;

/// <summary>An nftables base chain, ours or foreign. A packet that one of them drops cannot be accepted by another.</summary>
/// <param name="Table">Family and name.</param>
/// <param name="Name">Within its table.</param>
/// <param name="Hook">The netfilter hook: <c>input</c>, <c>output</c> and so on.</param>
public sealed record BaseChain(string Table, string Name, string Hook)
{
    private const string OwnTables = " meshnet_";

    /// <summary>Its policy is to drop what no rule accepts.</summary>
    public bool DropsByDefault { get; init; }

    /// <summary>MeshNet made it.</summary>
    public bool IsOwn => Table.Contains(OwnTables, StringComparison.Ordinal);

    /// <summary>The chain belongs to iptables, which names its chains after their hooks, in capitals.</summary>
    public bool IsOfIptables => Name is "PREROUTING" or "INPUT" or "FORWARD" or "OUTPUT" or "POSTROUTING";

    /// <summary>The base chains of type filter in a namespace.</summary>
    /// <exception cref="NftablesException">nftables cannot be queried.</exception>
    public static ImmutableArray<BaseChain> List(NetworkNamespace inside)
    {
        using JsonDocument answer = JsonDocument.Parse(NftablesRunner.ListJson("list chains", inside));
        return
        [
            .. answer.RootElement.GetProperty("nftables").EnumerateArray()
                .Where(entry => entry.TryGetProperty("chain", out JsonElement chain) && chain.TryGetProperty("type", out JsonElement type) && type.ValueEquals("filter"))
                .Select(entry => entry.GetProperty("chain"))
                .Select(chain => new BaseChain($"{Text(chain, "family")} {Text(chain, "table")}", Text(chain, "name"), Text(chain, "hook"))
                {
                    DropsByDefault = chain.TryGetProperty("policy", out JsonElement policy) && policy.ValueEquals("drop"),
                }),
        ];
    }

    /// <summary>The chain as an nft command names it.</summary>
    public override string ToString() => $"{Table} {Name}";

    private static string Text(JsonElement chain, string name) => chain.GetProperty(name).GetString() ?? "";
}
