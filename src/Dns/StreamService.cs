using System.Buffers;
using System.Threading.RateLimiting;
using MeshNet.Linux.Host;

namespace MeshNet.Dns;

/// <summary>Serves DNS over TCP: a bounded number of connections, each one's queries answered in order.</summary>
internal sealed class StreamService(
    Socket listener, SandboxResolver resolver, NameServerSettings settings, NameCounters counters, RateLimiter ofAllSandboxes, CancellationToken stopping)
{
    /// <summary>Delay before the next accept after the host ran out of descriptors or memory.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    private readonly RateLimiter _connections =
        RateLimiter.CreateChained(Limiter.Of(settings.ConnectionsPerSandboxMax), ofAllSandboxes);

    /// <summary>Runs until the server stops.</summary>
    public async Task RunAsync()
    {
        while (true)
        {
            try
            {
                Socket client = await listener.AcceptAsync(stopping);
                ServeAsync(client).Observe("a DNS connection");
            }
            catch (SocketException exception) when (exception.SocketErrorCode != SocketError.OperationAborted)
            {
                counters.Failed();
                await Task.Delay(Pause, stopping);
            }
        }
    }

    private async Task ServeAsync(Socket client)
    {
        await using NetworkStream stream = new(client, ownsSocket: true);
        using RateLimitLease slot = _connections.AttemptAcquire();
        if (!slot.IsAcquired)
        {
            counters.Refused();
            return;
        }

        try
        {
            while (await ReadAsync(stream) is { } message)
            {
                QueryOutcome outcome = Answer(message, out byte[] reply);
                if (outcome == QueryOutcome.Silence)
                {
                    return;
                }

                ReadOnlyMemory<byte> answer = outcome == QueryOutcome.Reply
                    ? reply
                    : await resolver.ForwardAsync(message, DnsTransport.Stream);
                await DnsStream.WriteAsync(stream, answer, stopping);
            }
        }
        catch (Exception exception) when (exception is IOException or OperationCanceledException or ObjectDisposedException)
        {
            // The client disconnected or timed out, or the server is stopping: just close the connection.
        }
    }

    /// <summary>Borrows the 64 kB that a reply may need, so that waiting connections cost little memory.</summary>
    private QueryOutcome Answer(byte[] message, out byte[] reply)
    {
        byte[] buffer = ArrayPool<byte>.Shared.Rent(ushort.MaxValue);
        QueryOutcome outcome = resolver.Answer(message, DnsTransport.Stream, buffer, out int bytes);
        reply = buffer[..bytes];
        ArrayPool<byte>.Shared.Return(buffer);
        return outcome;
    }

    private async Task<byte[]?> ReadAsync(NetworkStream stream)
    {
        using CancellationTokenSource idle = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        idle.CancelAfter(settings.ConnectionIdle);
        return await DnsStream.ReadAsync(stream, idle.Token);
    }
}
