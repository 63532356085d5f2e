using System.Diagnostics;
using MeshNet.Contracts;
using MeshNet.Contracts.Client;

namespace MeshNet.Cli.Top;

/// <summary>A snapshot of the status of all hosts. Rates are computed from two samples.</summary>
/// <param name="Timestamp">A <see cref="Stopwatch"/> timestamp.</param>
/// <param name="Reports">By node id. Hosts that did not answer are missing.</param>
internal sealed record TopSample(
    long Timestamp, StatusReport Status, NodeRow[] Nodes, NetworkRow[] Networks, ImmutableSortedDictionary<string, StatusReport> Reports)
{
    /// <summary>A slower host shows no rates for that refresh.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    public TrafficReport Traffic { get; init; } = new([], [], []) { Measuring = true };

    public static async Task<TopSample> TakeAsync(DaemonClient daemon, CancellationToken cancellation)
    {
        Task<NodeRow[]> nodes = daemon.GetAsync("/meshnet/nodes", ModelJson.Default.NodeRowArray, cancellation);
        Task<NetworkRow[]> networks = daemon.GetAsync("/meshnet/networks", ModelJson.Default.NetworkRowArray, cancellation);
        Task<StatusReport> status = daemon.GetAsync("/meshnet/status", ModelJson.Default.StatusReport, cancellation);
        Task<TrafficReport> traffic =
            daemon.GetAsync(TrafficReport.SurveyRoute, ModelJson.Default.TrafficReport, cancellation);
        await Task.WhenAll(nodes, networks, status, traffic);
        StatusReport own = await status;
        ImmutableSortedDictionary<string, StatusReport> reports = (await OthersAsync(daemon, cancellation)).SetItem(own.NodeId, own);
        return new(Stopwatch.GetTimestamp(), own, await nodes, await networks, reports) { Traffic = await traffic };
    }

    private static async Task<ImmutableSortedDictionary<string, StatusReport>> OthersAsync(DaemonClient daemon, CancellationToken cancellation)
    {
        ImmutableSortedDictionary<string, StatusReport> reports = ImmutableSortedDictionary.Create<string, StatusReport>(StringComparer.Ordinal);
        await foreach (HostReply<StatusReport> reply in HostReplies
            .AskAsync(daemon, "status", null, ModelJson.Default.StatusReport, Timeout, cancellation))
        {
            reports = reply.Answer is { } report ? reports.SetItem(reply.Line.Node, report) : reports;
        }

        return reports;
    }
}
