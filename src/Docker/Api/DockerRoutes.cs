using System.Buffers;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.RegularExpressions;
using MeshNet.Contracts;
using Microsoft.AspNetCore.Http;

namespace MeshNet.Docker.Api;

/// <summary>Answers the calls of Docker's Engine API that service discovery needs, for the containers of all hosts, and refuses all others.</summary>
/// <param name="watch">Starts passing views to a callback, and null at the end; throws <see cref="ControlException"/> if this host is in no mesh.</param>
public sealed partial class DockerRoutes(Action<Action<MeshView?>> watch, TimeProvider time)
{
    /// <summary>What <see cref="RouteAsync"/> serves, for its refusal and the manual.</summary>
    public static readonly (string Path, string[] Parameters, string[] Filters)[] Calls =
    [
        ("/_ping", [], []),
        ("/version", [], []),
        ("/containers/json", ["all", "limit"], DockerQueries.ContainerFilters),
        ("/containers/ID/json", [], []),
        ("/networks", [], DockerQueries.NetworkFilters),
        ("/events", ["since", "until"], DockerQueries.EventFilters),
    ];

    /// <summary>A long response is sent in pieces of this size, so that a slow client holds little memory.</summary>
    private const int PieceBytes = 32 * 1024;

    /// <summary>An <c>until</c> may be further away than a timer can wait.</summary>
    private static readonly TimeSpan s_waitMax = TimeSpan.FromHours(1);
    private static readonly JsonWriterOptions s_json = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private readonly Lock _gate = new();
    private CatalogFeed? _feed;

    public async Task ServeAsync(HttpContext context)
    {
        HttpResponse response = context.Response;
        response.Headers["Api-Version"] = DockerJson.ApiVersion;
        response.Headers["Ostype"] = "linux";
        response.ContentType = "application/json";
        try
        {
            await RouteAsync(context);
        }
        catch (ControlException refusal)
        {
            // Never an empty list: at an error a proxy keeps its routes and retries.
            bool isOutside = refusal.Code == RefusalCode.NotInMesh;
            response.StatusCode = isOutside ? StatusCodes.Status503ServiceUnavailable : refusal.Status;
            WriteLine(response, json => DockerJson.WriteError(json, refusal.Message));
        }
    }

    private async Task RouteAsync(HttpContext context)
    {
        (HttpRequest request, HttpResponse response) = (context.Request, context.Response);
        string path = VersionPrefix().Replace(request.Path.Value ?? "", "");
        switch (request.Method, path.Split('/', StringSplitOptions.RemoveEmptyEntries))
        {
            case ("GET" or "HEAD", ["_ping"]):
                (response.ContentType, response.ContentLength) = ("text/plain; charset=utf-8", 2);
                await response.WriteAsync("OK", context.RequestAborted);
                break;
            case ("GET", ["version"]):
                WriteLine(response, DockerJson.WriteVersion);
                break;
            case ("GET", ["containers", "json"]):
                await ListContainersAsync(context);
                break;
            case ("GET", ["containers", string reference, "json"]):
                MeshContainer container = DockerQueries.Container(await Feed().SnapshotAsync(context.RequestAborted), reference);
                WriteLine(response, json => DockerJson.WriteInspection(json, container));
                break;
            case ("GET", ["networks"]):
                Func<NetworkView, bool> isWanted = DockerQueries.Networks(Parameter(context, "filters"));
                CatalogSnapshot snapshot = await Feed().SnapshotAsync(context.RequestAborted);
                await WriteListAsync(context, snapshot.Networks.Where(isWanted), DockerJson.WriteNetwork);
                break;
            case ("GET", ["events"]):
                await StreamEventsAsync(context);
                break;
            default:
                throw ControlException.Forbidden(
                    $"{request.Method} {Printable.Shorten(path)} is not allowed: this is MeshNet's read-only Docker API, which serves only GET "
                    + $"{string.Join(", ", Calls.Select(call => call.Path))}. Use Docker's own socket for anything else");
        }
    }

