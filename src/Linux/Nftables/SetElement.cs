using static MeshNet.Linux.Interop.NftablesConstants;

namespace MeshNet.Linux.Nftables;

/// <summary>
/// An element as the kernel stores it. An interval is two: its first key, and the key after its last.
/// </summary>
/// <param name="Value">Empty unless the set is a map.</param>
internal sealed record SetElement(byte[] Key, byte[] Value, bool EndsInterval = false)
{
    /// <summary>A verdict, or the end of a range of concatenated keys. These are compared, but not decoded.</summary>
    public byte[] Extra { get; private init; } = [];

    /// <summary>Null if the element has no counter.</summary>
    public long? Packets { get; private init; }

    /// <summary>The milliseconds until the element expires.</summary>
    public long Expiration { get; private init; }

    public static IEnumerable<SetElement> ReadAll(AttributeTree message) =>
        message[NFTA_SET_ELEM_LIST_ELEMENTS].Items().Select(Read);

    public void Write(NetlinkWriter writer)
    {
        using NetlinkWriter.LengthScope element = writer.Nested(NFTA_LIST_ELEM);
        WriteData(writer, NFTA_SET_ELEM_KEY, Key);
        if (Value.Length > 0)
        {
            WriteData(writer, NFTA_SET_ELEM_DATA, Value);
        }

        if (EndsInterval)
        {
            writer.Attribute(NFTA_SET_ELEM_FLAGS, IPAddress.HostToNetworkOrder((int)NFT_SET_ELEM_INTERVAL_END));
        }
    }

    public override string ToString() =>
        $"{Convert.ToHexString(Key)}:{Convert.ToHexString(Value)}:{Convert.ToHexString(Extra)}:{EndsInterval}";

    private static SetElement Read(AttributeTree element)
    {
        AttributeTree data = element[NFTA_SET_ELEM_DATA];
        AttributeTree expression = element[NFTA_SET_ELEM_EXPR];
        bool hasCounter = expression[NFTA_EXPR_NAME].Text == "counter";
        return new([.. element[NFTA_SET_ELEM_KEY][NFTA_DATA_VALUE].Bytes], [.. data[NFTA_DATA_VALUE].Bytes])
        {
            EndsInterval = (element[NFTA_SET_ELEM_FLAGS].Number & NFT_SET_ELEM_INTERVAL_END) != 0,
            Extra = [.. data[NFTA_DATA_VERDICT].Bytes, .. element[NFTA_SET_ELEM_KEY_END].Bytes],
            Expiration = element[NFTA_SET_ELEM_EXPIRATION].LongNumber,
            Packets = hasCounter ? expression[NFTA_EXPR_DATA][NFTA_COUNTER_PACKETS].LongNumber : null,
        };
    }

    private static void WriteData(NetlinkWriter writer, ushort type, byte[] data)
    {
        using (writer.Nested(type))
        {
            writer.Attribute(NFTA_DATA_VALUE, data);
        }
    }
}
