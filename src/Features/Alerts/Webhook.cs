using System.Buffers;
using System.Net.Http.Headers;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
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
    public async Task<string?> PostAsync(string text, CancellationToken cancellation)
    {
        // A redirect would turn the POST into a GET, which succeeds and posts nothing.
        using SocketsHttpHandler handler = new() { AllowAutoRedirect = false };
        using HttpClient http = new(handler) { Timeout = TimeSpan.FromSeconds(TimeoutSeconds) };
        using HttpRequestMessage request = new(HttpMethod.Post, url) { Content = Body(text) };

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
            return answer.IsSuccessStatusCode ? null : $"the server answers with status {(int)answer.StatusCode}";
        }
        catch (HttpRequestException failure)
        {
            return failure.HttpRequestError switch
            {
                HttpRequestError.NameResolutionError => "the server's name does not resolve",
                HttpRequestError.SecureConnectionError => "TLS failed: check the server's certificate",
                HttpRequestError.ConnectionError => "the server cannot be reached",
                _ => "the server sent no valid HTTP answer",
            };
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return $"the server did not answer within {TimeoutSeconds} s";
        }
    }

    /// <summary>Slack reads "text", where three characters are markup, such as for a mention of everybody.</summary>
    private static ByteArrayContent Body(string text)
    {
        ArrayBufferWriter<byte> bytes = new();
        using (Utf8JsonWriter json = new(bytes))
        {
            json.WriteStartObject();
            json.WriteString("text", text.Replace("&", "&amp;").Replace("<", "&lt;").Replace(">", "&gt;"));
            json.WriteString("message", text);
            json.WriteEndObject();
        }

        ByteArrayContent content = new(bytes.WrittenSpan.ToArray());
        content.Headers.ContentType = new MediaTypeHeaderValue("application/json");
        return content;
    }
}
