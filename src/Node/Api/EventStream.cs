using System.Threading.Channels;
using Microsoft.AspNetCore.Http;

namespace MeshNet.Node.Api;

/// <summary>One event for a client's <c>EventSource</c>.</summary>
/// <param name="Type">What the client listens for.</param>
/// <param name="Data">One line.</param>
public readonly record struct StreamedEvent(string Type, string Data);

/// <summary>
/// What happens, told to one client as server-sent events for as long as it listens. Those who tell never wait: a client that falls too far
/// behind is cut off, and learns by that that it has missed something.
/// </summary>
/// <param name="quiet">After this long without news a comment is sent, so that neither side takes the connection for dead.</param>
public sealed class EventStream<T>(TimeSpan quiet)
{
    /// <summary>As many as Akka keeps for a slow client.</summary>
    public const int WaitingMax = 128;

    private readonly Channel<T> _news = Channel.CreateBounded<T>(new BoundedChannelOptions(WaitingMax) { SingleReader = true });

    public void Tell(T news)
    {
        if (!_news.Writer.TryWrite(news))
        {
            // One that does not read at all holds up its own answer only, and the server's least rate ends that.
            _news.Writer.TryComplete(new ControlException(
                StatusCodes.Status408RequestTimeout, $"the client is cut off, because {WaitingMax} events waited for it to read"));
        }
    }

    /// <summary>There will be no more; the client gets what waits, and then the end.</summary>
    public void End() => _news.Writer.TryComplete();

    /// <summary>Answers a request with the stream, until it ends or the client goes.</summary>
    /// <exception cref="ControlException">The client read too slowly.</exception>
    public async Task SendAsync(HttpContext context, Func<T, IEnumerable<StreamedEvent>> show)
    {
        HttpResponse response = context.Response;
        CancellationToken stop = context.RequestAborted;
        response.ContentType = EventRoutes.StreamType;
        response.Headers.CacheControl = "no-store";
        await response.Body.FlushAsync(stop).ConfigureAwait(false);
        Task<bool> more = _news.Reader.WaitToReadAsync(stop).AsTask();
        while (true)
        {
            try
            {
                if (!await more.WaitAsync(quiet, stop).ConfigureAwait(false))
                {
                    return;
                }
            }
            catch (TimeoutException)
            {
                await response.WriteAsync(":\n\n", stop).ConfigureAwait(false);
                continue;
            }

            while (_news.Reader.TryRead(out T? news))
            {
                foreach (StreamedEvent happened in show(news))
                {
                    await response.WriteAsync($"event: {happened.Type}\ndata: {happened.Data}\n\n", stop).ConfigureAwait(false);
                }
            }

            more = _news.Reader.WaitToReadAsync(stop).AsTask();
        }
    }
}
