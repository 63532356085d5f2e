namespace MeshNet.Features.Import;

public static class ImportProblems
{
    public static readonly ProblemType<(string network, string goal, string step, string command)> Unfinished = new(
        "import-unfinished",
        Severity.Critical,
        "the conversion of network {network} to {goal} was interrupted while {step}, so its containers may be stopped "
            + "or disconnected",
        Remedy.Steps("run '{command}'"))
    {
        Help = "`meshnet import --from bridge` was killed, or the host lost power. Repeat the command to "
            + "finish, or add `--undo` to get the bridge back.",
    };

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
