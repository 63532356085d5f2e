using MeshNet.Contracts;
using MeshNet.Daemon.Control;
using MeshNet.Daemon.Http;
using MeshNet.Daemon.Journal;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using static MeshNet.Contracts.EventRequests;

namespace MeshNet.Daemon.Events;

/// <summary>
/// Serves this host's event journal as JSON, or follows it as server-sent events (HTML standard, 9.2). A disconnected client resumes with <c>Last-Event-ID</c>, as
/// browsers do automatically. Also serves all hosts' journals as one stream.
/// </summary>
public static class EventRoutes
{
    private const string AfterKey = "after";

    private static readonly RouteParameter s_since = new(SinceKey, "A time, or how long ago", "10m");

    /// <summary>An idle stream repeats its last event id, so that each side detects a dead connection.</summary>
    private static readonly TimeSpan HeartbeatInterval = TimeSpan.FromSeconds(10);

    public static void Map(IEndpointRouteBuilder routes, IMeshControl control)
    {
        RequestDelegate events = context => IsStream(context.Request)
            ? FollowAsync(context, control.Events)
            : context.Response.WriteAsJsonAsync(
                [.. Read(context.Request, control.Events) ?? control.Events.All()], ModelJson.Default.EventRowArray, cancellationToken: context.RequestAborted);
        routes.MapGet(PathOfHost, events).AsStream().Returns<EventRow[]>().Returns<string>(StreamType)
            .Describe("Lists or streams this host's events", s_since, new(AfterKey, "Only events after the one with this number", "0") { Type = "integer" })
            .WithDescription("With `Accept: text/event-stream` the response is an endless stream of server-sent events; `Last-Event-ID` resumes one.");
    }

    public static void MapAll(IEndpointRouteBuilder routes, IMeshControl control)
    {
        RequestDelegate events = context =>
        {
            RequireOnly(context.Request, SinceKey);
            return FollowAllAsync(context, end => new MeshEvents(control).ReadAsync(context.Request.Query[SinceKey], end));
        };
        routes.MapGet(PathOfAll, events).AsStream().Returns<string>(StreamType).Describe("Streams the events of all hosts", s_since);
    }

    internal static void MapRecent(IEndpointRouteBuilder routes, RecentEvents recent)
    {
        RequestDelegate events = context =>
        {
            RequireOnly(context.Request);
            return FollowAllAsync(context, recent.ReadAsync);
        };
        routes.MapGet("/meshnet/survey/events", events).AsStream().Returns<string>(StreamType).Describe("Streams the latest events of all hosts")
            .WithDescription("Starts with up to 200 past events. One that every host reports is sent once. A slow client misses events; `/meshnet/events/all` loses none.");
    }

    private static bool IsStream(HttpRequest request) =>
        request.GetTypedHeaders().Accept.Any(accepted => accepted.MediaType.Equals(StreamType, StringComparison.OrdinalIgnoreCase));

    /// <summary>The requested events; null if the request names no starting point.</summary>
    private static ImmutableArray<EventRow>? Read(HttpRequest request, EventJournal journal)
    {
        RequireOnly(request, SinceKey, AfterKey);
        string last = request.Headers[LastEventId].ToString();
        return last.Length > 0 ? journal.After(Number(last))
            : request.Query.ContainsKey(AfterKey) ? journal.After(Number(request.Query[AfterKey].ToString()))
            : request.Query.ContainsKey(SinceKey) ? journal.Since(request.Query[SinceKey].ToString())
            : null;
    }

    private static void RequireOnly(HttpRequest request, params string[] known)
    {
        if (request.Query.Keys.FirstOrDefault(key => !known.Contains(key)) is { } unknown)
        {
            throw ControlException.BadRequest($"{request.Path} takes no parameter '{unknown}'");
        }
    }

    private static ulong Number(string text) => ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out ulong number)
        ? number
        : throw ControlException.BadRequest($"'{text}' is not an event number");

    private static Task FollowAsync(HttpContext context, EventJournal journal)
    {
        // Read the last number first, so that events added meanwhile are not lost.
        ulong last = journal.Last;
        ImmutableArray<EventRow> events = Read(context.Request, journal) ?? [];
        return StreamAsync(context, async end =>
        {
            while (true)
            {
                string text = events.IsEmpty ? $"id: {last}\n\n" : string.Concat(events.Select(row => $"id: {row.Number}\n{Show(row)}"));
                await WriteAsync(context, text, end);
                last = events.IsEmpty ? last : events[^1].Number;
                await journal.WaitAsync(last, HeartbeatInterval, end);
                events = journal.After(last);
            }
        });
    }

    private static Task FollowAllAsync(HttpContext context, Func<CancellationToken, IAsyncEnumerable<ImmutableArray<EventRow>>> read) => StreamAsync(context, async end =>
    {
        await foreach (ImmutableArray<EventRow> events in read(end))
        {
            // Keep-alive: an SSE comment, which clients ignore.
            await WriteAsync(context, events.IsEmpty ? ":\n\n" : string.Concat(events.Select(Show)), end);
        }
    });

    private static string Show(EventRow row) => $"event: {row.Kind}\ndata: {EventJson.Line(row)}\n\n";

    /// <param name="produce">Writes until it is cancelled.</param>
    private static async Task StreamAsync(HttpContext context, Func<CancellationToken, Task> produce)
    {
        context.Response.ContentType = StreamType;
        context.Response.Headers.CacheControl = "no-store";
        CancellationToken stopping = context.RequestServices.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
        using CancellationTokenSource end = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted, stopping);
        try
        {
            await produce(end.Token);
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            // The daemon is stopping. The client reconnects and resumes.
        }
    }

    private static async Task WriteAsync(HttpContext context, string text, CancellationToken cancellation)
    {
        await context.Response.WriteAsync(text, cancellation);
        await context.Response.Body.FlushAsync(cancellation);
    }
}
