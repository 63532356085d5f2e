using MeshNet.Linux.Namespaces;
using static MeshNet.Linux.Interop.NftablesConstants;

namespace MeshNet.Linux.Nftables;

/// <summary>As much of a rule, ours or foreign, as diagnoses need.</summary>
public sealed record NftablesRule(string Chain)
{
    public ImmutableList<RuleMatch> Matches { get; private init; } = [];

    /// <summary>
    /// The values of the map in which the rule looks something up, in the order of their keys' bytes.
    /// </summary>
    public ImmutableArray<byte[]> MapValues { get; private init; } = [];

    public bool Accepts => Verdict == NF_ACCEPT;

    public bool Drops => Verdict == NF_DROP;

    private uint? Verdict { get; init; }

    /// <summary>Lists a table's rules. Named sets, which may be blocklists, read as empty.</summary>
    /// <param name="table">Family and name.</param>
    /// <returns>No rules if there is no such table.</returns>
    /// <exception cref="NftablesException">nftables cannot be queried.</exception>
    public static ImmutableArray<NftablesRule> List(string table, NetworkNamespace inside)
    {
        using NftablesSocket socket = new(inside);
        return TableListing.Read(socket, TableName.Parse(table), (_, _) => false) is { } listing ? Read(listing) : [];
    }

    internal static ImmutableArray<NftablesRule> Read(TableListing listing)
    {
        ILookup<string, SetElement> literals = listing.Sets
            .SelectMany(one => one.Elements, (one, element) => (Name: one.Set[NFTA_SET_NAME].Text, Element: element))
            .ToLookup(pair => pair.Name, pair => pair.Element);
        return [.. listing.Rules.Select(rule => Read(rule, literals))];
    }

    /// <summary>nft compiles a match to a load, an optional mask, and a comparison or a set lookup.</summary>
    private static NftablesRule Read(AttributeTree message, ILookup<string, SetElement> literals)
    {
        NftablesRule rule = new(message[NFTA_RULE_CHAIN].Text);
        RuleMatch loaded = new();
        foreach (AttributeTree expression in message[NFTA_RULE_EXPRESSIONS].Items())
        {
            AttributeTree data = expression[NFTA_EXPR_DATA];
            switch (expression[NFTA_EXPR_NAME].Text)
            {
                case "meta":
                    loaded = new() { MetaKey = data[NFTA_META_KEY].Number };
                    break;
                case "bitwise":
                    loaded = loaded with { Mask = [.. data[NFTA_BITWISE_MASK][NFTA_DATA_VALUE].Bytes] };
                    break;
                case "cmp":
                    Match(data[NFTA_CMP_OP].Number, [data[NFTA_CMP_DATA][NFTA_DATA_VALUE].Bytes.ToArray()]);
                    break;
                case "range":
                    Match(null, []);
                    break;
                case "lookup" when data[NFTA_LOOKUP_DREG].IsEmpty:
                    bool isInverted = (data[NFTA_LOOKUP_FLAGS].Number & NFT_LOOKUP_F_INV) != 0;
                    Match(isInverted ? NFT_CMP_NEQ : NFT_CMP_EQ, [.. Literal(data).Select(element => element.Key)]);
                    break;
                case "lookup":
                    rule = rule with { MapValues = [.. Literal(data).Select(element => element.Value)] };
                    break;
                case "immediate" when data[NFTA_IMMEDIATE_DATA][NFTA_DATA_VERDICT] is { IsEmpty: false } verdict:
                    rule = rule with { Verdict = verdict[NFTA_VERDICT_CODE].Number };
                    break;
                default:
                    loaded = new();
                    break;
            }
        }

        return rule;

        void Match(uint? comparison, ImmutableArray<byte[]> values) =>
            rule = rule with { Matches = rule.Matches.Add(loaded with { Comparison = comparison, Values = values }) };

        IEnumerable<SetElement> Literal(AttributeTree lookup) =>
            literals[lookup[NFTA_LOOKUP_SET].Text].OrderBy(element => $"{element}", StringComparer.Ordinal);
    }
}

/// <summary>One condition of a rule.</summary>
public sealed record RuleMatch
{
    /// <summary>What the packet's field is compared with.</summary>
    public ImmutableArray<byte[]> Values { get; internal init; } = [];

    internal uint? MetaKey { get; init; }

    internal uint? Comparison { get; init; }

    internal byte[] Mask { get; init; } = [];

    /// <summary>Whether this is "meta mark VALUE" or "meta mark &amp; MASK == VALUE", and holds for the mark.</summary>
    public bool SelectsMark(uint mark)
    {
        uint mask = Mask.Length == sizeof(uint) ? BitConverter.ToUInt32(Mask) : uint.MaxValue;
        return this is { MetaKey: NFT_META_MARK, Comparison: NFT_CMP_EQ, Values: [{ Length: sizeof(uint) } value] }
            && BitConverter.ToUInt32(value) == (mark & mask);
    }

    /// <summary>Whether this is "iifname != LINK", with no further link.</summary>
    public bool IsNotFrom(string link) =>
        this is { MetaKey: NFT_META_IIFNAME, Comparison: NFT_CMP_NEQ, Values: [byte[] name] }
        && new AttributeTree(name).Text == link;
}
