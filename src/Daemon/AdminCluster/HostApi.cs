using System.Net.Http.Headers;
using System.Text.Json;
using MeshNet.Actors.AdminCluster;
using MeshNet.Contracts;
using MeshNet.Contracts.Client;
using MeshNet.Daemon.Http;

namespace MeshNet.Daemon.AdminCluster;

/// <summary>Serves other hosts' requests by proxying them to the daemon's own unix socket.</summary>
internal sealed class HostApi : IHostApi, IDisposable
{
    /// <summary>Limit on concurrent requests, so that 1,000 hosts all querying each other cannot starve the daemon.</summary>
    private const int AnsweringMax = 32;

    private static readonly Uri Root = new("http://meshnet");

    private readonly HttpClient _http;
    private int _answering;

    public HostApi(string socketPath) => _http = new HttpClient(OwnSocket.Handler(socketPath))
    {
        Timeout = TimeSpan.FromMinutes(1),
        MaxResponseContentBufferSize = HostAnswer.BodyBytesMax,
    };

    public async Task<HostAnswer> AskAsync(HostQuestion question, CancellationToken cancellation)
    {
        // Normalize as the server will: dot segments could bypass the allowlist.
        if (!Uri.TryCreate(Root, question.Path, out Uri? address) || address.Host != Root.Host
            || !AskableRoutes.Contain(question.Method, address.AbsolutePath))
        {
            return Refuse(HttpStatusCode.Forbidden, $"{question.Method} {question.Path} cannot be called from another host: run the command on that host");
        }

        try
        {
            return Interlocked.Increment(ref _answering) <= AnsweringMax
                ? await ForwardAsync(question, address, cancellation)
                : Refuse(HttpStatusCode.ServiceUnavailable, $"this host is busy with {AnsweringMax} other requests: try again in a moment");
        }
        catch (HttpRequestException error)
        {
            return Refuse(HttpStatusCode.BadGateway, $"the daemon's own socket returned an incomplete response: {error.Message}");
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return Refuse(HttpStatusCode.GatewayTimeout, $"the daemon's own socket did not respond within {_http.Timeout.TotalSeconds:0} s: see its log");
        }
        finally
        {
            Interlocked.Decrement(ref _answering);
        }
    }

    public void Dispose() => _http.Dispose();

    private async Task<HostAnswer> ForwardAsync(HostQuestion question, Uri address, CancellationToken cancellation)
    {
        using HttpRequestMessage request = new(new HttpMethod(question.Method), address);
        if (RequestId.IsValid(question.RequestId))
        {
            request.Headers.Add(RequestId.Header, question.RequestId);
        }

        if (question.Body.Length > 0)
        {
            request.Content = new ReadOnlyMemoryContent(question.Body) { Headers = { ContentType = new MediaTypeHeaderValue("application/json") } };
        }

        using HttpResponseMessage response = await _http.SendAsync(request, cancellation);
        return new HostAnswer((int)response.StatusCode, await response.Content.ReadAsByteArrayAsync(cancellation));
    }

    private static HostAnswer Refuse(HttpStatusCode status, string sentence) =>
        new((int)status, JsonSerializer.SerializeToUtf8Bytes(Failure.Of(sentence, ControlException.CodeOf((int)status)), ModelJson.Sentences.Failure));
}
