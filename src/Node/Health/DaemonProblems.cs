namespace MeshNet.Node.Health;

public static class DaemonProblems
{
    public static readonly ProblemType TaskFailed = new(
        "task-failed", Severity.Critical, "{task} has stopped because of a bug ({error})", "systemctl restart meshnet")
    {
        Help = "A background loop of the daemon crashed. A restart does not affect containers. Please report the bug with the daemon's log.",
    };
}
