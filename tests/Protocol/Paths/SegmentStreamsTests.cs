using MeshNet.Protocol.Paths;

namespace MeshNet.Protocol.Tests.Paths;

public sealed class SegmentStreamsTests
{
    private const int MessageBytesMax = 1 << 20;

    private static readonly GossipPeer Sender = new(new NodeId(1), IPEndPoint.Parse("192.168.1.10:7947"));
    private static readonly GossipPeer Receiver = new(new NodeId(2), IPEndPoint.Parse("192.168.1.10:7947"));

    private readonly PriorityQueue<(GossipPeer To, EnvelopeContent Content), TimeSpan> _wire = new();
    private readonly List<byte[]> _arrived = [];
    private readonly SegmentStreams _sender;
    private SegmentStreams _receiver;
    private SplitMix64 _random = new(1);
    private double _loss;
    private TimeSpan _now;

    public SegmentStreamsTests() => (_sender, _receiver) = (Start(100), Start(200));

    [Theory]
    [InlineData(1, 0.0)]
    [InlineData(2, 0.02)]
    [InlineData(3, 0.1)]
    [InlineData(4, 0.2)]
    public void Messages_arrive_whole_once_and_in_order_despite_loss_doubles_and_reordering(ulong seed, double loss)
    {
        (_random, _loss) = (new(seed), loss);
        byte[][] messages = [.. new[] { 1, GossipEnvelope.PayloadBytesMax, GossipEnvelope.PayloadBytesMax + 1, 300_000, 8, 5_000 }.Select(Message)];
        Array.ForEach(messages, message => _sender.Send(_now, Receiver, message));

        Run(TimeSpan.FromMinutes(5));

        Assert.Equal(messages, _arrived);
        Assert.Equal((0, 0), (_sender.Failed, _receiver.Failed));
        Assert.True(_sender.IsEmpty && _receiver.IsEmpty);
    }

    [Fact]
    public void A_receiver_that_restarts_loses_only_the_message_that_it_had_begun()
    {
        byte[] last = Message(3_000);
        _sender.Send(_now, Receiver, Message(500_000));
        _sender.Send(_now, Receiver, last);
        Run(TimeSpan.FromSeconds(1));

        _receiver = Start(300);
        Run(TimeSpan.FromMinutes(1));

        Assert.Equal([last], _arrived);
        Assert.Equal(1, _receiver.Failed);
    }

    [Fact]
    public void What_a_silent_peer_was_sent_is_counted_as_lost_and_later_messages_arrive()
    {
        _loss = 1;
        _sender.Send(_now, Receiver, Message(100_000));
        _sender.Send(_now, Receiver, Message(10));
        Run(TimeSpan.FromSeconds(11));
        Assert.Equal((2, false), (_sender.Failed, _sender.IsBusy));

        _loss = 0;
        byte[] later = Message(2_000);
        _sender.Send(_now, Receiver, later);
        Run(TimeSpan.FromSeconds(2));

        Assert.Equal([later], _arrived);
    }

    [Fact]
    public void A_message_above_the_limit_is_dropped_and_the_next_arrives()
    {
        byte[] next = Message(16);
        _sender.Send(_now, Receiver, Message(MessageBytesMax + 8));
        _sender.Send(_now, Receiver, next);

        Run(TimeSpan.FromMinutes(1));

        Assert.Equal([next], _arrived);
        Assert.Equal(1, _receiver.Failed);
    }

    [Fact]
    public void A_peer_beyond_the_limit_gets_no_queue()
    {
        _sender.Send(_now, Receiver, Message(8));
        _sender.Send(_now, Receiver with { Id = new NodeId(3) }, Message(8));

        Assert.Equal(1, _sender.Overflowed);
    }

    private byte[] Message(int bytes) => _random.NextBytes((bytes + 7) / 8 * 8)[..bytes];

    /// <summary>A round trip takes 200 to 400 ms.</summary>
    private SegmentStreams Start(ulong firstStream) => new(firstStream, peersMax: 1, MessageBytesMax, (to, content) =>
    {
        for (int copies = _random.NextFraction() < _loss ? 0 : _random.NextFraction() < _loss ? 2 : 1; copies > 0; copies--)
        {
            _wire.Enqueue((to, content), _now + TimeSpan.FromMilliseconds(100 + _random.Next(100)));
        }
    });

    private void Run(TimeSpan time)
    {
        for (TimeSpan end = _now + time, tick = _now + SegmentStreams.Interval; tick <= end; tick += SegmentStreams.Interval)
        {
            while (_wire.TryPeek(out _, out TimeSpan due) && due <= tick)
            {
                _now = due;
                switch (_wire.Dequeue().Content)
                {
                    case EnvelopeContent.Segment segment:
                        _arrived.AddRange(_receiver.Receive(_now, Sender, segment));
                        break;
                    case EnvelopeContent.SegmentAck ack:
                        _sender.Receive(_now, Receiver, ack);
                        break;
                }
            }

            _now = tick;
            _sender.Advance(_now);
            _receiver.Advance(_now);
        }
    }
}
