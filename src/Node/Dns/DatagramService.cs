using MeshNet.Linux.Host;
using MeshNet.Linux.Interop;

namespace MeshNet.Node.Dns;

/// <summary>Answers the queries of one sandbox that come over UDP. Those that wait for another server hold up nobody.</summary>
internal sealed class DatagramService(Socket socket, SandboxResolver resolver, NameCounters counters, CancellationToken stopping) : IDatagramAnswerer, IDisposable
{
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _drained = new();
    private IDisposable? _service;

    /// <summary>Forwarded queries that have no answer yet, and one more until <see cref="Drain"/>.</summary>
    private int _pending = 1;

    /// <summary>Fails when the socket does.</summary>
    public Task Ended => _ended.Task;

    /// <exception cref="SystemCallException">The kernel refused.</exception>
    public void Begin(DatagramLoop loop) => _service = loop.Serve(socket, this);

    /// <summary>Reads no more queries, and waits until those that were read have their answers.</summary>
    public void Drain(TimeSpan timeout)
    {
        Dispose();
        Done();
        _drained.Task.Wait(timeout);
    }

    /// <summary>Afterwards the socket can be closed.</summary>
    public void Dispose() => Interlocked.Exchange(ref _service, null)?.Dispose();

    int IDatagramAnswerer.Answer(ReadOnlySpan<byte> datagram, ReadOnlySpan<byte> sender, Span<byte> answer)
    {
        QueryOutcome outcome = resolver.Answer(datagram, DnsTransport.Datagram, answer, out int bytes);
        if (outcome == QueryOutcome.Forward)
        {
            Forward(datagram.ToArray(), sender);
        }

        return outcome == QueryOutcome.Reply ? bytes : 0;
    }

    void IDatagramAnswerer.Unsent() => counters.Failed();

    void IDatagramAnswerer.Failed(Exception reason) => _ended.TrySetException(reason);

    /// <summary>A method of its own: the compiler would make the closure for every datagram.</summary>
    private void Forward(byte[] message, ReadOnlySpan<byte> sender)
    {
        SocketAddress asker = new(AddressFamily.InterNetwork, sender.Length);
        sender.CopyTo(asker.Buffer.Span);
        Interlocked.Increment(ref _pending);
        Task.Run(() => ForwardAsync(message, asker), CancellationToken.None).Observe("a forwarded DNS query");
    }

    private async Task ForwardAsync(byte[] message, SocketAddress asker)
    {
        try
        {
            byte[] reply = await resolver.ForwardAsync(message, DnsTransport.Datagram).ConfigureAwait(false);
            await socket.SendToAsync(reply, SocketFlags.None, asker, stopping).ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is OperationCanceledException or ObjectDisposedException or SocketException)
        {
            // The server is being closed, and the asker asks again and reaches Docker's resolver. Or a firewall in the container, or no memory in
            // the kernel: this answer is lost, as any packet may be.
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
