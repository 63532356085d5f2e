using MeshNet.Actors.Transport.Sealing;
using MeshNet.Protocol.Keys;

namespace MeshNet.Actors.Transport;

/// <summary>
/// The inbound half of the transport: decrypts packets and hands their messages to the actors. Those that fail authentication are counted by reason and dropped before
/// decoding (I6). Not thread-safe.
/// </summary>
internal sealed class PacketReceiver(TransportSession session, IPacketNetwork network, PacketSender sender, ITimeProvider clock, ILoggingAdapter log)
{
    private readonly TransportCounters _counters = session.Counters;
    private readonly RejectLimiter _rejects = new();
    private readonly RejectLimiter _keyNews = new();
    private readonly RejectLimiter _lockoutNotices = new();
    private readonly RejectLimiter _replayNotices = new();

    /// <summary>A packet may have changed what <see cref="PacketSender.Paths"/> knows. The owner resets it.</summary>
    public bool HasPathNews { get; set; }

    /// <summary>The address at which this host last looked for a member; null once that has sent a reject.</summary>
    public IPEndPoint? Called { get; set; }

    private TimeSpan Now => clock.MonotonicClock;

    public void Open(InboundPacket packet)
    {
        try
        {
            _counters.Received(packet.Kind);
            Open(new(packet.Kind, packet.Source, packet.ArrivedAt, IsEnclosed: false), packet.Bytes);
        }
        finally
        {
            session.Intake.Done(packet);
        }
    }

    public void Deliver(Inbox inbox, int bytes, Delivery delivery)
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

    private void Open(Arrival arrival, ReadOnlySpan<byte> packet)
    {
        OpenedPacket opened = session.Keys.Open(arrival.Kind, packet, out HeldKey key);
        if (opened.Dropped is { } reason)
        {
            Refuse(arrival, packet, reason);
            SendReplayNotice(arrival, opened, key);
            return;
        }

        if (opened.Plain is { IsEmpty: false, Span: var plain } && !session.Keys.Accepts(key, (WireType)plain[0]))
        {
            SendNewKey(arrival, opened, key);
        }
        else
        {
            NoteNewer(key.Id);
            Decode(arrival, packet.Length, opened, key);
        }
    }

    /// <summary>The sender missed a key rotation. A member is sent its wrapped key at its current address; any other sender gets a reject.</summary>
    private void SendNewKey(Arrival arrival, OpenedPacket opened, HeldKey key)
    {
        _counters.Drop(DropReason.RetiredKey);
        if (session.LockedOut.Contains(opened.Sender))
        {
            if (arrival is { Kind: PacketKind.Datagram, IsEnclosed: false } && _lockoutNotices.TryTake(Now))
            {
                sender.Send(arrival.Source, new LockoutNotice(opened.Sender), session.Keys.SealerOf(key.Id)!);
            }

            Reject(arrival);
        }
        else if (session.KeyNews is { } news && news.For(opened.Sender) is { } wrapped && _keyNews.TryTake(Now))
        {
            // No TCP connection reaches a host behind NAT, and no envelope is accepted under a retired key, so it gets only what fits a datagram.
            int bytes = PacketSealer.SealedLength(MessageCodec.Encode(news).Length);
            bool isTooLong = bytes > session.Settings.DatagramBytesMax;
            KeyNews answer = isTooLong && session.Addresses.IsOutboundOnly(opened.Sender) ? news with { WrappedKeys = [wrapped] } : news;
            sender.Send(session.Addresses.Source(opened.Sender, arrival.Kind, arrival.Source), answer, session.Keys.SealerOf(key.Id)!);
        }
        else
        {
            Reject(arrival);
        }
    }

    /// <summary>Sends the notice to the member's known address, not the packet's source, because anyone can replay a packet.</summary>
    private void SendReplayNotice(Arrival arrival, OpenedPacket opened, HeldKey key)
    {
        if (opened is { Dropped: DropReason.Replayed } && !key.IsRetired
            && session.Addresses.TryFind(opened.Sender, out IPEndPoint address) && _replayNotices.TryTake(Now))
        {
            ReplayNotice notice = new(opened.StartNonce, arrival.Kind == PacketKind.Stream, opened.Highest);
            if (session.Addresses.IsOutboundOnly(opened.Sender) && !arrival.IsEnclosed && arrival.Kind == PacketKind.Datagram)
            {
                // Its heartbeats count as replays too, so its path has lapsed. The notice is encrypted, and changes nothing unless it is true.
                sender.Send(arrival.Source, notice, session.Keys.SealerOf(key.Id)!);
            }
            else
            {
                sender.Send(new GossipPeer(opened.Sender, address), notice, session.Keys.SealerOf(key.Id)!);
            }
        }
    }

