namespace MeshNet.Features.Import;

public static class ImportProblems
{
    public static readonly ProblemType<(string network, string reason)> Unfinished = new(
        "import-unfinished",
        Severity.Critical,
        "the containers of network {network} may be stopped or disconnected: {reason}",
        Remedy.Steps("correct that, and the daemon goes on by itself"))
    {
        Help = "The daemon is restoring a bridge after an import or `--undo`, and Docker is down or refuses a step.",
    };

    /// <summary>Until it shows, it only hides what the steps of an import pass through.</summary>
    public static readonly ProblemType<string> Slow = new(
        Unfinished,
        "the containers of network {network} may be stopped or disconnected, because its import does not end",
        Remedy.Inspect("meshnet status"))
    {
        Delay = TimeSpan.FromMinutes(30),
    };

    public static readonly ProblemType<string> Undone = new(
        "import-undone",
        Severity.Notice,
        "network {network} is a bridge again on this host, and does not reach the mesh network that other hosts keep",
        Remedy.None)
    {
        Help = "The notice ends when the last of them has gone back too, or when this host imports the bridge again.",
    };

    public static readonly ProblemType<(string network, string reason)> Failed = new(
        "import-failed", Severity.Notice, "the import of network {network} has failed: {reason}", Remedy.None)
    {
        Help = "This is what `meshnet import --from bridge` has printed, in case its terminal was lost. "
            + "If the daemon has repaired a half-removed bridge in Docker's database, the notice names the copy that "
            + "it saved first, and returns at each start until you delete that copy.",
    };

    public static readonly ProblemType<(string id, string copy)> DatabaseRepaired = new(
        Failed,
        "an interrupted import left the bridge {id} half removed, so the daemon changed its IPAM driver to 'null' in "
            + "Docker's network/files/local-kv.db. That file was saved first, as {copy}",
        Remedy.Steps("delete the copy once Docker runs"));

    public static readonly ProblemType<string> Unreadable = new(
        "import-record-unreadable",
        Severity.Warning,
        "it is unknown whether a conversion of a bridge is unfinished: {reason}",
        Remedy.Inspect("meshnet import --from bridge"))
    {
        MessageHasAdvice = true,
        Help = "A file in the folder `imports` of the state directory cannot be read.",
    };
}
