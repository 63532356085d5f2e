namespace MeshNet.Protocol.Edges;

public static class EdgeProblems
{
    public static readonly ProblemType<(string edge, string reason)> Unreachable = new(
        "edge-unreachable",
        Severity.Critical,
        "edge {edge} does not answer this host: {reason}",
        Remedy.Inspect("meshnet edge ls --all"))
    {
        Help = "The server's ports work while any host reaches it. On the server, `wg show` lists the hosts.",
    };

    public static readonly ProblemType<(string edge, string reason)> FileOutdated = new(
        "edge-file-outdated",
        Severity.Warning,
        "the file of edge {edge} {reason}: print a new one with 'meshnet edge renew {edge}', and install it",
        Remedy.Inspect("meshnet edge ls"))
    {
        MessageHasAdvice = true,
        Delay = TimeSpan.FromSeconds(6),
        Help = "A missing host cannot take over the edge's ports, or connect out through it. A removed host can "
            + "receive the edge's visitors until the server has a new file.",
    };

    public static readonly ProblemType<string> RulesMissing = new(
        "edge-rules-missing",
        Severity.Warning,
        "edge {edge} lacks the rules of its newest file: on the server, run 'systemctl restart wg-quick@{edge}'. If "
            + "the file was renewed, first install the output of 'meshnet edge renew {edge}' there",
        Remedy.Inspect("meshnet edge ls"))
    {
        MessageHasAdvice = true,
        Delay = TimeSpan.FromSeconds(2),
        Help = "The server runs an earlier file, or forwards nothing because its nftables rules were flushed.",
    };

    public static readonly ProblemType<(string port, string edge)> PortShadowed = new(
        "edge-port-taken",
        Severity.Critical,
        "port {port} of edge {edge} answers, but the connection reached no host: a program on the server has the port",
        Remedy.Steps("find it on the server with 'ss -lntp' or 'docker ps', and stop it or use another port"))
    {
        Help = "The server's own programs always keep their ports.",
    };

    public static readonly ProblemType<string> NotForwarding = new(
        "edge-not-forwarding",
        Severity.Critical,
        "edge {edge} answers, but forwards nothing, so its ports are closed",
        Remedy.Steps("on the server, run 'sysctl -w net.ipv4.ip_forward=1' and 'systemctl restart wg-quick@{edge}'"))
    {
        Help = "IP forwarding was turned off, or a reload of the server's firewall removed the rules that let the "
            + "tunnel through. Egress lists that name a second edge use that one meanwhile.",
    };

    public static readonly ProblemType<(string port, string edge)> PortClosed = new(
        "edge-port-closed",
        Severity.Critical,
        "port {port} of edge {edge} does not answer from outside, and no visitor has come since",
        Remedy.Steps(
            "open it in the provider's firewall. On the server, check that net.ipv4.ip_forward is 1, and with "
                + "'ss -lntp' that no program has the port"))
    {
        Help = "The test comes from this host's internet connection. If the provider admits only other sources, or "
            + "that connection blocks the port, as many do with 25, the next visitor ends the problem for good.",
    };

    public static ImmutableArray<ProblemType> All =>
        [Unreachable, FileOutdated, RulesMissing, NotForwarding, PortClosed, PortShadowed];

    public static Problem Closed(string edge, string port) => PortClosed.Raise($"{edge} {port}", (port, edge));

    public static Problem Taken(string edge, string port) => PortShadowed.Raise($"{edge} {port}", (port, edge));
}
