namespace MeshNet.Protocol.Paths;

public static class PathProblems
{
    public static readonly ProblemType<(string host, string reason)> NoPath = new(
        "no-path", Severity.Critical, "containers cannot reach those on {host}: {reason}", Remedy.Inspect("meshnet doctor"))
    {
        Delay = TimeSpan.FromSeconds(15),
        MessageHasAdvice = true,
        Help = "The two hosts must use WireGuard, and neither a tunnel between them nor a relay works. Nothing is sent in clear instead. "
            + "A host with a version before 0.7.0 has no path at all. See /usr/share/doc/meshnet/docs/guides/nat.md.",
    };

    public static readonly ProblemType<string> PathMtuUnknown = new(
        DaemonFault.TaskFailed,
        "the path MTU to the other hosts could not be measured, so large packets may get lost ({error})",
        Remedy.Fix("systemctl restart meshnet"))
    {
        Severity = Severity.Warning,
    };

    /// <summary>What to do about a path that drops large packets. Waiting comes first, because the setting limits all paths of a host and ends its probes.</summary>
    public static string NarrowPathRemedy(string mtu) =>
        $"try again in a minute, as hosts find a narrow path by themselves. If it lasts, raise the MTU of the path, or set meshnet.driver.underlay-mtu = {mtu} "
        + "in /etc/meshnet/meshnet.conf on the host behind it and 'systemctl reload meshnet'";

    /// <param name="silent">Hosts that do not answer gossip either have a problem of their own.</param>
    public static IEnumerable<Problem> Of(MeshView view, PathsStatus status, ImmutableSortedSet<NodeId> silent)
    {
        HostPaths paths = new(view);
        return
            from peer in status.Peers
            where peer.Value.Kind == PathKind.None && (paths.IsTooOld(peer.Key) || !silent.Contains(peer.Key))
            let name = view.Nodes[peer.Key].Name
            // A host that is too old cannot gossip either, and that problem must not hide the reason.
            let subject = paths.IsTooOld(peer.Key) ? $"version {name}" : name
            select NoPath.Raise(subject, (host: name, reason: peer.Value.Error));
    }
}
