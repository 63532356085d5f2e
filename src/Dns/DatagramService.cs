using MeshNet.Linux.Host;
using MeshNet.Linux.Interop;
using MeshNet.Protocol.Dns;

namespace MeshNet.Dns;

/// <summary>Serves one sandbox's UDP queries. Forwarded queries do not block the others.</summary>
internal sealed class DatagramService(Socket socket, SandboxResolver resolver, NameCounters counters, CancellationToken stopping) : IDatagramAnswerer, IDisposable
{
    /// <limit of="Connections" beyond="dropped">UDP queries of one container that await their reply</limit>
    private const int PendingMax = 4096;

    private const int StartsPerTurn = 8;

    /// <summary>Starts forwarded queries one by one, so a flood takes one place in the thread pool's queue.</summary>
    private readonly TaskScheduler _starts =
        new ConcurrentExclusiveSchedulerPair(TaskScheduler.Default, 1, StartsPerTurn).ExclusiveScheduler;

    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _drained = new();
    private IDisposable? _service;

    /// <summary>Forwarded queries in flight, plus one until <see cref="Drain"/>.</summary>
    private int _pending = 1;

    /// <summary>Faults when the socket fails.</summary>
    public Task Ended => _ended.Task;

    /// <exception cref="SystemCallException">The kernel refused.</exception>
    public void Begin(DatagramLoop loop) => _service = loop.Serve(socket, this);

    /// <summary>Stops reading and waits for the queries in flight to be answered.</summary>
    public void Drain(TimeSpan timeout)
    {
        Dispose();
        Done();
        _drained.Task.Wait(timeout);
    }

    /// <summary>Stops reading, so that the socket can be closed.</summary>
    public void Dispose() => Interlocked.Exchange(ref _service, null)?.Dispose();

    int IDatagramAnswerer.Answer(ReadOnlySpan<byte> datagram, ReadOnlySpan<byte> sender, Span<byte> answer)
    {
        if (datagram.SequenceEqual(DnsProbe.Request))
        {
            DnsProbe.Reply.CopyTo(answer);
            return DnsProbe.Reply.Length;
        }

        bool isDiagnosis = datagram.StartsWith(DnsLookup.DiagnosisPrefix);
        datagram = isDiagnosis ? datagram[DnsLookup.DiagnosisPrefix.Length..] : datagram;
        QueryOutcome outcome = resolver.Answer(datagram, DnsTransport.Datagram, answer, out int bytes);
        if (outcome == QueryOutcome.Forward)
        {
            Forward(datagram.ToArray(), sender, isDiagnosis);
        }

        return outcome == QueryOutcome.Reply ? bytes : 0;
    }

    void IDatagramAnswerer.Unsent() => counters.Failed();

    void IDatagramAnswerer.Failed(Exception reason) => _ended.TrySetException(reason);

    /// <summary>A separate method, so that the closure is not allocated for every datagram.</summary>
    private void Forward(byte[] message, ReadOnlySpan<byte> sender, bool isDiagnosis)
    {
        if (Volatile.Read(ref _pending) > PendingMax)
        {
            counters.Failed();
            return;
        }

        SocketAddress client = new(AddressFamily.InterNetwork, sender.Length);
        sender.CopyTo(client.Buffer.Span);
        Interlocked.Increment(ref _pending);
        Task<Task> started = Task.Factory.StartNew(
            () => ForwardAsync(message, client, isDiagnosis),
            CancellationToken.None,
            TaskCreationOptions.HideScheduler | TaskCreationOptions.DenyChildAttach,
            _starts);
        started.Unwrap().Observe("a forwarded DNS query");
    }

    private async Task ForwardAsync(byte[] message, SocketAddress client, bool isDiagnosis)
    {
        try
        {
            byte[] reply =
                await resolver.ForwardAsync(message, DnsTransport.Datagram, isDiagnosis);
            await socket.SendToAsync(reply, SocketFlags.None, client, stopping);
        }
        catch (Exception exception) when (exception is OperationCanceledException or ObjectDisposedException or SocketException)
        {
            // Either the server is closing and the client's retry reaches Docker's resolver, or a firewall in the container or a lack of kernel memory lost
            // this reply, as can happen to any packet.
            counters.Failed();
        }
        finally
        {
            Done();
        }
    }

    private void Done()
    {
        if (Interlocked.Decrement(ref _pending) == 0)
        {
            _drained.TrySetResult();
        }
    }
}
