using MeshNet.Actors.Transport;
using MeshNet.Actors.Transport.Sealing;
using MeshNet.Hosting.Service;
using MeshNet.Protocol.Random;

namespace MeshNet.Daemon.Bootstrap;

/// <summary>Encrypts and authenticates datagrams between hosts that share a secret but no mesh, in the packet format of gossip. Thread-safe.</summary>
internal sealed class SideChannel : IDisposable
{
    private const int SendersMax = 1024;

    private readonly Lock _gate = new();
    private readonly PacketSealer _sealer;
    private readonly PacketOpener _opener;
    private bool _isDisposed;

    /// <param name="salt">Separates this channel's keys from others that derive from the same secret.</param>
    public SideChannel(ClusterId salt, ClusterSecret secret)
    {
        ClusterKeys keys = new(salt, secret);
        CryptoRandom random = new();
        _sealer = new(keys, new NodeId(random.NextUInt128()), random.NextUInt64());

        // No id of its own: a seed that is listed by a second address must hear its own probe.
        _opener = new(keys, default, 0, SendersMax);
    }

    public byte[] Seal(ReadOnlySpan<byte> plain)
    {
        lock (_gate)
        {
            return _sealer.Seal(PacketKind.Datagram, plain);
        }
    }

    /// <summary>Null unless the packet is authentic and no replay. Another channel's packet costs one comparison.</summary>
    public byte[]? Open(ReadOnlySpan<byte> packet)
    {
        if (packet.Length < PacketHeader.Length || PacketHeader.ReadTag(packet) != _opener.Tag)
        {
            return null;
        }

        lock (_gate)
        {
            return !_isDisposed && _opener.Open(PacketKind.Datagram, packet) is { Dropped: null } opened ? opened.Plain.ToArray() : null;
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _isDisposed = true;
            _sealer.Dispose();
            _opener.Dispose();
        }
    }
}
