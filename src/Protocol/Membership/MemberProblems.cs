namespace MeshNet.Protocol.Membership;

public static class MemberProblems
{
    public static readonly ProblemType Unreachable = new(
        "host-unreachable", Severity.Warning, "{host} ({address}) is unreachable. If only its daemon is down, its containers still work", "meshnet doctor")
    {
        Delay = TimeSpan.FromSeconds(3),
        HasOwnEvent = true,
        Help = "The host answers no gossip: it is off, its daemon is down, or a firewall is in between. See /usr/share/doc/meshnet/docs/operations/troubleshooting.md.",
    };

    public static readonly ProblemType Cloned = new(
        "host-cloned", Severity.Critical, "{reason}", "meshnet node ls")
    {
        MessageHasAdvice = true,
        Help = "Two machines use one host id. Reset the copy, or switch it off. The host in quarantine may be the original. See "
            + "/usr/share/doc/meshnet/docs/operations/recover.md.",
    };

    public static readonly ProblemType MeshFull = new(
        "mesh-full", Severity.Warning, "{reason}", "meshnet node ls")
    {
        MessageHasAdvice = true,
        Help = "A host is not accepted, because the mesh has reached its limit of members. Remove hosts that are gone.",
    };
}
