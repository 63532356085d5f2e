using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using MeshNet.Contracts;
using MeshNet.Daemon.Control;
using MeshNet.Daemon.Http;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace MeshNet.Daemon.AkkaManagement;

/// <summary>
/// The read routes of Akka Management's HTTP API, in the same format, so that Akka cluster monitoring works for a mesh. Without <see cref="ClusterCommands"/>, other
/// methods get 405, as is Akka's default.
/// </summary>
public static class ClusterRoutes
{
    /// <summary>The rest of the path is the address, either literal (with its two slashes) or escaped.</summary>
    internal const string MemberPath = "/cluster/members/{**address}";

    internal const string PlainText = "text/plain; charset=utf-8";


    internal static readonly RouteParameter MemberAddress = new("address", "`akka://meshnet@HOST:PORT` or `meshnet@HOST:PORT`", "akka://meshnet@192.0.2.10:7947");

    /// <summary>As in Akka. Proxies close idle connections after about a minute.</summary>
    private static readonly TimeSpan Heartbeat = TimeSpan.FromSeconds(10);

    public static void Map(IEndpointRouteBuilder routes, IMeshControl control)
    {
        RequestDelegate members = context => MembersAsync(context, control);
        RequestDelegate member = context => MemberAsync(context, control);
        RequestDelegate events = context => StreamAsync(context, control);
        RequestDelegate seeds = context => SeedsAsync(context, control);
        RequestDelegate ready = context => ReadyAsync(context, control);
        RequestDelegate alive = _ => Task.CompletedTask;
        routes.MapGet("/cluster/members", members).Returns<ClusterMembers>().Describe("Lists the members");
        routes.MapGet(MemberPath, member).Returns<ClusterMember>().Describe("Shows a member", MemberAddress);
        routes.MapGet("/cluster/domain-events", events).AsStream().Returns<string>(EventRequests.StreamType)
            .Describe("Streams membership events in Akka's format", new RouteParameter("type", "Event types or groups; default: all", "MemberEvent") { Type = "array" })
            .WithDescription("Server-sent events: first the current state, then each change. An idle stream gets a comment every 10 s. A slow client is disconnected.");
        routes.MapGet("/bootstrap/seed-nodes", seeds).Returns<SeedNodes>().Describe("Lists members that a new host can join");
        routes.MapGet("/ready", ready).Describe(
            "Readiness check: 200 while this host is in a mesh, accepts work and is not drained, otherwise 500");
        routes.MapGet("/health", ready).Describe("The same as /ready");
        routes.MapGet("/alive", alive).Describe("Liveness check: 200 while the daemon responds");
    }

    private static async Task MembersAsync(HttpContext context, IMeshControl control)
    {
        MembershipView view = await control.MembersAsync(context.RequestAborted);
        await WriteAsync(context, ClusterView.Members(view), ClusterJson.Default.ClusterMembers);
    }

    private static async Task MemberAsync(HttpContext context, IMeshControl control)
    {
        MembershipView view = await control.MembersAsync(context.RequestAborted);
        await WriteAsync(context, ClusterView.Show(Meant(context, view)), ClusterJson.Default.ClusterMember);
    }

    private static async Task SeedsAsync(HttpContext context, IMeshControl control)
    {
        MembershipView view = await control.MembersAsync(context.RequestAborted);
        await WriteAsync(context, ClusterView.Seeds(view), ClusterJson.Default.SeedNodes);
    }

    private static async Task StreamAsync(HttpContext context, IMeshControl control)
    {
        ImmutableSortedSet<string> wanted = DomainEvents.Wanted(context.Request.Query["type"]);
        EventStream<MembershipView> stream = new(Heartbeat);
        using IDisposable watch = control.WatchMembers(view =>
        {
            if (view is not null)
            {
                stream.Tell(view);
            }

            if (view is null || DomainEvents.HasLeft(view))
            {
                stream.End();
            }
        });
        // Otherwise an open stream would delay shutdown.
        using CancellationTokenRegistration stopping =
            context.RequestServices.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping.Register(stream.End);
        MembershipView? previous = null;
        await stream.SendAsync(context, view =>
        {
            DomainEvent[] changes = [.. DomainEvents.Between(previous, view).Where(happened => wanted.Contains(happened.Type))];
            previous = view;
            return changes.Select(happened => new StreamedEvent(happened.Type, JsonSerializer.Serialize(happened, ClusterJson.Default.DomainEvent)));
        });
    }

    /// <summary>These routes report errors in Akka's format.</summary>
    internal static bool IsAkkaRoute(PathString path) =>
        path.StartsWithSegments("/cluster", StringComparison.Ordinal) || path.StartsWithSegments("/bootstrap", StringComparison.Ordinal);

    /// <summary>Health checks get a status code and a line of plain text.</summary>
    internal static bool IsHealthCheck(PathString path) => path.Value is "/ready" or "/health" or "/alive";

    /// <summary>The member that the request's path names.</summary>
    internal static Member Meant(HttpContext context, MembershipView view)
    {
        string address = Uri.UnescapeDataString((string?)context.GetRouteValue("address") ?? "");
        return ClusterView.Find(view, address) ?? throw ControlException.NotFound($"Member [{address}] not found");
    }

    private static async Task ReadyAsync(HttpContext context, IMeshControl control)
    {
        StatusReport status = await control.StatusAsync(context.RequestAborted);
        if (status.State != HostState.Ready || status.Drain.Length > 0)
        {
            string state = status.State == HostState.Ready ? "drained" : status.State;
            context.Response.StatusCode = StatusCodes.Status500InternalServerError;
            context.Response.ContentType = PlainText;
            await context.Response.WriteAsync($"Not Healthy: this host is {state}", context.RequestAborted);
        }
    }

    internal static Task WriteAsync<T>(HttpContext context, T value, JsonTypeInfo<T> type) =>
        context.Response.WriteAsJsonAsync(value, type, cancellationToken: context.RequestAborted);
}
