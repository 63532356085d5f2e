using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net.Sockets;

namespace MeshNet.Lab.Tests;

/// <summary>
/// A packet every millisecond from one container to another, for as long as something is done to their hosts. A socket of this process
/// in the container's network namespace sends them: the machine's ping reaches a third of that where the kernel's timer ticks every
/// 4 ms, and has little room for answers when the machine is busy.
/// </summary>
public sealed partial class PingStream : IAsyncDisposable
{
    /// <summary>What a machine without time for the sender missed is not made up for all at once: queues on the way have bounds.</summary>
    private const int BurstMax = 10;

    /// <summary>
    /// With so many packets in flight the sender slows down to one in <see cref="SlowMilliseconds"/>. On a busy machine wireguard-go can go without a
    /// processor for a third of a second, and its socket holds some 250 packets. A packet that is lost still counts.
    /// </summary>
    private const int InFlightMax = 64;

    private const int SlowMilliseconds = 20;

    /// <summary>How soon the receiving thread notices the end.</summary>
    private const int ReceiveTimeoutMilliseconds = 100;

    private const int GapsShownMax = 5;
    private const int EchoRequest = 8;
    private const int EchoReply = 0;
    private const int IcmpHeaderBytes = 8;
    private const int IcmpBytes = IcmpHeaderBytes + sizeof(ulong);

    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(5);

    private readonly Socket _socket;
    private readonly EndPoint _address;
    private readonly ushort _identifier = (ushort)Random.Shared.Next(1, ushort.MaxValue);
    private readonly ConcurrentDictionary<ulong, SentPacket> _unanswered = [];
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly Task _sending;
    private readonly Task _receiving;
    private ulong _sent;
    private ulong _answered;
    private volatile bool _isEnding;
    private volatile bool _isClosed;

    private PingStream(Socket socket, EndPoint address)
    {
        _socket = socket;
        _socket.ReceiveTimeout = ReceiveTimeoutMilliseconds;
        _address = address;
        // Threads of their own: an awaited receive would wait for one of the test runner's few, which other tests can hold until the socket's buffer is full.
        _receiving = Task.Factory.StartNew(Receive, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        _sending = Task.Factory.StartNew(Send, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }

    private bool IsBackedUp => _sent - Volatile.Read(ref _answered) >= InFlightMax;

    /// <param name="networkNamespace">The file of the namespace of the container that sends.</param>
    /// <param name="address">Of the container that answers.</param>
    public static async Task<PingStream> Start(string networkNamespace, string address) =>
        new(await NamespaceSocket.OpenIcmp(networkNamespace), new IPEndPoint(IPAddress.Parse(address), 0));

    /// <summary>Ends the ping and fails if a packet was lost.</summary>
    /// <param name="meanwhile">What was done, for the report.</param>
    public async Task LostNothing(string meanwhile)
    {
        _isEnding = true;
        await _sending;
        TimeSpan took = _clock.Elapsed;
        while (!_unanswered.IsEmpty && _clock.Elapsed < took + AnswerTimeout)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(20));
        }

        int lost = _unanswered.Count;
        uint unread = NamespaceSocket.Dropped(_socket);
        // Not later: an open socket keeps the namespace of a container that ends.
        await DisposeAsync();
        Figures.Print($"1 ms ping through {meanwhile}: {_sent} sent in {took.TotalSeconds:0.0} s ({_sent / took.TotalSeconds:0}/s), {lost} lost");
        Assert.True(_sent > 0, "no packet was sent");
        Assert.True(lost == 0, lost == 0 ? ""
            : $"{lost} of {_sent} pings to {_address} were lost through {meanwhile}, {unread} of them in the test's own socket\n{await DescribeLosses()}");
    }

    /// <summary>Waits for an answer to a packet sent from now on, for fifty times as long as it may take, so that a failure tells how long it took.</summary>
    public async Task<TimeSpan> Reached(TimeSpan timeout)
    {
        ulong before = Volatile.Read(ref _sent);
        TimeSpan from = _clock.Elapsed;
        while (Volatile.Read(ref _answered) <= before && _clock.Elapsed < from + (timeout * 50))
        {
            await Task.Delay(TimeSpan.FromMilliseconds(5));
        }

        TimeSpan took = _clock.Elapsed - from;
        Assert.True(took < timeout, $"{_address} was reached after {took.TotalSeconds:0.0} s");
        return took;
    }

    public async ValueTask DisposeAsync()
    {
        (_isEnding, _isClosed) = (true, true);
        await _sending;
        await _receiving;
        _socket.Dispose();
    }

