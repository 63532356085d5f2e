namespace MeshNet.Protocol.Keys;

/// <summary>Key state stored besides the <see cref="Keyring"/>: this host's key pair, and the newest wrapped keys, for hosts that need them later.</summary>
internal static class KeyRows
{
    private static readonly byte[] PrivateKey = "private"u8.ToArray();
    private static readonly byte[] NewsKey = "news"u8.ToArray();
    private static readonly byte[] SupersededKey = "superseded-news"u8.ToArray();

    /// <summary>Null at the first start.</summary>
    public static KeyPair? ReadPair(ReadBucket read) => Row(read, PrivateKey) is { } row ? new KeyPair(row) : null;

    public static KeyNews? ReadNews(ReadBucket read) => Decode(Row(read, NewsKey));

    public static KeyNews? ReadSuperseded(ReadBucket read) => Decode(Row(read, SupersededKey));

    public static StoreWrite ToRow(KeyPair pair) => new(Buckets.Keyring, PrivateKey, pair.Private.ToArray());

    public static StoreWrite ToRow(KeyNews news) => new(Buckets.Keyring, NewsKey, Encode(news));

    public static StoreWrite ToSupersededRow(KeyNews news) => new(Buckets.Keyring, SupersededKey, Encode(news));

    private static KeyNews? Decode(byte[]? row)
    {
        if (row is null)
        {
            return null;
        }

        WireReader reader = new(row);
        return KeyNews.Read(ref reader);
    }

    private static byte[] Encode(KeyNews news)
    {
        WireWriter writer = new();
        news.Write(writer);
        return writer.ToArray();
    }

    private static byte[]? Row(ReadBucket read, byte[] wanted) =>
        read(Buckets.Keyring).Where(row => row.Key.AsSpan().SequenceEqual(wanted)).Select(row => row.Value).FirstOrDefault();
}
