namespace MeshNet.Protocol.Membership;

/// <summary>The remedy for a quarantine (R9). An abandoned id would remain a dead voter, so the join has to replace it.</summary>
internal static class RejoinAdvice
{
    /// <summary>For a host that cannot know whether it is an old copy, a clone, or an original whose clone announced first.</summary>
    public static string For(NodeId self) =>
        "Until it has rejoined, its containers may fail to resolve names on other hosts, and one that is stopped cannot start again. "
        + "If a copy runs, this host may be the original: then reset the copy first. Here, run 'meshnet reset --force', start the daemon, then run "
        + $"'meshnet join' with '--replace {self.ToShortString()}', and recreate this host's containers. "
        + "Leave out --replace if another machine keeps running under this node id";
}
