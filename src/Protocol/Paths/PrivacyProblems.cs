namespace MeshNet.Protocol.Paths;

/// <summary>Reports this host's paths that are in clear although others may read them.</summary>
public static class PrivacyProblems
{
    public static readonly ProblemType<(string host, string reason)> PathInClear = new(
        "path-in-clear",
        Severity.Warning,
        "containers' traffic to {host} is still in clear, as it was before the upgrade: {reason}",
        Remedy.Inspect("meshnet node ls"))
    {
        Delay = TimeSpan.FromSeconds(20),
        MessageHasAdvice = true,
        Help = "An upgrade cuts no working path, so this one moves into WireGuard only when its tunnel answers. "
            + "To accept clear text instead, set `overlay.trusted-subnets`.",
    };

    public static readonly ProblemType<string> EarlierVersion = new(
        "path-in-clear-to-earlier-version",
        Severity.Warning,
        "containers' traffic to {host} is in clear, because that host runs an earlier version of MeshNet: update it",
        Remedy.Inspect("meshnet node ls"))
    {
        MessageHasAdvice = true,
        Help = "Until then, only networks with `-o encrypted` are private on this path. To accept clear text, set `overlay.trusted-subnets`.",
    };

    public static readonly ProblemType<(string relay, string host)> RelayReads = new(
        "relay-reads-traffic",
        Severity.Notice,
        "the relay {relay} can read containers' traffic to {host}, because that host runs an earlier version of MeshNet: update it",
        Remedy.Inspect("meshnet node ls"))
    {
        MessageHasAdvice = true,
        Help = "The traffic is inside WireGuard on its way to the relay and from there. Only hosts of 0.3.0 and later also encrypt it for each other.",
    };

    public static IEnumerable<Problem> OfRelays(MeshView view, PathsStatus status) =>
        from peer in status.Peers
        where peer.Value.Relay is { } relay && view.Nodes.ContainsKey(relay) && !new HostPaths(view).Privacy.Follows(peer.Key)
        let name = view.Nodes[peer.Key].Name
        select RelayReads.Raise(name, (relay: view.Nodes[peer.Value.Relay!.Value].Name, host: name));

    public static IEnumerable<Problem> Of(MeshView view)
    {
        PathPrivacy privacy = new HostPaths(view).Privacy;
        return
            from host in view.Nodes
            where host.Key != view.Self && view.Nodes.ContainsKey(view.Self) && privacy.IsExposed(view.Self, host.Key)
            let name = host.Value.Name
            select privacy.KnowJoins(view.Self, host.Key)
                ? PathInClear.Raise(name, (host: name, reason: TunnelTest.Obstacle(view, view.Self, host.Key)))
                : EarlierVersion.Raise(name, name);
    }
}
