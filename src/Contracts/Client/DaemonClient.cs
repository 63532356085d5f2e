using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace MeshNet.Contracts.Client;

/// <summary>Talks to the daemon of this host over its unix socket.</summary>
public sealed class DaemonClient : IDisposable
{
    /// <summary>Longer than any of the daemon's own timeouts, so that the daemon reports what timed out.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(150);

    private readonly HttpClient _http;
    private readonly string _socketPath;

    public DaemonClient(string socketPath)
    {
        _socketPath = socketPath;
        _http = new HttpClient(OwnSocket.Handler(socketPath)) { BaseAddress = new Uri("http://meshnet"), Timeout = Timeout };
    }

    public Task<T> GetAsync<T>(string path, JsonTypeInfo<T> type, CancellationToken cancellation) =>
        SendAsync(new HttpRequestMessage(HttpMethod.Get, path), type, cancellation);

    public Task<Answer> PostAsync<T>(string path, T body, JsonTypeInfo<T> type, CancellationToken cancellation) =>
        PostAsync(path, body, type, ModelJson.Default.Answer, cancellation);

    public Task<TAnswer> PostAsync<T, TAnswer>(string path, T body, JsonTypeInfo<T> type, JsonTypeInfo<TAnswer> answer, CancellationToken cancellation) =>
        SendAsync(new HttpRequestMessage(HttpMethod.Post, path) { Content = JsonContent.Create(body, type) }, answer, cancellation);

    public Task<Answer> PostAsync(string path, CancellationToken cancellation) =>
        SendAsync(new HttpRequestMessage(HttpMethod.Post, path), ModelJson.Default.Answer, cancellation);

    public Task<Answer> DeleteAsync(string path, CancellationToken cancellation) =>
        DeleteAsync(path, ModelJson.Default.Answer, cancellation);

    public Task<T> DeleteAsync<T>(string path, JsonTypeInfo<T> type, CancellationToken cancellation) =>
        SendAsync(new HttpRequestMessage(HttpMethod.Delete, path), type, cancellation);

    /// <summary>Opens a streaming response. The caller decides what its end means.</summary>
    public Task<Stream> OpenAsync(HttpRequestMessage request, CancellationToken cancellation) => ExplainedAsync(
        async () =>
        {
            HttpResponseMessage response = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellation);
            await RequireSuccessAsync(response, cancellation);
            return await response.Content.ReadAsStreamAsync(cancellation);
        },
        cancellation);

    public void Dispose() => _http.Dispose();

    private Task<T> SendAsync<T>(HttpRequestMessage request, JsonTypeInfo<T> type, CancellationToken cancellation) => ExplainedAsync(
        async () =>
        {
            using (request)
            {
                using HttpResponseMessage response = await _http.SendAsync(request, cancellation);
                await RequireSuccessAsync(response, cancellation);
                return await response.Content.ReadFromJsonAsync(type, cancellation)
                    ?? throw new CliException("the daemon's answer was empty: see its log");
            }
        },
        cancellation);

    private async Task<T> ExplainedAsync<T>(Func<Task<T>> ask, CancellationToken cancellation)
    {
        try
        {
            return await ask();
        }
        catch (HttpRequestException error)
        {
            throw new CliException(DescribeFailure(error))
            {
                IsTransient = error.InnerException is not (ArgumentException or SocketException { SocketErrorCode: SocketError.AccessDenied }),
            };
        }
        catch (JsonException error)
        {
            throw new CliException(
                $"the daemon at {_socketPath} sent a response that this meshnet cannot parse ({error.Message}): if it is another version, restart it");
        }
        catch (TaskCanceledException) when (!cancellation.IsCancellationRequested)
        {
            throw new CliException($"the daemon at {_socketPath} did not answer within {Timeout.TotalSeconds:0} s: see its log");
        }
    }

    private string DescribeFailure(HttpRequestException error) => error.InnerException switch
    {
        // .NET reports ENOENT on a socket as "cannot assign requested address".
        SocketException { SocketErrorCode: SocketError.ConnectionRefused or SocketError.AddressNotAvailable } =>
            $"the meshnet daemon is not running on this host, or is still starting (nothing is listening on {_socketPath}): "
            + "start it with 'systemctl start meshnet', or with 'meshnet node' as root. "
            + "If it does not stay up, 'journalctl -u meshnet' says why",
        ArgumentException => $"{_socketPath} is too long for a socket path (107 bytes at most): correct --socket",
        SocketException { SocketErrorCode: SocketError.AccessDenied } =>
            $"only root may use the daemon's socket {_socketPath}: put 'sudo' before the command",
        _ => $"the daemon at {_socketPath} closed the connection before it answered ({error.InnerException?.Message ?? error.Message}): "
            + "see its log, and check with 'meshnet status' whether the command took effect",
    };

    private static async Task RequireSuccessAsync(HttpResponseMessage response, CancellationToken cancellation)
    {
        if (!response.IsSuccessStatusCode)
        {
            Failure failure = await FailureAsync(response, cancellation);
            throw new CliException(failure.Error)
            {
                Reason = failure.Reason,
                IsTransient = response.StatusCode is HttpStatusCode.Conflict or HttpStatusCode.ServiceUnavailable or HttpStatusCode.GatewayTimeout,
            };
        }
    }

    private static async Task<Failure> FailureAsync(HttpResponseMessage response, CancellationToken cancellation)
    {
        string body = await response.Content.ReadAsStringAsync(cancellation);
        return body.Length == 0
            ? new($"the daemon answered {(int)response.StatusCode} without a reason: see its log")
            : JsonSerializer.Deserialize(body, ModelJson.Default.Failure) is { Error: not null } failure ? failure : new(body);
    }
}
