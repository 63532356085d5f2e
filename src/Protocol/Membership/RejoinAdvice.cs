namespace MeshNet.Protocol.Membership;

/// <summary>The remedy for a quarantine (R9).</summary>
internal static class RejoinAdvice
{
    /// <summary>For a host that cannot know whether it is an old copy, a clone, or an original whose clone announced first.</summary>
    public const string Text =
        "No container can start here until it has a new id, which it takes by itself once no other machine runs as "
        + "this host. If one does, run 'meshnet rejoin --clone' on the one that is the copy";

    public static string OfLaterStart(IPEndPoint address) =>
        $"other hosts know of a later start of this host, at {address}: its state was restored from an older copy, "
        + $"or another machine runs a copy of it. {Text}";
}
