namespace MeshNet.Protocol.Paths;

/// <summary>
/// Ordered, retransmitted delivery of stream messages in envelopes, in place of TCP, which cannot reach a host behind NAT. Each segment takes the path of its moment, so a
/// stream survives a change of address or relay. Like TCP's, its losses are counted, and the protocols above retry what matters.
/// </summary>
/// <param name="firstStream">Different for each start, so that no receiver mistakes a new stream for an old one.</param>
/// <param name="send">Sends an envelope.</param>
public sealed class SegmentStreams(ulong firstStream, int peersMax, int messageBytesMax, Action<GossipPeer, EnvelopeContent> send)
{
    /// <summary>How often to call <see cref="Advance"/> while <see cref="IsBusy"/>.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    /// <summary>For the queue to one peer, and for all incomplete inbound messages together.</summary>
    private const long BytesMax = 128L * 1024 * 1024;

    /// <summary>Outlasts the sender's retransmissions, so that none is taken for a new stream.</summary>
    private static readonly TimeSpan ReceiverLife = 3 * SegmentSender.StallTimeout;

    private readonly Dictionary<GossipPeer, SegmentSender> _byPeer = [];
    private readonly List<SegmentSender> _senders = [];
    private readonly SortedDictionary<(NodeId From, ulong Stream), SegmentReceiver> _receivers = [];
    private ulong _lastStream = firstStream;
    private long _inboundBytes;

    /// <summary>Messages dropped because a queue was full.</summary>
    public long Overflowed { get; private set; }

    /// <summary>Messages dropped because their receiver did not answer, or that arrived incomplete.</summary>
    public long Failed { get; private set; }

    public bool IsBusy => _senders.Exists(sender => !sender.IsIdle);

    /// <summary>There is no state left that <see cref="Advance"/> would expire.</summary>
    public bool IsEmpty => _senders.Count + _receivers.Count == 0;

    public void Send(TimeSpan now, GossipPeer to, ReadOnlyMemory<byte> packet)
    {
        if (!_byPeer.TryGetValue(to, out SegmentSender? sender) && _senders.Count < peersMax)
        {
            _senders.Add(_byPeer[to] = sender = new(to, ++_lastStream, now));
        }

        if (sender is null || sender.QueuedBytes + packet.Length > BytesMax)
        {
            Overflowed++;
            return;
        }

        sender.Add(now, packet);
        Transmit(now, sender);
    }

    public void Receive(TimeSpan now, GossipPeer from, EnvelopeContent.SegmentAck ack)
    {
        if (_byPeer.TryGetValue(from, out SegmentSender? sender))
        {
            sender.Acknowledge(now, ack);
            Transmit(now, sender);
        }
    }

    /// <returns>The messages that it completes, in order.</returns>
    public List<byte[]> Receive(TimeSpan now, GossipPeer from, EnvelopeContent.Segment segment)
    {
        if (!_receivers.TryGetValue((from.Id, segment.Stream), out SegmentReceiver? receiver))
        {
            // A sender has two streams while the older one expires.
            if (_receivers.Count >= 2 * peersMax)
            {
                return [];
            }

            _receivers[(from.Id, segment.Stream)] = receiver = new(segment.Stream, segment.Base);
        }

        receiver.HeardAt = now;
        _inboundBytes -= receiver.Bytes;
        List<byte[]?> complete = receiver.Add(segment, Math.Min(messageBytesMax, BytesMax - _inboundBytes));
        _inboundBytes += receiver.Bytes;
        Failed += complete.Count(message => message is null);
        send(from, receiver.Ack);
        return [.. complete.OfType<byte[]>()];
    }

    public void Advance(TimeSpan now)
    {
        foreach (SegmentSender ended in _senders.FindAll(sender => now - sender.ProgressAt >= SegmentSender.StallTimeout))
        {
            Failed += ended.Messages;
            _senders.Remove(ended);
            _byPeer.Remove(ended.Peer);
        }

        _senders.ForEach(sender => Transmit(now, sender));
        foreach (((NodeId, ulong) key, SegmentReceiver ended) in _receivers.Where(pair => now - pair.Value.HeardAt >= ReceiverLife).ToList())
        {
            _inboundBytes -= ended.Bytes;
            _receivers.Remove(key);
        }
    }

    private void Transmit(TimeSpan now, SegmentSender sender) => sender.TakeDue(now).ForEach(segment => send(sender.Peer, segment));
}
