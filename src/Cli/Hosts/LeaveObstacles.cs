using MeshNet.Contracts;
using MeshNet.Contracts.Client;

namespace MeshNet.Cli.Hosts;

/// <summary>Everything that keeps this host from leaving. The daemon decides, but its refusal names only the first obstacle.</summary>
internal static class LeaveObstacles
{
    /// <summary>Whether the daemon refused because of an obstacle, as opposed to another command in progress or a failure.</summary>
    public static bool Explain(CliException refusal) => refusal.Reason is "in-use" or "not-ready" or "unavailable";

    public static async Task<string[]> FindAsync(DaemonClient daemon, CancellationToken cancellation) =>
    [
        .. Of(
            await daemon.GetAsync("/meshnet/nodes", ModelJson.Default.NodeRowArray, cancellation),
            await daemon.GetAsync("/meshnet/endpoints", ModelJson.Default.EndpointRowArray, cancellation),
            await daemon.GetAsync("/meshnet/epoch", ModelJson.Default.EpochRow, cancellation)),
    ];

    public static IEnumerable<string> Of(NodeRow[] nodes, EndpointRow[] endpoints, EpochRow epoch)
    {
        EndpointRow[] own = [.. endpoints.Where(endpoint => nodes.Any(node => node.Self && node.Name == endpoint.Node))];
        if (Names(own.Where(endpoint => !endpoint.IsHost && !endpoint.IsClient).Select(endpoint => endpoint.Name)) is { } containers)
        {
            yield return $"it still has containers on networks of the mesh ({containers}), so remove them";
        }

        if (Names(own.Where(endpoint => endpoint.IsHost).Select(endpoint => endpoint.Network)) is { } networks)
        {
            yield return $"it still exposes networks ({networks}), so run 'meshnet network unexpose' for each";
        }

        if (Names(own.Where(endpoint => endpoint.IsClient).Select(endpoint => endpoint.Name)) is { } clients)
        {
            yield return $"it still has WireGuard clients ({clients}), so run 'meshnet client rm' for each";
        }

        if (Names(epoch.Removals.Where(removal => !removal.Settled).Select(removal => removal.Name)) is { } removed)
        {
            yield return $"the removal of {removed} is not finished, so see 'meshnet node ls' for what it is waiting for";
        }

        NodeRow[] away = [.. nodes.Where(node => node is { Voter: true, Status: "dead" })];
        if (nodes.Any(node => node is { Self: true, Voter: true }) && away.Length * 2 >= epoch.Voters && Names(away.Select(node => node.Name)) is { } voters)
        {
            yield return $"leaving needs a majority of the voters, so bring back the unreachable ones ({voters})";
        }
    }

    private static string? Names(IEnumerable<string> names) => names.Distinct().ToArray() is [_, ..] some ? Printable.List(some) : null;
}
