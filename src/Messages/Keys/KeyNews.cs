namespace MeshNet.Messages;

/// <summary>
/// The mesh has a new key: a letter for each member, which only that member can open. Anybody may read the rest and pass it on. The one message that
/// is accepted under a retired key, so that a host that was away can catch up.
/// </summary>
/// <param name="By">Who made the key and wrote the letters.</param>
/// <param name="Ephemeral">The public half of the key pair that was made for these letters alone.</param>
/// <param name="WrappedKeys">In the order of their recipients.</param>
public sealed record KeyNews(KeyId Key, NodeId By, PublicKey Ephemeral, ImmutableArray<WrappedKey> WrappedKeys) : IWireMessage
{
    public WireType Type => WireType.KeyNews;

    public WrappedKey? For(NodeId member)
    {
        int index = WrappedKeys.AsSpan().BinarySearch(new WrappedKey(member, []), WrappedKey.ByRecipient);
        return index < 0 ? null : WrappedKeys[index];
    }

    public void Write(WireWriter writer)
    {
        Key.Write(writer);
        writer.Node(By);
        writer.Raw(Ephemeral.Bytes);
        writer.Varint((ulong)WrappedKeys.Length);
        foreach (WrappedKey wrappedKey in WrappedKeys)
        {
            writer.Node(wrappedKey.To);
            writer.Raw(wrappedKey.Sealed.AsSpan());
        }
    }

    public static KeyNews Read(ref WireReader reader)
    {
        KeyId key = KeyId.Read(ref reader);
        NodeId by = reader.Node();
        PublicKey ephemeral = new(reader.Raw(PublicKey.Length));
        WrappedKey[] wrappedKeys = new WrappedKey[reader.Count(16 + WrappedKey.SealedBytes)];
        for (int i = 0; i < wrappedKeys.Length; i++)
        {
            wrappedKeys[i] = new(reader.Node(), [.. reader.Raw(WrappedKey.SealedBytes)]);
            if (i > 0 && wrappedKeys[i].To <= wrappedKeys[i - 1].To)
            {
                throw new WireFormatException("the letters of a new key are not in the order of their recipients");
            }
        }

        return new(key, by, ephemeral, [.. wrappedKeys]);
    }
}

/// <summary>The mesh's new secret, sealed for one member.</summary>
public sealed record WrappedKey(NodeId To, ImmutableArray<byte> Sealed)
{
    /// <summary>The secret and the seal's tag.</summary>
    public const int SealedBytes = ClusterSecret.Length + 16;

    internal static readonly IComparer<WrappedKey> ByRecipient = Comparer<WrappedKey>.Create((left, right) => left.To.CompareTo(right.To));
}
