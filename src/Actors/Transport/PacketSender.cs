using MeshNet.Actors.Transport.Sealing;
using MeshNet.Protocol.Paths;

namespace MeshNet.Actors.Transport;

/// <summary>
/// The outbound half of the transport: encrypts a message and sends it by UDP or TCP, or in envelopes where <see cref="Paths"/> names a hop. Not thread-safe.
/// </summary>
internal sealed class PacketSender
{
    private readonly TransportSession _session;
    private readonly IPacketNetwork _network;
    private readonly ITimeProvider _clock;
    private readonly ILoggingAdapter _log;
    private readonly WireWriter _writer = new(2048);
    private IWireMessage? _encoded;

    public PacketSender(TransportSession session, IPacketNetwork network, ITimeProvider clock, ILoggingAdapter log)
    {
        (_session, _network, _clock, _log) = (session, network, clock, log);
        TransportSettings settings = session.Settings;

        // Neither number may repeat one of an earlier start of the daemon, or of this actor.
        ulong first = settings.StartNonce + (ulong)Now.Ticks;
        Prober = new(
            new(settings.Self, settings.Address),
            session.Underlay,
            first,
            settings.MembersMax,
            (to, message) => Send(to, message, Sealer),
            (peer, hop, message) => Send(peer, hop, message, Sealer));
        Streams = new(first, settings.MembersMax, IPacketNetwork.StreamBytesMax, (peer, content) => Post(peer, Paths.HopTo(Now, peer) ?? peer.Address, content, Sealer));
    }

    public PathProber Prober { get; }

    public GossipPaths Paths => Prober.Gossip;

    public SegmentStreams Streams { get; }

    private PacketSealer Sealer => _session.Keys.Sealer;

    private TimeSpan Now => _clock.MonotonicClock;

    /// <summary>Sends to a peer on its current path.</summary>
    public void Send(GossipPeer to, IWireMessage message, PacketSealer sealer)
    {
        if (Paths.HopTo(Now, to) is { } hop)
        {
            Send(to, hop, message, sealer);
            return;
        }

        Send(to.Address, Paths.DatagramAddressOf(Now, to), message, sealer);
        if (to.Id == Paths.Self.Id && Paths.AnyRelay() is { } relay)
        {
            // A clone check: the original may be on this LAN, or in any other site.
            Send(to, relay, message, sealer);
        }
    }

    /// <summary>Sends to an address, without an envelope.</summary>
    public void Send(IPEndPoint to, IWireMessage message, PacketSealer sealer) => Send(to, to, message, sealer);

    /// <summary>Sends in an envelope to a hop, or in segments if the message is large.</summary>
    public void Send(GossipPeer to, IPEndPoint hop, IWireMessage message, PacketSealer sealer)
    {
        byte[]? packet = Seal(message, sealer, GossipEnvelope.PayloadBytesMax, out PacketKind kind);
        if (packet is null)
        {
            return;
        }

        _session.Counters.Enclosed(message.Type, packet.Length);
        if (kind == PacketKind.Datagram)
        {
            Post(to, hop, new EnvelopeContent.Datagram(packet), sealer);
        }
        else
        {
            Streams.Send(Now, to, packet);
        }
    }

    /// <summary>Passes on another host's envelope, under the key that it came with, which the receiver may be limited to.</summary>
    public void Forward(GossipEnvelope envelope, PacketSealer sealer) =>
        Send(Paths.HopTo(Now, envelope.To) ?? envelope.To.Address, envelope with { HopsLeft = (byte)(envelope.HopsLeft - 1) }, sealer);

    public void Send(SendPadded send)
    {
        const int Ipv4AndUdp = 28;
        const int Ipv6AndUdp = 48;
        int headers = send.To.AddressFamily == System.Net.Sockets.AddressFamily.InterNetworkV6 ? Ipv6AndUdp : Ipv4AndUdp;
        byte[] plain = new byte[send.PacketBytes - headers - PacketSealer.SealedLength(0)];
        MessageCodec.Encode(send.Message).CopyTo(plain, 0);
        byte[] packet = Sealer.Seal(PacketKind.Datagram, plain);
        _session.Counters.Sent(send.Message.Type, PacketKind.Datagram, packet.Length);
        _network.SendUnfragmented(send.To, packet);
    }

    private void Send(IPEndPoint streams, IPEndPoint datagrams, IWireMessage message, PacketSealer sealer)
    {
        byte[]? packet = Seal(message, sealer, message is GossipEnvelope ? int.MaxValue : _session.Settings.DatagramBytesMax, out PacketKind kind);
        if (packet is null)
        {
            return;
        }

        _session.Counters.Sent(message.Type, kind, packet.Length);
        if (kind == PacketKind.Datagram)
        {
            _network.SendDatagram(datagrams, packet);
        }
        else
        {
            _network.SendStream(streams, packet);
        }
    }

    private void Post(GossipPeer to, IPEndPoint hop, EnvelopeContent content, PacketSealer sealer) =>
        Send(hop, new GossipEnvelope(Paths.Self, to, GossipEnvelope.HopsMax, content), sealer);

    /// <returns>Null if the message is too large.</returns>
    private byte[]? Seal(IWireMessage message, PacketSealer sealer, int datagramBytesMax, out PacketKind kind)
    {
        Encode(message);
        int length = PacketSealer.SealedLength(_writer.Length);
        kind = !message.NeedsStream && length <= datagramBytesMax ? PacketKind.Datagram : PacketKind.Stream;
        if (length > IPacketNetwork.StreamBytesMax)
        {
            _session.Counters.Drop(DropReason.TooLong);
            _log.Error("a {0} of {1} bytes is too large for a stream and was not sent", message.Type, _writer.Length);
            return null;
        }

        return sealer.Seal(kind, _writer.Written);
    }

    /// <summary>Caches the last encoding, because a change is pushed to every peer in turn.</summary>
    private void Encode(IWireMessage message)
    {
        if (!ReferenceEquals(message, _encoded))
        {
            _writer.Clear();
            MessageCodec.Encode(message, _writer);
            _encoded = message;
        }
    }
}
