using MeshNet.Protocol.Paths;

namespace MeshNet.Actors.Paths;

/// <summary>Turns the state of <see cref="PathProber"/> into problems, and logs the changes of paths.</summary>
internal sealed class PathFindings(ILoggingAdapter log)
{
    private ImmutableSortedDictionary<NodeId, PeerStatus> _logged = ImmutableSortedDictionary<NodeId, PeerStatus>.Empty;
    private ImmutableArray<Problem> _warned = [];

    /// <summary>As of the last update.</summary>
    public ImmutableArray<Problem> Problems { get; private set; } = [];

    /// <param name="view">The view that the tunnels in <paramref name="state"/> follow.</param>
    /// <param name="underlay">Null while only tunnels are probed.</param>
    /// <param name="mtuError">Why path MTU discovery fails; null if it does not.</param>
    public void Update(PathState state, MeshView view, ChangeUnderlay? underlay, int wireGuardPort, string? mtuError)
    {
        ImmutableArray<Problem> warnings =
        [
            // One problem for each kind of path: one firewall rule blocks the paths to all hosts.
            .. state.Blocked.Where(blocked => view.Nodes.ContainsKey(blocked.Peer)).GroupBy(blocked => blocked.Path).OrderBy(same => same.Key).Select(same => same.Key switch
            {
                ProbePath.Vxlan => DataPathProblems.VxlanBlocked.Raise(
                    "vxlan", (port: $"{underlay?.VxlanPort}", where: Where(view, same))),
                ProbePath.WireGuard => DataPathProblems.WireGuardBlocked.Raise(
                    "wireguard", (port: $"{wireGuardPort}", where: Where(view, same))),
                _ => DataPathProblems.DirectBlocked.Raise("", Where(view, same)),
            }),
            .. mtuError is not null && state.Tunnels is not null && underlay?.LinkMtu is not null ? [PathProblems.PathMtuUnknown.Raise("", mtuError)] : (Problem[])[],
        ];
        foreach (Problem problem in warnings.Except(_warned))
        {
            log.Warning("{0}", problem);
        }

        Problems = _warned = warnings;
        if (state.Tunnels is { } status)
        {
            Problems = [.. warnings, .. PathProblems.Of(view, status, state.Silent)];
            Log(status, view);
        }
    }

    private static string Where(MeshView view, IEnumerable<BlockedPath> blocked) => string.Join(
        ", and ",
        from path in blocked
        group view.Nodes[path.Peer].Name by (path.IsInbound, path.IsOutbound) into same
        let hosts = Printable.List([.. same.Order(StringComparer.Ordinal)])
        orderby same.Key
        select !same.Key.IsOutbound ? $"from {hosts} to this host" : same.Key.IsInbound ? $"in both directions between this host and {hosts}" : $"from this host to {hosts}");

    private void Log(PathsStatus status, MeshView view)
    {
        foreach ((NodeId peer, PeerStatus path) in status.Peers)
        {
            PeerStatus? former = _logged.GetValueOrDefault(peer);
            if ((path.Kind, path.Relay) != (former?.Kind ?? PathKind.None, former?.Relay) && (path.IsTunnelled || former?.IsTunnelled == true))
            {
                log.Info("the path to host {0} is {1}", new About(view.Nodes[peer].Name).Says(view.Nodes[peer].Name), path switch
                {
                    { Relay: { } relay } => $"relayed by {view.Nodes.GetValueOrDefault(relay)?.Name}",
                    { Kind: PathKind.None } => "down",
                    _ => $"{path.Kind.ToString().ToLowerInvariant()}, to {path.Address}",
                });
            }
        }

        _logged = status.Peers;
    }
}
