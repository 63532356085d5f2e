using System.Net.Http.Headers;
using System.Text;
using System.Text.Json.Nodes;

namespace MeshNet.Docker.Engine;

/// <summary>
/// Adds what Docker.DotNet lacks: a timeout for each kind of call, a clear error for an unreachable engine, and workarounds for fields that the library cannot
/// send or parse.
/// </summary>
internal sealed class EngineTransport(string socketPath, EngineLimits limits) : DelegatingHandler
{
    private const string EventsPath = "/events";
    private const string DescriptionPath = "/info";

    /// <summary>The response header that distinguishes Podman from Docker.</summary>
    private const string PodmanHeader = "Libpod-Api-Version";

    private const int AnswerBytes = 64 << 20;
    private const string Remedy = "start Docker (systemctl start docker) or give the right path with --docker-socket";

    /// <summary>The restart policies that the library knows. It fails to parse a container with any other.</summary>
    private static readonly string[] RestartPolicies = ["", "no", "always", "on-failure", "unless-stopped"];

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        if (!File.Exists(socketPath))
        {
            // A host without Docker retries for ever, and a failed connection costs far more than this check.
            throw new HttpRequestException($"not reachable at {socketPath}: there is no such socket; {Remedy}");
        }

        string path = request.RequestUri!.AbsolutePath;
        if (request.Method == HttpMethod.Post && path == "/networks/create")
        {
            await RefuseDuplicatesAsync(request, cancellationToken);
        }

        bool isRead = request.Method == HttpMethod.Get;
        bool isInspect = isRead && path.StartsWith("/containers/", StringComparison.Ordinal) && path != "/containers/json";
        TimeSpan limit = !isRead ? limits.Change : isInspect ? limits.Inspect : limits.Read;
        using CancellationTokenSource deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(limit);
        HttpResponseMessage? response = null;
        try
        {
            response = await base.SendAsync(request, deadline.Token);
            if (path != EventsPath || !response.IsSuccessStatusCode)
            {
                await response.Content.LoadIntoBufferAsync(AnswerBytes, deadline.Token);
            }

            if (isInspect && response.IsSuccessStatusCode && path.EndsWith("/json", StringComparison.Ordinal))
            {
                await MakeReadableAsync(response, deadline.Token);
            }

            if (path == DescriptionPath && response.IsSuccessStatusCode && response.Headers.Contains(PodmanHeader))
            {
                await NamePodmanAsync(response, deadline.Token);
            }

            return response;
        }
        catch (Exception failure)
        {
            response?.Dispose();
            throw failure switch
            {
                OperationCanceledException when !cancellationToken.IsCancellationRequested => new TimeoutException(
                    $"Docker did not answer {request.Method} {path} within {limit.TotalSeconds:0.###} s: "
                    + "it may be waiting for a lock or for a network plugin; try again later", failure),
                HttpRequestException or IOException => new HttpRequestException(Explain(failure), failure),
                _ => failure,
            };
        }
    }

    /// <summary>Engines before API 1.44 allow duplicate network names unless CheckDuplicate is set; later ones never do.</summary>
    private static async Task RefuseDuplicatesAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        JsonNode body = JsonNode.Parse(await request.Content!.ReadAsByteArrayAsync(cancellationToken))!;
        body["CheckDuplicate"] = true;
        request.Content = Json(body);
    }

    private static async Task MakeReadableAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        JsonObject? container = JsonNode.Parse(await response.Content.ReadAsByteArrayAsync(cancellationToken)) as JsonObject;
        if (container?["HostConfig"] is not JsonObject host || host["RestartPolicy"] is not JsonObject policy)
        {
            return;
        }

        if (policy["Name"] is JsonValue name && name.TryGetValue(out string? word) && RestartPolicies.Contains(word))
        {
            return;
        }

        policy["Name"] = "";
        response.Content = Json(container);
    }

    private static async Task NamePodmanAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        if (JsonNode.Parse(await response.Content.ReadAsByteArrayAsync(cancellationToken)) is JsonObject info)
        {
            info["ServerVersion"] = $"{EngineDescription.Podman} {info["ServerVersion"]}";
            response.Content = Json(info);
        }
    }

    private static ByteArrayContent Json(JsonNode node) => new(Encoding.UTF8.GetBytes(node.ToJsonString()))
    {
        Headers = { ContentType = new MediaTypeHeaderValue("application/json") },
    };

    private string Explain(Exception failure)
    {
        for (Exception? cause = failure; cause is not null; cause = cause.InnerException)
        {
            if (cause is SocketException socket)
            {
                return $"not reachable at {socketPath}: " + socket.SocketErrorCode switch
                {
                    SocketError.ConnectionRefused => $"no Docker daemon listens there; {Remedy}",
                    SocketError.AccessDenied => "access is denied; run as root",
                    _ => $"{socket.Message}; {Remedy}",
                };
            }
        }

        return $"Docker closed the connection at {socketPath} before its response was complete ({failure.Message}): "
            + "it may be restarting; try again";
    }
}
