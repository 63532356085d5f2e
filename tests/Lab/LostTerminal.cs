namespace MeshNet.Lab.Tests;

/// <summary>Ends a command in the ways in which the end of its session can.</summary>
internal static class LostTerminal
{
    /// <summary>When it prints a line, its output is closed and its process group gets the signal.</summary>
    /// <param name="line">How that line begins.</param>
    public static async Task During(LabHost host, string command, string line, string signal) => _ = (await host.Exec(
        "bash", "-ec", $"""
        rm -f /tmp/terminal; mkfifo /tmp/terminal
        set -m
        {command} >/tmp/terminal 2>&1 </dev/null &
        grep -q '^{line}' /tmp/terminal
        kill -{signal} -- -$! || true
        """)).Output;

    /// <summary>For a command that prints nothing before its end: it gets a hang-up once a condition holds.</summary>
    public static async Task Once(LabHost host, string command, string condition) => _ = (await host.Exec(
        "bash", "-ec", $"""
        set -m
        {command} >&2 </dev/null &
        until {condition}; do kill -0 $!; sleep 0.05; done
        kill -HUP -- -$!
        wait $! || test $? = 129
        """)).Output;

    /// <summary>Waits until no process has that command line any more. A reset may try to leave for 30 s.</summary>
    public static Task AwaitEnd(LabHost host, string command) => Eventually.Becomes(
        $"'{command}' ends",
        () => host.Exec("pgrep", "-f", $"{command}$"),
        found => found.ExitCode == 1,
        TimeSpan.FromMinutes(1));
}
