namespace MeshNet.Protocol.Paths;

/// <summary>Puts one sender's segments in order, and joins them to messages.</summary>
/// <param name="next">The sender's oldest unacknowledged segment.</param>
internal sealed class SegmentReceiver(ulong stream, uint next)
{
    private readonly SortedDictionary<uint, EnvelopeContent.Segment> _ahead = [];
    private uint _next = next;

    /// <summary>Null between messages, and for the rest of one whose beginning is missing or that is too long.</summary>
    private WireWriter? _message;

    public TimeSpan HeardAt { get; set; }

    public long Bytes => _message?.Length ?? 0;

    public EnvelopeContent.SegmentAck Ack => new(stream, _next, _ahead.Keys.Aggregate(0UL, (bits, number) => bits | (1UL << (int)(number - _next))));

    /// <param name="bytesMax">A message that grows beyond this is dropped.</param>
    /// <returns>The messages that are complete now; null for each that was dropped.</returns>
    public List<byte[]?> Add(EnvelopeContent.Segment segment, long bytesMax)
    {
        if (segment.Base > _next)
        {
            // Another daemon at this address has acknowledged the segments between.
            (_next, _message) = (segment.Base, null);
            _ahead.Clear();
        }

        if (segment.Number >= _next && segment.Number - _next < SegmentSender.WindowMax)
        {
            _ahead[segment.Number] = segment;
        }

        List<byte[]?> complete = [];
        for (; _ahead.Remove(_next, out EnvelopeContent.Segment? part); _next++)
        {
            _message = part.IsFirst ? new(part.Bytes.Length) : _message;
            _message = Bytes + part.Bytes.Length > bytesMax ? null : _message;
            _message?.Raw(part.Bytes.Span);
            if (part.IsLast)
            {
                complete.Add(_message?.ToArray());
                _message = null;
            }
        }

        return complete;
    }
}
