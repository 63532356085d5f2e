using MeshNet.Actors.Transport.Sealing;
using MeshNet.Protocol.Keys;

namespace MeshNet.Actors.Transport;

/// <summary>
/// Encrypts outgoing messages and decrypts incoming ones. Small messages go by UDP, the rest by TCP. Packets that fail authentication are counted by reason and dropped
/// before decoding (I6). State that must survive an actor restart is in <see cref="TransportSession"/>.
/// </summary>
public sealed class TransportActor : ReceiveActor
{
    private readonly TransportSession _session;
    private readonly IPacketNetwork _network;
    private readonly TransportCounters _counters;
    private readonly RejectLimiter _rejects = new();
    private readonly RejectLimiter _keyNews = new();
    private readonly RejectLimiter _replayNotices = new();
    private readonly WireWriter _writer = new(2048);
    private IWireMessage? _encoded;

    public TransportActor(TransportSession session, IPacketNetwork network)
    {
        _session = session;
        _network = network;
        _counters = session.Counters;

        Receive<InboundPacket>(Open);
        Receive<SendTo>(Send);
        Receive<SendToAddress>(send => Send(send.To, send.Message, _session.Keys.Sealer));
        Receive<SendPadded>(Send);
        Receive<UseKeys>(Use);
        Receive<Register>(session.Register);
        Receive<MembershipView>(session.Addresses.Update);
        Receive<MeshView>(session.Nonces.Follow);
        Receive<GetTransportStatus>(_ => Sender.Tell(_counters.Snapshot(session.Intake.Dropped, _network.Status)));
    }

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe<MembershipView>(Self);
        Context.System.EventStream.Subscribe<MeshView>(Self);
        _session.Start(_network, Self, Context.System.Scheduler);
    }

    protected override void PostStop() => Context.System.EventStream.Unsubscribe(Self);

    private void Send(SendTo send)
    {
        PacketSealer? sealer = send.Under is { } key ? _session.Keys.SealerOf(key) : _session.Keys.Sealer;
        if (_session.Addresses.TryFind(send.To, out IPEndPoint address) && sealer is not null)
        {
            Send(address, send.Message, sealer);
        }
        else
        {
            _counters.WithoutAddress++;
        }
    }

    private void Send(SendPadded send)
    {
        const int Ipv4AndUdp = 28;
        const int Ipv6AndUdp = 48;
        bool isSynthetic = _session.Nonces.IsSynthetic(Context.System.Scheduler.MonotonicClock);
        int headers = send.To.AddressFamily == System.Net.Sockets.AddressFamily.InterNetworkV6 ? Ipv6AndUdp : Ipv4AndUdp;
        byte[] plain = new byte[send.PacketBytes - headers - PacketSealer.SealedLength(0, isSynthetic)];
        MessageCodec.Encode(send.Message).CopyTo(plain, 0);
        byte[] packet = _session.Keys.Sealer.Seal(PacketKind.Datagram, plain, isSynthetic);
        _counters.Sent(send.Message.Type, PacketKind.Datagram, packet.Length);
        _network.SendUnfragmented(send.To, packet);
    }

    private void Use(UseKeys keys)
    {
        _session.Keys.Use(keys.Keys);
        _session.KeyNews = keys.News;
    }

    private void Send(IPEndPoint to, IWireMessage message, PacketSealer sealer)
    {
        Encode(message);
        bool isSynthetic = _session.Nonces.IsSynthetic(Context.System.Scheduler.MonotonicClock);
        int length = PacketSealer.SealedLength(_writer.Length, isSynthetic);
        bool isSmall = !message.NeedsStream && length <= _session.DatagramBytesMax;
        PacketKind kind = isSmall ? PacketKind.Datagram : PacketKind.Stream;
        if (length > IPacketNetwork.StreamBytesMax)
        {
            _counters.Drop(DropReason.TooLong);
            Context.GetLogger().Error("a {0} of {1} bytes is too large for a stream and was not sent", message.Type, _writer.Length);
            return;
        }

        byte[] packet = sealer.Seal(kind, _writer.Written, isSynthetic);
        _counters.Sent(message.Type, kind, packet.Length);
        if (isSmall)
        {
            _network.SendDatagram(to, packet);
        }
        else
        {
            _network.SendStream(to, packet);
        }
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

    private void Open(InboundPacket packet)
    {
        try
        {
            _counters.Received(packet.Kind, packet.Length);
            OpenedPacket opened = _session.Keys.Open(packet.Kind, packet.Bytes, out HeldKey key);
            if (opened.Dropped is { } reason)
            {
                Refuse(packet, reason);
                SendReplayNotice(packet, opened, key);
                return;
            }

            _session.Nonces.Heard(opened, Context.System.Scheduler.MonotonicClock);
            if (opened.Plain is { IsEmpty: false, Span: var plain } && !_session.Keys.Accepts(key, (WireType)plain[0]))
            {
                SendNewKey(packet, opened, key);
            }
            else
            {
                NoteNewer(key.Id);
                Deliver(packet, opened, key);
            }
        }
        finally
        {
            _session.Intake.Done(packet);
        }
    }

    /// <summary>The sender missed a key rotation. A member is sent its wrapped key at its current address; any other sender gets a reject.</summary>
    private void SendNewKey(InboundPacket packet, OpenedPacket opened, HeldKey key)
    {
        _counters.Drop(DropReason.RetiredKey);
        TimeSpan now = Context.System.Scheduler.MonotonicClock;
        if (_session.KeyNews is { } news && news.For(opened.Sender) is not null && _keyNews.TryTake(now))
        {
            Send(_session.Addresses.Source(opened.Sender, packet.Kind, packet.Source), news, _session.Keys.SealerOf(key.Id)!);
        }
        else if (packet.Kind == PacketKind.Datagram && _rejects.TryTake(now))
        {
            Reject(packet.Source);
        }
    }

    /// <summary>Sends the notice to the member's known address, not the packet's source, because anyone can replay a packet.</summary>
    private void SendReplayNotice(InboundPacket packet, OpenedPacket opened, HeldKey key)
    {
        if (opened is { Dropped: DropReason.Replayed, Highest: >= PacketHeader.FirstCounter } && !key.IsRetired
            && _session.Addresses.TryFind(opened.Sender, out IPEndPoint address) && _replayNotices.TryTake(Context.System.Scheduler.MonotonicClock))
        {
            Send(address, new ReplayNotice(opened.StartNonce, packet.Kind == PacketKind.Stream, opened.Highest), _session.Keys.SealerOf(key.Id)!);
        }
    }

    private void CatchUp(ReplayNotice notice, HeldKey key)
    {
        if (_session.Keys.SealerOf(key.Id)!.CatchUp(notice))
        {
            Context.GetLogger().Warning(
                "other hosts have seen packets that this daemon has not sent yet: this machine was reverted to a memory snapshot. Its packets are accepted "
                + "again from now on, and it goes into quarantine if it has lost records that they hold");
        }
    }

    private void NoteNewer(KeyId key)
    {
        if (key > _session.Keys.Primary && key != _session.NewerKey && _session.Inbox(WireType.KeyNews) is { } inbox)
        {
            _session.NewerKey = key;
            Deliver(inbox, 0, new NewerKeyHeard(key));
        }
    }

    private void Deliver(InboundPacket packet, OpenedPacket opened, HeldKey key)
    {
        IWireMessage message;
        try
        {
            message = MessageCodec.Decode(opened.Plain.Span);
        }
        catch (WireFormatException)
        {
            // A later version may send messages that this one cannot decode; the status shows the count.
            _counters.Drop(DropReason.Undecodable);
            return;
        }

        _counters.Decoded(message.Type, packet.Length);
        if (message is ReplayNotice notice)
        {
            CatchUp(notice, key);
            return;
        }

        if (_session.Inbox(message.Type) is not { } inbox)
        {
            _counters.Drop(DropReason.NobodyListens);
            return;
        }

        IPEndPoint source = _session.Addresses.Source(opened.Sender, packet.Kind, packet.Source);
        if (!key.IsRetired)
        {
            _session.Addresses.Heard(opened.Sender, source);
        }

        Deliver(inbox, packet.Length, new Received(opened.Sender, source, message) { StartNonce = opened.StartNonce, IsRetired = key.IsRetired, ArrivedAt = packet.ArrivedAt });
    }

    private void Deliver(Inbox inbox, int bytes, Delivery delivery)
    {
        if (inbox.TryTake(bytes) is { } place)
        {
            inbox.Receiver.Tell(delivery with { Place = place });
        }
        else
        {
            _counters.Drop(DropReason.Overflow);
        }
    }

    private void Refuse(InboundPacket packet, DropReason reason)
    {
        if (packet.Kind == PacketKind.Datagram && _session.Keys.IsReject(packet.Bytes, out bool sameCluster))
        {
            RejectReceived reject = new(packet.Source, sameCluster);
            foreach (Inbox inbox in new[] { _session.Inbox(WireType.JoinRequest), _session.Inbox(WireType.KeyNews) }.OfType<Inbox>().Distinct())
            {
                Deliver(inbox, packet.Length, reject);
            }

            return;
        }

        _counters.Drop(reason);
        bool mayBeJoiner = reason is DropReason.ForeignCluster or DropReason.NotAuthentic;
        if (packet.Kind == PacketKind.Datagram && mayBeJoiner && _rejects.TryTake(Context.System.Scheduler.MonotonicClock))
        {
            Reject(packet.Source);
        }
    }

    private void Reject(IPEndPoint source)
    {
        _counters.RejectsSent++;
        _network.SendDatagram(source, _session.Keys.Sealer.Reject());
    }
}