    private void CatchUp(ReplayNotice notice, HeldKey key)
    {
        if (session.Keys.SealerOf(key.Id)!.CatchUp(notice))
        {
            log.Warning(
                "other hosts have seen packets that this daemon has not sent yet: this machine was reverted to a memory snapshot. Its packets are accepted "
                + "again from now on, and it goes into quarantine if it has lost records that they hold");
        }
    }

    private void NoteNewer(KeyId key)
    {
        if (key > session.Keys.Primary && key != session.NewerKey && session.Inbox(WireType.KeyNews) is { } inbox)
        {
            session.NewerKey = key;
            Deliver(inbox, 0, new NewerKeyHeard(key));
        }
    }

    private void Decode(Arrival arrival, int bytes, OpenedPacket opened, HeldKey key)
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

        // If both sides of a partition have rotated, this may be the only readable packet from a host that has moved.
        if (key.IsRetired && message is KeyNews offered && offered.Key < session.KeyNews?.Key)
        {
            SendNewKey(arrival, opened, key);
            return;
        }

        _counters.Decoded(message.Type, bytes);
        if (message is IHeartbeat heartbeat && !key.IsRetired)
        {
            DeliverHashes(arrival, bytes, opened, heartbeat);
        }

        if (TakeOwn(arrival, opened.Sender, message, key))
        {
            return;
        }

        if (session.Inbox(message.Type) is not { } inbox)
        {
            _counters.Drop(DropReason.NobodyListens);
            return;
        }

        IPEndPoint source = arrival.IsEnclosed ? arrival.Source : session.Addresses.Source(opened.Sender, arrival.Kind, arrival.Source);
        if (!key.IsRetired)
        {
            session.Addresses.Heard(opened.Sender, source);
        }

