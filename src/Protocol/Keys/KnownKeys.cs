namespace MeshNet.Protocol.Keys;

/// <summary>
/// Each node's public key, pinned on first use. Later changes are ignored: anyone with the token could write to an offline host's log and receive its wrapped keys.
/// </summary>
internal sealed class KnownKeys(MeshContext context)
{
    private readonly Dictionary<NodeId, PublicKey> _keys = [];

    public PublicKey? Of(NodeId node) => _keys.GetValueOrDefault(node);

    public void Load(ReadBucket read)
    {
        foreach ((byte[] key, byte[] value) in read(Buckets.PublicKey))
        {
            (NodeId node, PublicKey known) = FromRow(key, value);
            _keys[node] = Interning.Of(known);
        }
    }

    public void Hear(NodeId node, PublicKey key)
    {
        if (_keys.TryGetValue(node, out PublicKey? known))
        {
            if (!known.Equals(key))
            {
                Announce(KeyProblems.PublicKeyChanged, node);
            }
        }
        else if (KeyPair.IsOnCurve(key))
        {
            _keys[node] = Interning.Of(key);
            StoreWrite row = ToRow(node, key);
            context.Outbox.WriteLater(row.Bucket, row.Key, row.Value);
        }
        else
        {
            Announce(KeyProblems.PublicKeyInvalid, node);
        }
    }

    private void Announce(ProblemType<string> type, NodeId node) => context.Outbox.Announce(type.Raise(context.Table.NameOf(node), context.Table.NameOf(node)));

    internal static StoreWrite ToRow(NodeId node, PublicKey key)
    {
        WireWriter writer = new(16);
        writer.Node(node);
        return new(Buckets.PublicKey, writer.ToArray(), key.Bytes.ToArray());
    }

    internal static (NodeId Node, PublicKey Key) FromRow(byte[] key, byte[] value) =>
        (new WireReader(key).Node(), new PublicKey(new WireReader(value).Raw(PublicKey.Length)));
}
