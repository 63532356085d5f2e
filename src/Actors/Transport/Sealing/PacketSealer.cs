using System.Security.Cryptography;

namespace MeshNet.Actors.Transport.Sealing;

/// <summary>
/// Encrypts and authenticates (AEAD) outgoing packets. Not thread-safe. Restoring a VM memory snapshot silently rewinds counters and random generators, so the nonce is
/// synthetic: a keyed hash of the whole packet, which repeats only if the packet does.
/// </summary>
/// <param name="startNonce">From a cryptographic source, new for each start.</param>
public sealed class PacketSealer(ClusterKeys keys, NodeId self, ulong startNonce) : IDisposable
{
    /// <summary>How far the counters jump after a revert: beyond what any other member can have seen.</summary>
    private const ulong Jump = 1UL << 32;

    private readonly IncrementalHash _nonces = keys.NonceHash();
    private readonly uint _tag = keys.Tag;
    private readonly NodeId _self = self;
    private readonly ulong _startNonce = startNonce;
    private readonly Lane _datagrams = new(PacketKind.Datagram, keys.Cipher(self, startNonce, PacketKind.Datagram));
    private readonly Lane _streams = new(PacketKind.Stream, keys.Cipher(self, startNonce, PacketKind.Stream));

    /// <summary>The encrypted length of a message of this size.</summary>
    public static int SealedLength(int plainLength) => plainLength + SealFormat.Overhead;

    public byte[] Seal(PacketKind kind, ReadOnlySpan<byte> plain)
    {
        Lane lane = kind == PacketKind.Datagram ? _datagrams : _streams;
        byte[] packet = new byte[SealedLength(plain.Length)];
        Span<byte> header = packet.AsSpan(0, PacketHeader.Length);
        ulong counter = lane.Counter++;
        new PacketHeader(lane.Kind, ClusterKeys.Generation, _tag, _self, _startNonce, counter).Write(header);

        Span<byte> hash = stackalloc byte[HMACSHA256.HashSizeInBytes];
        Span<byte> nonce = hash[..SealFormat.NonceLength];
        header[0] = PacketHeader.SyntheticVersion;
        _nonces.AppendData(header);
        _nonces.AppendData(plain);
        _nonces.GetHashAndReset(hash);
        nonce.CopyTo(packet.AsSpan(^SealFormat.NonceLength));

        Span<byte> body = packet.AsSpan(PacketHeader.Length, plain.Length);
        lane.Cipher.Encrypt(nonce, plain, body, packet.AsSpan(PacketHeader.Length + plain.Length, SealFormat.TagLength), header);
        return packet;
    }

    /// <summary>Moves the counters beyond all that was used before a revert.</summary>
    /// <returns>False if the notice shows no revert.</returns>
    public bool CatchUp(ReplayNotice notice)
    {
        if (notice.StartNonce != _startNonce || notice.Highest < (notice.OfStreams ? _streams : _datagrams).Counter || notice.Highest > ulong.MaxValue - (2 * Jump))
        {
            return false;
        }

        _datagrams.Counter = _streams.Counter = Math.Max(notice.Highest, Math.Max(_datagrams.Counter, _streams.Counter)) + Jump;
        return true;
    }

    /// <summary>Builds a reject: the shortest packet, a cleartext hint that decryption failed.</summary>
    public byte[] Reject()
    {
        byte[] packet = new byte[PacketHeader.ShortLength];
        PacketHeader.WriteShort(packet, PacketKind.Reject, ClusterKeys.Generation, _tag);
        return packet;
    }

    public void Dispose()
    {
        _nonces.Dispose();
        _datagrams.Cipher.Dispose();
        _streams.Cipher.Dispose();
    }

    private sealed class Lane(PacketKind kind, AesGcm cipher)
    {
        public PacketKind Kind => kind;

        public AesGcm Cipher => cipher;

        public ulong Counter { get; set; } = PacketHeader.FirstCounter;
    }
}
