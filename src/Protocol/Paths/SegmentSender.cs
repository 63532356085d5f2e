namespace MeshNet.Protocol.Paths;

/// <summary>Sends stream messages to one peer as acknowledged segments, with a window that halves on loss.</summary>
internal sealed class SegmentSender(GossipPeer peer, ulong stream, TimeSpan created)
{
    /// <summary>The bits of an ack.</summary>
    public const int WindowMax = 64;

    /// <summary>Without progress for this long, all that is queued is dropped, as with a broken TCP connection.</summary>
    public static readonly TimeSpan StallTimeout = TimeSpan.FromSeconds(10);

    private const int WindowMin = 4;

    private static readonly TimeSpan TimeoutMin = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan TimeoutMax = TimeSpan.FromSeconds(2);

    private readonly Queue<Part> _waiting = new();
    private readonly List<Part> _inFlight = [];
    private readonly RoundTrip _roundTrip = new();
    private TimeSpan _timeout = TimeSpan.FromMilliseconds(500);
    private TimeSpan _slowedAt;
    private uint _base;
    private int _window = 10;

    public GossipPeer Peer => peer;

    public long QueuedBytes { get; private set; }

    public bool IsIdle => _inFlight.Count + _waiting.Count == 0;

    /// <summary>When a segment was last acknowledged, or the queue ceased to be empty.</summary>
    public TimeSpan ProgressAt { get; private set; } = created;

    /// <summary>The messages that are not wholly acknowledged.</summary>
    public int Messages => _inFlight.Concat(_waiting).Count(part => part.IsLast);

    public void Add(TimeSpan now, ReadOnlyMemory<byte> packet)
    {
        ProgressAt = IsIdle ? now : ProgressAt;
        QueuedBytes += packet.Length;
        for (int at = 0; at < packet.Length; at += GossipEnvelope.PayloadBytesMax)
        {
            int end = Math.Min(packet.Length, at + GossipEnvelope.PayloadBytesMax);
            _waiting.Enqueue(new(packet[at..end], at == 0, end == packet.Length));
        }
    }

    public void Acknowledge(TimeSpan now, EnvelopeContent.SegmentAck ack)
    {
        if (ack.Stream != stream || ack.Next < _base || ack.Next - _base > _inFlight.Count)
        {
            return;
        }

        int done = (int)(ack.Next - _base);
        foreach ((int index, Part part) in _inFlight.Index())
        {
            bool hasArrived = index < done || ((ack.Ahead >> (index - done)) & 1) != 0;
            if (hasArrived && !part.HasArrived)
            {
                NoteArrival(now, part);
            }

            // A receiver that has restarted takes back what it had.
            part.HasArrived = hasArrived;
        }

        QueuedBytes -= _inFlight.Take(done).Sum(part => part.Bytes.Length);
        _inFlight.RemoveRange(0, done);
        _base = ack.Next;
    }

    /// <summary>The segments to send now: new ones that fit the window, and those that have timed out.</summary>
    public List<EnvelopeContent.Segment> TakeDue(TimeSpan now)
    {
        while (_inFlight.Count < _window && _waiting.TryDequeue(out Part? next))
        {
            _inFlight.Add(next);
        }

        List<EnvelopeContent.Segment> due = [];
        bool isLoss = false;
        foreach ((int index, Part part) in _inFlight.Index())
        {
            if (due.Count < _window && !part.HasArrived && (part.Sends == 0 || now - part.SentAt >= _timeout))
            {
                isLoss |= part.Sends++ > 0;
                part.SentAt = now;
                due.Add(new(stream, _base, _base + (uint)index, part.IsFirst, part.IsLast, part.Bytes));
            }
        }

        if (isLoss && now - _slowedAt >= _timeout)
        {
            (_window, _timeout, _slowedAt) = (Math.Max(WindowMin, _window / 2), Bounded(_timeout * 2), now);
        }

        return due;
    }

    private static TimeSpan Bounded(TimeSpan timeout) => timeout < TimeoutMin ? TimeoutMin : timeout > TimeoutMax ? TimeoutMax : timeout;

    private void NoteArrival(TimeSpan now, Part part)
    {
        (ProgressAt, _window) = (now, Math.Min(WindowMax, _window + 1));

        // The ack of a repeated segment may be for either copy (Karn).
        if (part.Sends == 1)
        {
            _roundTrip.Add(now - part.SentAt);
        }

        _timeout = Bounded(_roundTrip.Timeout ?? _timeout);
    }

    private sealed record Part(ReadOnlyMemory<byte> Bytes, bool IsFirst, bool IsLast)
    {
        public int Sends { get; set; }

        public TimeSpan SentAt { get; set; }

        public bool HasArrived { get; set; }
    }
}
