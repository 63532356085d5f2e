using System.Security.Cryptography;
using System.Text;
using static MeshNet.Linux.Interop.NftablesConstants;

namespace MeshNet.Linux.Nftables;

/// <summary>Hashes the items of a table, without what differs between equivalent tables: handles and counts.</summary>
internal sealed class StructureDigest : IDisposable
{
    private readonly IncrementalHash _hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);

    public void Add(AttributeTree item, params ReadOnlySpan<ushort> attributes)
    {
        foreach (ushort type in attributes)
        {
            Add(item[type].Bytes);
        }
    }

    public void AddChain(AttributeTree chain) =>
        Add(chain, NFTA_CHAIN_NAME, NFTA_CHAIN_HOOK, NFTA_CHAIN_POLICY, NFTA_CHAIN_TYPE);

    public void AddRule(AttributeTree rule)
    {
        Add(rule, NFTA_RULE_CHAIN);
        foreach (AttributeTree expression in rule[NFTA_RULE_EXPRESSIONS].Items())
        {
            AttributeTree name = expression[NFTA_EXPR_NAME];
            Add(name.Text == "counter" ? name.Bytes : expression.Bytes);
        }
    }

    /// <param name="elements">In any order, as the kernel keeps none.</param>
    public void AddSet(AttributeTree set, List<SetElement> elements)
    {
        Add(set, NFTA_SET_NAME, NFTA_SET_FLAGS, NFTA_SET_DESC, NFTA_SET_TIMEOUT, NFTA_SET_EXPR);
        Add(set, NFTA_SET_KEY_TYPE, NFTA_SET_KEY_LEN, NFTA_SET_DATA_TYPE, NFTA_SET_DATA_LEN);
        foreach (string element in elements.Select(element => $"{element}").Order(StringComparer.Ordinal))
        {
            Add(Encoding.ASCII.GetBytes(element));
        }
    }

    public string Finish() => Convert.ToHexString(_hash.GetHashAndReset());

    public void Dispose() => _hash.Dispose();

    private void Add(ReadOnlySpan<byte> value)
    {
        _hash.AppendData(MemoryMarshal.AsBytes([value.Length]));
        _hash.AppendData(value);
    }
}