        Deliver(inbox, bytes, new Received(opened.Sender, source, message) { StartNonce = opened.StartNonce, IsRetired = key.IsRetired, ArrivedAt = arrival.At });
    }

    /// <summary>Membership and anti-entropy know a host by its advertised address, as with an envelope.</summary>
    private void DeliverHashes(Arrival arrival, int bytes, OpenedPacket opened, IHeartbeat heartbeat)
    {
        if (heartbeat is LinkProbe probe && probe.Target != sender.Paths.Self.Id)
        {
            return;
        }

        Received received = new(opened.Sender, heartbeat.Own, heartbeat)
        {
            StartNonce = opened.StartNonce,
            ArrivedAt = arrival.At,
        };
        bool isNews = heartbeat.TableHash != 0 || session.Addresses.HasOtherStart(opened.Sender, opened.StartNonce);
        if (isNews && session.Inbox(WireType.Probe) is { } membership)
        {
            Deliver(membership, bytes, received);
        }

        if (heartbeat is LinkProbe { RootHash: not 0 and var root } && session.Inbox(WireType.RootHash) is { } replicas)
        {
            Deliver(replicas, bytes, received with { Message = new RootHash(root) });
        }
    }

    /// <returns>True if the message is for the transport alone.</returns>
    private bool TakeOwn(Arrival arrival, NodeId from, IWireMessage message, HeldKey key)
    {
        switch (message)
        {
            case ReplayNotice notice:
                CatchUp(notice, key);
                return true;
            case LinkProbe probe:
                Answer(arrival, from, probe, session.Keys.SealerOf(key.Id)!);
                return true;
            case LinkAck ack:
                sender.Paths.Receive(Now, from, arrival.Source, ack);
                return HasPathNews = true;
            case JoinRequest { IsUnchecked: true } when from != sender.Paths.Self.Id:
                return true;
            case GossipEnvelope envelope when !arrival.IsEnclosed:
                Take(arrival, envelope, key);
                return true;
            case Probe probe when arrival is { IsEnclosed: false, Kind: PacketKind.Datagram }:
                HasPathNews |= sender.Paths.HeardProbe(Now, from, arrival.Source, probe);
                return false;
            default:
                return false;
        }
    }

    /// <summary>Under the probe's key: a host that has yet to get a new one must not lose its relay, or take itself for firewalled.</summary>
    private void Answer(Arrival arrival, NodeId from, LinkProbe probe, PacketSealer sealer)
    {
        if (sender.Paths.Answer(Now, from, arrival.IsEnclosed ? null : arrival.Source, probe) is not { } ack)
        {
            return;
        }

        if (!arrival.IsEnclosed)
        {
            sender.Send(arrival.Source, ack, sealer);
            if (probe.WantsDialBack)
            {
                sender.Send(probe.Own, ack with { IsDialBack = true }, sealer);
            }
        }
        else if (arrival.Hop is { } hop)
        {
            sender.Send(new(from, arrival.Source), hop, ack, sealer);
        }
    }

    private void Take(Arrival arrival, GossipEnvelope envelope, HeldKey key)
    {
        sender.Paths.HeardEnvelope(Now, envelope.From, arrival.Source);
        if (envelope.To != sender.Paths.Self)
        {
            // One for a former address of this host has nowhere to go either, unless a clone is there.
            if (envelope.HopsLeft is > 0 and <= GossipEnvelope.HopsMax)
            {
                sender.Forward(envelope, session.Keys.SealerOf(key.Id)!);
            }
            else
            {
                _counters.WithoutAddress++;
            }

            return;
        }

        Arrival enclosed = new(PacketKind.Datagram, envelope.From.Address, arrival.At, IsEnclosed: true) { Hop = arrival.Source };
        switch (envelope.Content)
        {
            case EnvelopeContent.Datagram datagram:
                Open(enclosed, datagram.Packet.Span);
                break;
            case EnvelopeContent.Segment segment:
                sender.Streams.Receive(Now, envelope.From, segment).ForEach(packet => Open(enclosed with { Kind = PacketKind.Stream }, packet));
                break;
            case EnvelopeContent.SegmentAck ack:
                sender.Streams.Receive(Now, envelope.From, ack);
                break;
        }
    }

    private void Refuse(Arrival arrival, ReadOnlySpan<byte> packet, DropReason reason)
    {
        if (arrival.Kind == PacketKind.Datagram && PacketHeader.IsReject(packet))
        {
            AskUnderRetiredKeys(arrival.Source);
            RejectReceived reject = new(arrival.Source);
            foreach (Inbox inbox in new[] { session.Inbox(WireType.JoinRequest), session.Inbox(WireType.KeyNews) }.OfType<Inbox>().Distinct())
            {
                Deliver(inbox, packet.Length, reject);
            }

            return;
        }

        _counters.Drop(reason);
        if (reason is DropReason.ForeignCluster or DropReason.NotAuthentic)
        {
            // It may be a joiner with a wrong token.
            Reject(arrival);
        }
    }

    /// <summary>
    /// Two sites that have each rotated the key share only a retired one, and no announcement passes their NATs. A
    /// member answers this request with its newest wrapped key. A removed host may read the request, so it is empty.
    /// </summary>
    private void AskUnderRetiredKeys(IPEndPoint rejecter)
    {
        if (!rejecter.Equals(Called) || session.Addresses.View is not { IsCutOff: true })
        {
            return;
        }

        Called = null;
        foreach (PacketSealer sealer in session.Keys.RetiredSealers)
        {
            sender.Send(rejecter, new KeyRequest(), sealer);
        }
    }

    private void Reject(Arrival arrival)
    {
        if (arrival.Kind == PacketKind.Datagram && _rejects.TryTake(Now))
        {
            _counters.RejectsSent++;
            network.SendDatagram(arrival.Hop ?? arrival.Source, session.Keys.Sealer.Reject());
        }
    }

    /// <param name="Source">Of a packet that came in an envelope: its sender's advertised address.</param>
    private readonly record struct Arrival(PacketKind Kind, IPEndPoint Source, TimeSpan At, bool IsEnclosed)
    {
        /// <summary>Where its envelope came from.</summary>
        public IPEndPoint? Hop { get; init; }
    }
}
