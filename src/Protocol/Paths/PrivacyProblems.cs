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

    public static IEnumerable<Problem> Of(MeshView view)
    {
        PathPrivacy privacy = new HostPaths(view).Privacy;
        return
            from host in view.Nodes
            where host.Key != view.Self && view.Nodes.ContainsKey(view.Self) && privacy.IsExposed(view.Self, host.Key)
            let name = host.Value.Name
            let reason = TunnelTest.Obstacle(view, view.Self, host.Key)
            select PathInClear.Raise(name, (host: name, reason));
    }
}
