namespace MeshNet.Messages;

/// <summary>The problem of a fault in the daemon itself. Each layer declares its own messages for it.</summary>
public static class DaemonFault
{
    public static readonly ProblemType<(string task, string error)> TaskFailed = new(
        "daemon-fault",
        Severity.Critical,
        "{task} has stopped because of a bug ({error})",
        Remedy.Fix("systemctl restart meshnet"))
    {
        Help = "A part of the daemon has crashed, hangs or cannot do its work. Look for an overloaded host, a "
            + "hanging disk, too many open files, or a program that holds the iptables lock. Otherwise it is a bug: "
            + "please report it with the daemon's log. A restart does not affect containers.",
    };
}
