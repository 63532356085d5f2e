using MeshNet.Linux.Namespaces;
using static MeshNet.Linux.Interop.NftablesConstants;

namespace MeshNet.Linux.Nftables;

/// <summary>A table as the kernel has it.</summary>
public sealed class TableContents
{
    private readonly Dictionary<string, ImmutableSortedSet<string>> _sets = [];
    private readonly Dictionary<string, (long Packets, long Bytes)> _counters = [];
    private readonly Dictionary<(string Set, string Element), long> _elementPackets = [];

    internal TableContents(TableListing listing)
    {
        using StructureDigest digest = new();
        digest.Add(listing.Table, NFTA_TABLE_FLAGS);
        listing.Chains.ForEach(digest.AddChain);
        listing.Rules.ForEach(digest.AddRule);
        foreach (AttributeTree item in listing.Objects)
        {
            digest.Add(item, NFTA_OBJ_NAME, NFTA_OBJ_TYPE);
            if (item[NFTA_OBJ_TYPE].Number == NFT_OBJECT_COUNTER)
            {
                AttributeTree counts = item[NFTA_OBJ_DATA];
                _counters[item[NFTA_OBJ_NAME].Text] =
                    (counts[NFTA_COUNTER_PACKETS].LongNumber, counts[NFTA_COUNTER_BYTES].LongNumber);
            }
        }

        foreach ((AttributeTree set, List<SetElement> elements) in listing.Sets)
        {
            SetLayout layout = SetLayout.Of(set);
            digest.AddSet(set, layout.IsAnonymous ? elements : ReadSet(set[NFTA_SET_NAME].Text, layout, elements));
        }

        Structure = digest.Finish();
    }

    /// <summary>The elements of each named set and map, written as nft takes them.</summary>
    public IReadOnlyDictionary<string, ImmutableSortedSet<string>> Sets => _sets;

    /// <summary>Packets and bytes of each named counter.</summary>
    public IReadOnlyDictionary<string, (long Packets, long Bytes)> Counters => _counters;

    /// <summary>A digest of everything but <see cref="Sets"/> and counts: equal for equivalent tables.</summary>
    internal string Structure { get; }

    internal Dictionary<string, SetLayout> Layouts { get; } = [];

    public ImmutableSortedSet<string> ElementsOf(string set) => _sets.GetValueOrDefault(set) ?? [];

    public long PacketsOf(string counter) => _counters.GetValueOrDefault(counter).Packets;

    public long PacketsOf(string set, string element) => _elementPackets.GetValueOrDefault((set, element));

    /// <summary>Whether only a transaction can change the rules, and the elements of these sets.</summary>
    internal bool IsStatic(IEnumerable<string> sets) =>
        _elementPackets.Count == 0 && !sets.Any(set => Layouts.GetValueOrDefault(set) is { IsDynamic: true });

    /// <returns>Null if there is no such table. One that is too large to list reads as empty, to be replaced.</returns>
    /// <exception cref="NftablesException">nftables cannot be queried.</exception>
    internal static TableContents? Read(
        TableName table, NetworkNamespace inside, Func<string, SetLayout, bool> wantsElements)
    {
        using NftablesSocket socket = new(inside);
        try
        {
            return TableListing.Read(socket, table, wantsElements) is { } listing ? new(listing) : null;
        }
        catch (NftablesException) when (socket.IsOverLimit)
        {
            return new(new TableListing(default, [], [], [], []));
        }
    }

    /// <returns>The elements that cannot be edited by their text, and so count as structure.</returns>
    private List<SetElement> ReadSet(string name, SetLayout layout, List<SetElement> elements)
    {
        List<string> texts = [];
        List<SetElement> others = [];
        foreach ((SetElement element, string? text) in layout.Format(elements))
        {
            if (text is null)
            {
                others.Add(element);
                continue;
            }

            texts.Add(text);
            if (element.Packets is { } packets)
            {
                _elementPackets[(name, text)] = packets;
            }
        }

        Layouts[name] = layout;
        _sets[name] = texts.ToImmutableSortedSet(StringComparer.Ordinal);
        return layout.IsDynamic ? [] : others;
    }
}
