using System.Security.Cryptography;

namespace MeshNet.Actors.Transport.Sealing;

/// <summary>An LRU cache of senders' replay windows, and the ciphers of some of them. Only authenticated senders are added.</summary>
internal sealed class SenderKeys(ClusterKeys keys, int capacity) : IDisposable
{
    /// <summary>A cipher takes over 1 kB of native memory, and some microseconds to derive again.</summary>
    private const int CiphersMax = 128;

    private readonly Queue<Sender> _withCipher = [];
    private readonly Dictionary<Key, LinkedListNode<Sender>> _senders = [];
    private readonly LinkedList<Sender> _byUse = [];

    public int Count => _senders.Count;

    /// <summary>The sender's state, or one that is not kept until <see cref="Keep"/> is called.</summary>
    public Sender Find(PacketHeader header)
    {
        Key key = new(header.Sender, header.StartNonce, header.Kind);
        if (!_senders.TryGetValue(key, out LinkedListNode<Sender>? node))
        {
            return new Sender(key);
        }

        _byUse.Remove(node);
        _byUse.AddFirst(node);
        return node.Value;
    }

    /// <summary>For a sender that has none. The caller disposes of it, or passes it to <see cref="Keep"/>.</summary>
    public AesGcm NewCipher(Sender sender) => keys.Cipher(sender.Key.Node, sender.Key.StartNonce, sender.Key.Kind);

    public void Keep(Sender sender, AesGcm cipher)
    {
        if (sender.Cipher is not null)
        {
            return;
        }

        if (_withCipher.Count == CiphersMax)
        {
            _withCipher.Dequeue().DropCipher();
        }

        sender.Cipher = cipher;
        _withCipher.Enqueue(sender);
        if (_senders.ContainsKey(sender.Key))
        {
            return;
        }

        if (_senders.Count >= capacity)
        {
            Sender oldest = _byUse.Last!.Value;
            _byUse.RemoveLast();
            _senders.Remove(oldest.Key);
        }

        _senders[sender.Key] = _byUse.AddFirst(sender);
    }

    public void Dispose()
    {
        foreach (Sender sender in _withCipher)
        {
            sender.DropCipher();
        }
    }

    internal readonly record struct Key(NodeId Node, ulong StartNonce, PacketKind Kind);

    internal sealed class Sender(Key key)
    {
        public Key Key => key;

        public ReplayWindow Window { get; } = new();

        public AesGcm? Cipher { get; set; }

        public void DropCipher()
        {
            Cipher?.Dispose();
            Cipher = null;
        }
    }
}
