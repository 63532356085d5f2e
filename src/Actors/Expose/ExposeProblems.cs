namespace MeshNet.Actors.Expose;

/// <summary>Problems of a host that reaches containers through <c>meshnet network expose</c>.</summary>
public static class ExposeProblems
{
    private static readonly TimeSpan s_delay = TimeSpan.FromSeconds(5);

    public static readonly ProblemType<(string network, string reason)> Unreachable = new(
        "exposed-network-unreachable", Severity.Critical, "this host cannot reach the exposed network {network}: {reason}", Remedy.Inspect("meshnet doctor"))
    {
        Delay = s_delay,
        Help = "Another problem usually names the cause.",
    };

    public static readonly ProblemType<string> DnsFailed = new(
        "host-dns-failed", Severity.Critical, "this host cannot resolve names in meshnet.internal: {reason}", Remedy.Inspect("ss -lnptu"))
    {
        Help = "If another program has the port, set `dns.host-port` and restart the daemon.",
    };

    public static readonly ProblemType<string> ResolvedFailed = new(
        "resolved-failed", Severity.Critical, "systemd-resolved did not take the domain meshnet.internal: {reason}", Remedy.Inspect("resolvectl status"))
    {
        Delay = s_delay,
        Help = "The daemon needs `resolvectl` and D-Bus, and keeps trying.",
    };
}
