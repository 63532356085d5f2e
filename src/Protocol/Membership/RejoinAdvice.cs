namespace MeshNet.Protocol.Membership;

/// <summary>The remedy for a quarantine (R9).</summary>
internal static class RejoinAdvice
{
    /// <summary>For a host that cannot know whether it is an old copy, a clone, or an original whose clone announced first.</summary>
    public const string Text =
        "Until it has rejoined, no container can start here. If no other machine runs as this host, run "
        + "'meshnet rejoin', and restart the containers that are running. If one does, this host may be the original: "
        + "first run 'meshnet rejoin --clone' on the copy";
}
