using MeshNet.Contracts;
using MeshNet.Daemon.Control;
using MeshNet.Daemon.Http;
using MeshNet.Protocol.Traffic;
using Microsoft.AspNetCore.Routing;

namespace MeshNet.Features.Traffic;

/// <summary>The HTTP routes for the traffic's rates.</summary>
internal sealed class TrafficApi(IMeshControl control) : IFeatureRoutes, IDisposable
{
    /// <summary>Longer than the page's interval and timeout together.</summary>
    private static readonly TimeSpan s_countFor = TimeSpan.FromSeconds(20);

    private readonly SharedAnswers<TrafficReport> _survey = new(TimeSpan.FromSeconds(1));

    public void Map(IEndpointRouteBuilder reading, IEndpointRouteBuilder writing)
    {
        JsonRoutes.Get(reading, TrafficReport.Route, ModelJson.Default.TrafficReport, call =>
                OwnAsync(call.RequestAborted))
            .Describe("Shows the bytes per second of this host's containers, and from each other host");
        JsonRoutes.Get(reading, TrafficReport.SurveyRoute, ModelJson.Default.TrafficReport, call =>
                _survey.GetAsync("", () => SurveyAsync(call.RequestAborted), call.RequestAborted))
            .Describe("Shows the bytes per second of all containers and all pairs of hosts");
    }

    public void Dispose() => _survey.Dispose();

    private static TrafficReport Merge(params IReadOnlyList<TrafficReport> reports) => new(
        [
            .. from one in reports.SelectMany(report => report.Containers)
               where one.Received + one.Sent > 0
               orderby one.Received + one.Sent descending, one.Name, one.Host
               select one,
        ],
        [
            .. from one in reports.SelectMany(report => report.Pairs)
               where one.BytesPerSecond > 0
               orderby one.BytesPerSecond descending, one.From, one.To
               select one,
        ],
        [.. reports.SelectMany(report => report.Gaps).Order(StringComparer.Ordinal)])
    {
        Measuring = reports.Any(report => report.Measuring),
    };

    private async Task<TrafficReport> OwnAsync(CancellationToken cancellation)
    {
        TrafficReading now = await control.Service<IMeshTraffic>().ReadTrafficAsync(s_countFor, cancellation);
        MeshView view = await control.ViewAsync(cancellation);
        string host = Rows.NameOf(view, view.Self);
        IEnumerable<ContainerTrafficRow> containers =
            from one in now.Containers
            select new ContainerTrafficRow(one.Name, host, one.Received.PerSecond ?? 0, one.Sent.PerSecond ?? 0);
        IEnumerable<PairTrafficRow> pairs =
            now.Peers.Select(one => new PairTrafficRow(one.Name, host, one.Received.PerSecond ?? 0));
        ImmutableArray<string> gaps = now.Error is null ? [] : [$"{host} cannot count all its traffic: {now.Error}"];
        return Merge(new TrafficReport([.. containers], [.. pairs], gaps) { Measuring = !now.HasRates });
    }

    private async Task<TrafficReport> SurveyAsync(CancellationToken cancellation)
    {
        try
        {
            return Merge(await control.Hosts
                .AskAllAsync(HostQuestion.Get(TrafficReport.Route), HostAnswers.Timeout, cancellation)
                .Select(ReportOf)
                .ToArrayAsync(cancellation));
        }
        catch (ControlException off) when (off.Code == RefusalCode.Unsupported)
        {
            return Merge(await OwnAsync(cancellation), new([], [], [off.Message]));
        }
    }

    private static TrafficReport ReportOf(HostResult result)
    {
        (TrafficReport? report, string error) = HostAnswers.Read(result, ModelJson.Default.TrafficReport);
        if (report is { Containers.IsDefault: false, Pairs.IsDefault: false, Gaps.IsDefault: false })
        {
            return report;
        }

        string reason = report is null ? error : "its answer is incomplete";
        return new([], [], [$"the traffic of {result.Host.Name} is unknown: {reason}"]);
    }
}
