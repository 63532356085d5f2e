using System.Security.Cryptography;

namespace MeshNet.Actors.Transport.Sealing;

/// <summary>Authenticates and decrypts packets, or gives the drop reason. Nothing is trusted or decoded before that (I6). Not thread-safe.</summary>
public sealed class PacketOpener : IDisposable
{
    private const int SendersMin = 4096;

    private readonly uint _tag;
    private readonly NodeId _self;
    private readonly ulong _startNonce;
    private readonly SenderKeys _senders;

    /// <param name="self">With the start nonce, distinguishes this host's own packets from those of a clone with its id.</param>
    public PacketOpener(ClusterKeys keys, NodeId self, ulong startNonce, int sendersMax = SendersMin)
    {
        _tag = keys.Tag;
        _self = self;
        _startNonce = startNonce;
        _senders = new SenderKeys(keys, sendersMax);
    }

    /// <summary>The cluster tag of the packets that this opener can decrypt.</summary>
    public uint Tag => _tag;

    /// <summary>How many senders' keys are kept now.</summary>
    public int SendersKept => _senders.Count;

    /// <summary>How many keys to cache, one per sender run and kind: two kinds for each member, and room for restarts. A replay window ends with its key.</summary>
    public static int SendersFor(int membersMax) => Math.Max(SendersMin, 3 * membersMax);

    /// <param name="kind">How the packet travelled.</param>
    public OpenedPacket Open(PacketKind kind, ReadOnlySpan<byte> packet)
    {
        if (Inspect(kind, packet) is { } reason)
        {
            return new OpenedPacket(reason, default, 0, default);
        }

        PacketHeader header = PacketHeader.Read(packet);
        if (header.Sender == _self && header.StartNonce == _startNonce)
        {
            return new OpenedPacket(DropReason.OwnEcho, default, 0, default);
        }

        SenderKeys.Sender sender = _senders.Find(header);
        if (!sender.Window.MayAccept(header.Counter))
        {
            return new OpenedPacket(DropReason.Replayed, header.Sender, header.StartNonce, default) { Highest = sender.Window.Highest };
        }

        AesGcm cipher = sender.Cipher ?? _senders.NewCipher(sender);
        if (!TryDecrypt(cipher, packet, out byte[] plain))
        {
            if (sender.Cipher is null)
            {
                cipher.Dispose();
            }

            return new OpenedPacket(DropReason.NotAuthentic, default, 0, default);
        }

        sender.Window.Accept(header.Counter);
        _senders.Keep(sender, cipher);
        return new OpenedPacket(null, header.Sender, header.StartNonce, plain) { Highest = sender.Window.Highest };
    }

    public void Dispose() => _senders.Dispose();

    private DropReason? Inspect(PacketKind kind, ReadOnlySpan<byte> packet)
    {
        if (packet.Length < SealFormat.Overhead)
        {
            return DropReason.Truncated;
        }

        if (packet[0] != PacketHeader.SyntheticVersion)
        {
            return DropReason.UnknownVersion;
        }

        if (PacketHeader.ReadTag(packet) != _tag)
        {
            return DropReason.ForeignCluster;
        }

        if (packet[1] != (byte)kind)
        {
            return DropReason.WrongKind;
        }

        return packet[2] == ClusterKeys.Generation ? null : DropReason.UnknownKey;
    }

    private static bool TryDecrypt(AesGcm cipher, ReadOnlySpan<byte> packet, out byte[] plain)
    {
        int length = packet.Length - SealFormat.Overhead;
        ReadOnlySpan<byte> nonce = packet[^SealFormat.NonceLength..];
        plain = new byte[length];
        try
        {
            cipher.Decrypt(
                nonce, packet.Slice(PacketHeader.Length, length), packet.Slice(PacketHeader.Length + length, SealFormat.TagLength), plain, packet[..PacketHeader.Length]);
            return true;
        }
        catch (AuthenticationTagMismatchException)
        {
            return false;
        }
    }
}

/// <summary>The result of <see cref="PacketOpener"/>: a drop reason, or the plaintext from an authenticated sender.</summary>
public readonly record struct OpenedPacket(DropReason? Dropped, NodeId Sender, ulong StartNonce, ReadOnlyMemory<byte> Plain)
{
    /// <summary>The sender's highest authenticated counter; set for a decrypted packet and for a replay.</summary>
    public ulong Highest { get; init; }
}