    /// <summary>Started by the first client, so that a host without one does no work for this API.</summary>
    private CatalogFeed Feed()
    {
        lock (_gate)
        {
            if (_feed is null or { HasEnded: true })
            {
                CatalogFeed feed = new(time);
                watch(feed.Follow);
                _feed = feed;
            }

            return _feed;
        }
    }

    private async Task ListContainersAsync(HttpContext context)
    {
        string text = Parameter(context, "limit");
        int limit = text.Length == 0 ? 0
            : int.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out int number) ? number
            : throw ControlException.BadRequest($"invalid limit '{Printable.Shorten(text)}': give a whole number");
        bool all = limit > 0 || Parameter(context, "all").ToUpperInvariant() is not ("" or "0" or "NO" or "FALSE" or "NONE");
        Func<MeshContainer, bool> isWanted = DockerQueries.Containers(Parameter(context, "filters"), all);
        CatalogSnapshot snapshot = await Feed().SnapshotAsync(context.RequestAborted);
        await WriteListAsync(context, snapshot.Containers.Values.Where(isWanted).Take(limit > 0 ? limit : int.MaxValue), DockerJson.WriteSummary);
    }

    /// <summary>The stream ends if the client falls behind or this host leaves the mesh. Clients then reconnect and list again.</summary>
    private async Task StreamEventsAsync(HttpContext context)
    {
        Func<DockerEvent, bool> isWanted = DockerQueries.Events(Parameter(context, "filters"));
        DateTimeOffset? since = DockerQueries.Time("since", Parameter(context, "since"));
        DateTimeOffset? until = DockerQueries.Time("until", Parameter(context, "until"));
        CatalogFeed feed = Feed();
        await feed.SnapshotAsync(context.RequestAborted);
        EventBatch? batch = feed.Read(null);
        IEnumerable<DockerEvent> events = batch is null || (since ?? until) is null ? [] : batch.Events.Where(past => since is null || past.Time >= since);
        while (batch is not null)
        {
            foreach (DockerEvent happened in events.Where(one => isWanted(one) && (until is null || one.Time <= until)))
            {
                WriteLine(context.Response, json => DockerJson.WriteEvent(json, happened));
                await FlushAsync(context);
            }

            // Clients wait for the headers before the first event.
            await FlushAsync(context);
            TimeSpan left = (until - feed.Now) ?? s_waitMax;
            if (left <= TimeSpan.Zero && !batch.More.IsCompleted)
            {
                return;
            }

            await batch.More.WaitAsync(TimeSpan.FromTicks(Math.Clamp(left.Ticks, 0, s_waitMax.Ticks)), time, context.RequestAborted)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            batch = feed.Read(batch.Position);
            events = batch?.Events ?? [];
        }
    }

    private static string Parameter(HttpContext context, string name) => context.Request.Query[name].FirstOrDefault() ?? "";

    private static async Task WriteListAsync<T>(HttpContext context, IEnumerable<T> items, Action<Utf8JsonWriter, T> write)
    {
        using Utf8JsonWriter json = new(context.Response.BodyWriter, s_json);
        json.WriteStartArray();
        long sent = 0;
        foreach (T item in items)
        {
            write(json, item);
            if (json.BytesCommitted + json.BytesPending - sent >= PieceBytes)
            {
                json.Flush();
                sent = json.BytesCommitted;
                await FlushAsync(context);
            }
        }

        json.WriteEndArray();
    }

    private static void WriteLine(HttpResponse response, Action<Utf8JsonWriter> write)
    {
        using (Utf8JsonWriter json = new(response.BodyWriter, s_json))
        {
            write(json);
        }

        response.BodyWriter.Write("\n"u8);
    }

    private static async Task FlushAsync(HttpContext context)
    {
        context.RequestAborted.ThrowIfCancellationRequested();
        await context.Response.BodyWriter.FlushAsync(context.RequestAborted);
    }

    [GeneratedRegex("^/v[0-9.]+(?=/)")]
    private static partial Regex VersionPrefix();
}
