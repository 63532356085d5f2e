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
        "edge {edge} lacks the rules of its newest file: install the output of 'meshnet edge renew {edge}' there, "
            + "and restart its tunnel",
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
        Help = "Only `meshnet trace` reports this. The server's own programs always keep their ports.",
    };

    public static ImmutableArray<ProblemType> All => [Unreachable, FileOutdated, RulesMissing, PortShadowed];
}