    /// <summary>Each run of consecutive losses, with the time of day that the daemons' logs use, and what the kernel dropped during the longest.</summary>
    private async Task<string> DescribeLosses()
    {
        KeyValuePair<ulong, SentPacket>[][] gaps =
        [
            .. _unanswered.OrderBy(packet => packet.Key).Index().GroupBy(lost => lost.Item.Key - (ulong)lost.Index, lost => lost.Item)
                .Select(gap => gap.ToArray()).OrderByDescending(gap => gap.Length),
        ];
        string drops = await KernelDrops.Between(gaps[0][0].Value.At, gaps[0][^1].Value.At);
        return $"in {gaps.Length} gaps; the longest:\n{string.Concat(gaps.Take(GapsShownMax).Select(Describe))}{drops}";

        static string Describe(KeyValuePair<ulong, SentPacket>[] gap) =>
            $"{gap.Length} from number {gap[0].Key} on, at {DateTime.UtcNow - (KernelDrops.Now - gap[0].Value.At):HH:mm:ss.fff} UTC, "
            + $"for {Figures.Milliseconds(gap[^1].Value.At - gap[0].Value.At)}"
            + string.Concat(gap.CountBy(packet => packet.Value.Error).Where(error => error.Key != SocketError.Success).Select(error => $"; {error.Value} not sent: {error.Key}"))
            + "\n";
    }

    private void Send()
    {
        ulong skipped = 0;
        ulong lastAt = 0;
        while (!_isEnding)
        {
            ulong due = (ulong)_clock.ElapsedMilliseconds;
            for (int burst = 0; burst < BurstMax && _sent + skipped < due && (!IsBackedUp || due >= lastAt + SlowMilliseconds); burst++)
            {
                SendOne(++_sent);
                lastAt = due;
            }

            skipped = due - _sent;
            Thread.Sleep(1);
        }
    }

    private void SendOne(ulong number)
    {
        Span<byte> packet = stackalloc byte[IcmpBytes];
        packet.Clear();
        packet[0] = EchoRequest;
        BinaryPrimitives.WriteUInt16BigEndian(packet[4..], _identifier);
        BinaryPrimitives.WriteUInt16BigEndian(packet[6..], (ushort)number);
        BinaryPrimitives.WriteUInt64BigEndian(packet[IcmpHeaderBytes..], number);
        BinaryPrimitives.WriteUInt16BigEndian(packet[2..], Checksum(packet));
        SentPacket sent = _unanswered[number] = new(KernelDrops.Now, SocketError.Success);
        try
        {
            _socket.SendTo(packet, _address);
        }
        catch (SocketException refused)
        {
            // A packet that the kernel did not take is not answered, and so counts as lost.
            _unanswered[number] = sent with { Error = refused.SocketErrorCode };
        }
    }

    private void Receive()
    {
        byte[] packet = new byte[2048];
        while (!_isClosed)
        {
            try
            {
                int bytes = _socket.Receive(packet);
                if (Answered(packet.AsSpan(0, bytes)) is { } number)
                {
                    _unanswered.TryRemove(number, out _);
                    Volatile.Write(ref _answered, Math.Max(_answered, number));
                }
            }
            catch (SocketException quiet) when (quiet.SocketErrorCode == SocketError.TimedOut)
            {
                // No answer is due, or none comes: the unanswered packets tell.
            }
        }
    }

    /// <summary>The number of the packet that this one answers; null if it is none of this stream's.</summary>
    private ulong? Answered(ReadOnlySpan<byte> packet)
    {
        ReadOnlySpan<byte> icmp = packet[((packet[0] & 0x0f) * 4)..];
        return icmp.Length == IcmpBytes && icmp[0] == EchoReply && BinaryPrimitives.ReadUInt16BigEndian(icmp[4..]) == _identifier
            ? BinaryPrimitives.ReadUInt64BigEndian(icmp[IcmpHeaderBytes..])
            : null;
    }

    private static ushort Checksum(ReadOnlySpan<byte> packet)
    {
        uint sum = 0;
        for (int index = 0; index < packet.Length; index += 2)
        {
            sum += BinaryPrimitives.ReadUInt16BigEndian(packet[index..]);
        }

        while (sum > ushort.MaxValue)
        {
            sum = (sum & 0xffff) + (sum >> 16);
        }

        return (ushort)~sum;
    }

    /// <param name="At">On the clock of <see cref="KernelDrops"/>.</param>
    private readonly record struct SentPacket(TimeSpan At, SocketError Error);
}
