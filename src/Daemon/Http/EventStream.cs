using System.Threading.Channels;
using MeshNet.Contracts;
using Microsoft.AspNetCore.Http;

namespace MeshNet.Daemon.Http;

/// <summary>One event for a client's <c>EventSource</c>.</summary>
/// <param name="Type">The event name.</param>
/// <param name="Data">One line.</param>
public readonly record struct StreamedEvent(string Type, string Data);

/// <summary>
/// Streams server-sent events to one client. Producers never block: a client that falls too far behind is disconnected, which shows it that it has missed events.
/// </summary>
/// <param name="keepAlive">Idle time after which a keep-alive comment is sent.</param>
public sealed class EventStream<T>(TimeSpan keepAlive)
{
    /// <summary>Akka's buffer size for a slow client.</summary>
    /// <limit of="Management" beyond="it is disconnected">Domain events that an HTTP client may fall behind</limit>
    public const int WaitingMax = 128;

    private readonly Channel<T> _queue = Channel.CreateBounded<T>(new BoundedChannelOptions(WaitingMax) { SingleReader = true });

    public void Tell(T item)
    {
        if (!_queue.Writer.TryWrite(item))
        {
            // A client that never reads blocks only its own response, until Kestrel's minimum data rate aborts it.
            _queue.Writer.TryComplete(new ControlException(
                StatusCodes.Status408RequestTimeout, $"the client reads too slowly and was disconnected with {WaitingMax} events queued"));
        }
    }

    /// <summary>Ends the stream once the client has received the queued events.</summary>
    public void End() => _queue.Writer.TryComplete();

    /// <summary>Writes the stream to the response until it ends or the client disconnects.</summary>
    /// <exception cref="ControlException">The client read too slowly.</exception>
    public async Task SendAsync(HttpContext context, Func<T, IEnumerable<StreamedEvent>> show)
    {
        HttpResponse response = context.Response;
        CancellationToken stop = context.RequestAborted;
        response.ContentType = EventRequests.StreamType;
        response.Headers.CacheControl = "no-store";
        await response.Body.FlushAsync(stop);
        Task<bool> more = _queue.Reader.WaitToReadAsync(stop).AsTask();
        while (true)
        {
            try
            {
                if (!await more.WaitAsync(keepAlive, stop))
                {
                    return;
                }
            }
            catch (TimeoutException)
            {
                await response.WriteAsync(":\n\n", stop);
                continue;
            }

            while (_queue.Reader.TryRead(out T? item))
            {
                foreach (StreamedEvent happened in show(item))
                {
                    await response.WriteAsync($"event: {happened.Type}\ndata: {happened.Data}\n\n", stop);
                }
            }

            more = _queue.Reader.WaitToReadAsync(stop).AsTask();
        }
    }
}
