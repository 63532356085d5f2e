using static MeshNet.Linux.Interop.NftablesConstants;

namespace MeshNet.Linux.Nftables;

/// <summary>
/// The notes that nft stores with a set in order to print it: records of a type byte, a length byte and a value
/// (libnftnl/udata.h). An older nft crashes on a <c>typeof</c> record that it does not know, in any table.
/// </summary>
internal static class SetUserData
{
    private const byte KeyTypeof = 3;
    private const byte DataTypeof = 4;
    private const int HeaderBytes = 2;

    /// <summary>The notes without their <c>typeof</c> records, unless nft cannot print the set without them.</summary>
    public static byte[] Portable(AttributeTree set)
    {
        bool needsTypeof = SetLayout.Of(set) is { IsAnonymous: false, HasUnsizedField: true };
        return [.. Records(set).Where(record => needsTypeof || !IsTypeof(record)).SelectMany(record => record)];
    }

    private static bool IsTypeof(byte[] record) => record[0] is KeyTypeof or DataTypeof;

    private static List<byte[]> Records(AttributeTree set)
    {
        List<byte[]> records = [];
        ReadOnlySpan<byte> rest = set[NFTA_SET_USERDATA].Bytes;
        while (rest is [_, byte length, ..] && HeaderBytes + length <= rest.Length)
        {
            records.Add(rest[..(HeaderBytes + length)].ToArray());
            rest = rest[(HeaderBytes + length)..];
        }

        return records;
    }
}
