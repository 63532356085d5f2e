using System.Text.Json.Serialization.Metadata;
using MeshNet.Contracts;
using MeshNet.Daemon.Control;
using MeshNet.Daemon.Events;
using MeshNet.Daemon.Http;
using MeshNet.Diagnostics.Trace;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace MeshNet.Daemon.Api;

/// <summary>
/// The mesh-wide queries of the <see cref="WebPage.PageRoutes">web page</see>. Read access is enough: they change nothing, reveal no secret, and many readers cause no
/// more load than one.
/// </summary>
internal sealed class MeshWideQuery(IMeshControl control) : IDisposable
{
    /// <summary>A host takes two seconds to probe its paths.</summary>
    private static readonly TimeSpan PathProbeTimeout = TimeSpan.FromSeconds(5);

    private readonly SharedAnswers<ProblemRow[]> _problems = new(TimeSpan.FromSeconds(4));
    private readonly SharedAnswers<PathRow[]> _paths = new(TimeSpan.FromSeconds(4));

    /// <summary>Traces are not cached, so that the effect of a fix shows at once.</summary>
    private readonly SharedAnswers<TraceReport> _traces = new(TimeSpan.Zero);

    private readonly RecentEvents _events = new(control);

    public void Map(IEndpointRouteBuilder routes)
    {
        EventRoutes.MapRecent(routes, _events);
        JsonRoutes.Get(routes, "/meshnet/survey/problems", ModelJson.Default.ProblemRowArray, context =>
            _problems.GetAsync("", () => ProblemsAsync(context.RequestAborted), context.RequestAborted))
            .Describe("Lists the problems of all hosts")
            .WithDescription("Cached: the hosts are queried at most every 4 s, however many clients ask.");
        JsonRoutes.Get(routes, "/meshnet/survey/ways/{host}", ModelJson.Default.PathRowArray, context =>
        {
            string host = JsonRoutes.Value(context, "host");
            return _paths.GetAsync(host, () => ProbePathsAsync(host, context.RequestAborted), context.RequestAborted);
        })
            .Describe("Shows which paths between a host and all others are open", new RouteParameter("host", "The host's name or id", "docker-node1"))
            .WithDescription("Cached for 4 s. A probe takes two seconds, and one host is probed at a time. "
                + "Empty if the host does not respond.");
        JsonRoutes.Get(routes, "/meshnet/survey/trace/{from}/{to}", ModelJson.Default.TraceReport, context =>
        {
            (string from, string to) = (JsonRoutes.Value(context, "from"), JsonRoutes.Value(context, "to"));
            return _traces.GetAsync($"{from}/{to}", () => TraceAsync(from, to, context.RequestAborted), context.RequestAborted);
        })
            .Describe("Traces the path between two containers and names the first fault", RouteParameter.From, RouteParameter.To)
            .WithDescription("One trace runs at a time. Takes some seconds if the containers cannot reach each other.");
    }

    public void Dispose()
    {
        _problems.Dispose();
        _paths.Dispose();
        _traces.Dispose();
        _events.Dispose();
    }

    /// <summary>Groups identical problems, those reported by the most hosts first.</summary>
    private async Task<ProblemRow[]> ProblemsAsync(CancellationToken cancellation)
    {
        List<(ProblemDetail Problem, string Host)> found = [];
        await foreach (HostResult result in control.Hosts
            .AskAllAsync(HostQuestion.Get("/meshnet/status"), HostAnswers.Timeout, cancellation))
        {
            (StatusReport? status, string error) = HostAnswers.Read(result, ModelJson.Default.StatusReport);
            // An unreachable host is already reported by the others.
            IEnumerable<ProblemDetail> problems = status is not null ? status.ProblemDetails : result.Host.Status == MemberStatus.Alive ? [ProblemDetail.OfText(error)] : [];
            found.AddRange(problems.Select(problem => (problem, result.Host.Name)));
        }

        return
        [
            .. found.GroupBy(report => report.Problem, report => report.Host)
                .Select(said => new ProblemRow(said.Key.Text, [.. said.Distinct().Order(StringComparer.Ordinal)], said.Key.Code, said.Key.Remedy))
                .OrderByDescending(problem => problem.Hosts.Length)
                .ThenBy(problem => problem.Text, StringComparer.Ordinal),
        ];
    }

    private async Task<PathRow[]> ProbePathsAsync(string host, CancellationToken cancellation)
    {
        HostResult result = await control.Hosts.AskAsync(host, HostQuestion.Get("/meshnet/paths"), PathProbeTimeout, cancellation);
        return HostAnswers.Read(result, ModelJson.Default.PathRowArray).Answer ?? [];
    }

    private async Task<TraceReport> TraceAsync(string from, string to, CancellationToken cancellation)
    {
        TraceEnds ends = await TraceEndsQuery.FindAsync(control, from, to, cancellation);
        TraceHosts hosts = new(control.Hosts, cancellation);
        return await TraceRun.FollowAsync(ends, hosts, DaemonFeature.TracesOf(control.Features));
    }

    private sealed class TraceHosts(IMeshHosts hosts, CancellationToken cancellation) : ITraceHosts
    {
        public async Task<(T? Answer, string Error)> AskAsync<T>(TraceEnd at, string route, JsonTypeInfo<T> type)
            where T : class
        {
            HostQuestion question = HostQuestion.Get($"/meshnet/{route}");
            return HostAnswers.Read(
                await hosts.AskAsync(at.Node, question, TraceRun.Timeout, cancellation), type);
        }
    }
}
