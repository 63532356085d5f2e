using MeshNet.Contracts;

namespace MeshNet.Diagnostics.Trace;

/// <summary>The last step of a trace to a URL: one GET request, because a proxy's open port proves little.</summary>
public static class SiteCheck
{
    /// <limit of="Management" beyond="the site counts as failed">Seconds that a trace waits for a site</limit>
    private const int TimeoutSeconds = 10;

    /// <summary>Sends the request to the address that the trace has reached from this host, if it has.</summary>
    public static async Task<TraceReport> AppendAsync(TraceReport report, Uri site, CancellationToken cancellation)
    {
        if (report.Fault is not null)
        {
            return report;
        }

        string shown = site.GetComponents(UriComponents.HttpRequestUrl, UriFormat.UriEscaped);
        string node = report.Ends.From.Node;
        if (report.Steps.LastOrDefault(step => step.Address is not null && step.Node == node) is not { } reached)
        {
            return report with { Unverified = report.Unverified ?? $"{shown} was not requested" };
        }

        Outcome outcome = await RequestAsync(site, IPEndPoint.Parse(reached.Address!), cancellation);
        Problem? fault = outcome.Advice is { } advice
            ? TraceProblems.SiteFails.Raise(site.Host, (shown, outcome.Text, advice))
            : null;
        string? doubt = fault is null && !outcome.IsSuccess ? $"{shown} {outcome.Text}" : null;
        TraceStep step = TraceStep.Of(node, "HTTP request", $"{shown} {outcome.Text}", fault);
        return TraceRun.Report(report.Ends, [.. report.Steps, step], [.. report.Halves], report.Unverified ?? doubt);
    }

    private static async Task<Outcome> RequestAsync(Uri site, IPEndPoint server, CancellationToken cancellation)
    {
        using SocketsHttpHandler handler = new() { AllowAutoRedirect = false, UseProxy = false };
        handler.ConnectCallback = (_, connecting) => ConnectAsync(server, connecting);
        using HttpClient client = new(handler) { Timeout = TimeSpan.FromSeconds(TimeoutSeconds) };
        client.DefaultRequestHeaders.UserAgent.ParseAdd("meshnet-trace");
        try
        {
            using HttpResponseMessage response = await client
                .GetAsync(site, HttpCompletionOption.ResponseHeadersRead, cancellation);
            return Evaluate(response);
        }
        catch (HttpRequestException failure)
        {
            string reason = failure.GetBaseException().Message.TrimEnd('.');
            return failure.HttpRequestError == HttpRequestError.SecureConnectionError
                ? new($"fails in TLS: {reason}", "check that the proxy has a valid certificate for this name")
                : new($"gives no HTTP response: {reason}", "check the URL's scheme and port, and the proxy's log");
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return new($"does not answer within {TimeoutSeconds} s", "see the logs of the proxy and the application");
        }
    }

    private static async ValueTask<Stream> ConnectAsync(IPEndPoint server, CancellationToken cancellation)
    {
        Socket socket = new(server.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await socket.ConnectAsync(server, cancellation);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private static Outcome Evaluate(HttpResponseMessage response)
    {
        string text = $"answers {(int)response.StatusCode} {response.ReasonPhrase}".TrimEnd();
        return (int)response.StatusCode switch
        {
            < 300 => new(text) { IsSuccess = true },
            < 400 => new($"{text}, and the trace does not follow it to {response.Headers.Location}"),
            401 or 403 => new($"{text}, so the site behind that is not tested"),
            < 500 => new(text, "check the URL's path, and that the proxy has a route for this name"),
            502 or 503 or 504 => new(text, "trace from the proxy to its backend: meshnet trace PROXY BACKEND:PORT"),
            _ => new(text, "see the application's log"),
        };
    }

    /// <param name="Advice">Null unless the site has failed.</param>
    private sealed record Outcome(string Text, string? Advice = null)
    {
        public bool IsSuccess { get; init; }
    }
}
