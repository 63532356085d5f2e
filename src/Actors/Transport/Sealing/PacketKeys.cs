using MeshNet.Protocol.Keys;

namespace MeshNet.Actors.Transport.Sealing;

/// <summary>
/// A sealer and an opener for each mesh secret that this host has, selected by the tag in the packet header. A sealer is kept for the whole run, even after its secret is
/// dropped, because its counter must never restart (R18).
/// </summary>
internal sealed class PacketKeys : IDisposable
{
    private readonly ClusterId _cluster;
    private readonly NodeId _self;
    private readonly ulong _startNonce;
    private readonly int _sendersMax;
    private readonly SortedDictionary<ulong, PacketSealer> _sealers = [];
    private readonly SortedDictionary<ulong, PacketOpener> _openers = [];
    private Keyring _ring;

    public PacketKeys(ClusterId cluster, Keyring ring, NodeId self, ulong startNonce, int sendersMax)
    {
        (_cluster, _self, _startNonce, _ring, _sendersMax) = (cluster, self, startNonce, ring, sendersMax);
        Use(ring);
    }

    /// <summary>The key that is in use.</summary>
    public KeyId Primary => _ring.Primary;

    /// <summary>The sealer of the key in use.</summary>
    public PacketSealer Sealer => _sealers[_ring.Primary.Fingerprint];

    /// <summary>The sealers of the latest retired keys.</summary>
    public IEnumerable<PacketSealer> RetiredSealers =>
        _ring.Keys.Where(key => key.IsRetired).Take(Keyring.KeysMax).Select(key => _sealers[key.Id.Fingerprint]);

    public void Use(Keyring ring)
    {
        _ring = ring;
        foreach (HeldKey key in ring.Keys)
        {
            ulong fingerprint = key.Id.Fingerprint;
            if (!_openers.ContainsKey(fingerprint))
            {
                ClusterKeys keys = new(_cluster, key.Secret);
                _openers.Add(fingerprint, new PacketOpener(keys, _self, _startNonce, _sendersMax));
                _sealers.TryAdd(fingerprint, new PacketSealer(keys, _self, _startNonce));
            }
        }

        foreach (ulong forgotten in _openers.Keys.Except(ring.Keys.Select(key => key.Id.Fingerprint)).ToArray())
        {
            _openers[forgotten].Dispose();
            _openers.Remove(forgotten);
        }
    }

    /// <summary>The sealer of a given key; null if this host has dropped that key.</summary>
    public PacketSealer? SealerOf(KeyId key) => _ring.Find(key) is null ? null : _sealers[key.Fingerprint];

    public bool IsRetired(KeyId key) => _ring.Find(key) is { IsRetired: true };

    /// <summary>Decrypts a packet with the key that its tag selects. For an unknown tag, the key in use supplies the drop reason.</summary>
    /// <param name="key">Authenticated only if decryption succeeds.</param>
    public OpenedPacket Open(PacketKind kind, ReadOnlySpan<byte> packet, out HeldKey key)
    {
        key = _ring.Find(_ring.Primary)!;
        if (packet.Length >= PacketHeader.ShortLength)
        {
            uint tag = PacketHeader.ReadTag(packet);
            key = _ring.Keys.FirstOrDefault(held => _openers[held.Id.Fingerprint].Tag == tag) ?? key;
        }

        return _openers[key.Id.Fingerprint].Open(kind, packet);
    }

    /// <summary>Whether messages of this type are accepted under this key.</summary>
    public bool Accepts(HeldKey key, WireType type) => _ring.Accepts(key, type);

    public void Dispose()
    {
        foreach (PacketSealer sealer in _sealers.Values)
        {
            sealer.Dispose();
        }

        foreach (PacketOpener opener in _openers.Values)
        {
            opener.Dispose();
        }
    }
}
