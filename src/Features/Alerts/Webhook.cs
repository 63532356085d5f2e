using System.Net.Http.Headers;
using System.Security.Cryptography;
using System.Text;
using MeshNet.Protocol.Alerts;

namespace MeshNet.Features.Alerts;

/// <summary>Posts a text so that ntfy and Slack both show it. No message of this class contains the URL.</summary>
public sealed class Webhook(Uri url)
{
    /// <limit of="Management" beyond="the post is repeated later">Seconds for a webhook's answer</limit>
    public const int TimeoutSeconds = 10;

    public WebhookHosts Hosts { get; } =
        new(Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(url.AbsoluteUri)), 0, 2));

    /// <returns>Why the text was not accepted; null if it was.</returns>
    public async Task<PostFailure?> PostAsync(string text, CancellationToken cancellation)
    {
        // A redirect would turn the POST into a GET, which succeeds and posts nothing.
        using SocketsHttpHandler handler = new() { AllowAutoRedirect = false };
        using HttpClient http = new(handler) { Timeout = TimeSpan.FromSeconds(TimeoutSeconds) };
        using HttpRequestMessage request = new(HttpMethod.Post, url);
        request.Content = new ByteArrayContent(WebhookBody.Encode(text));
        request.Content.Headers.ContentType = new("application/json");

        // ntfy would otherwise show the JSON itself.
        request.Headers.Add("X-Template", "yes");
        request.Headers.Add("X-Message", "{{.message}}");
        if (url.UserInfo.Length > 0)
        {
            byte[] login = Encoding.UTF8.GetBytes(Uri.UnescapeDataString(url.UserInfo));
            request.Headers.Authorization = new("Basic", Convert.ToBase64String(login));
        }

        try
        {
            using HttpResponseMessage answer = await http
                .SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellation);
            int status = (int)answer.StatusCode;
            return answer.IsSuccessStatusCode
                ? null
                : new($"the server answers with status {status}", status, PauseOf(answer.Headers));
        }
        catch (HttpRequestException failure)
        {
            return new(failure.HttpRequestError switch
            {
                HttpRequestError.NameResolutionError => "the server's name does not resolve",
                HttpRequestError.SecureConnectionError =>
                    "TLS failed, as it does if this host does not trust the server's certificate",
                HttpRequestError.ConnectionError => "the server cannot be reached",
                _ => "the server sent no valid HTTP answer",
            });
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return new($"the server did not answer within {TimeoutSeconds} s");
        }
    }

    /// <summary>A date counts from the server's own clock, which may differ from this host's.</summary>
    private static TimeSpan? PauseOf(HttpResponseHeaders headers) =>
        headers.RetryAfter?.Delta ?? (headers.RetryAfter?.Date - headers.Date);
}
