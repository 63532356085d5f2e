using System.CommandLine;
using System.Diagnostics;
using System.Runtime.InteropServices;
using Tmds.Linux;

namespace MeshNet.Node.Commands;

/// <summary>
/// Runs a command that may cut its own terminal's connection, and that no daemon can carry out, as a second process in
/// a session of its own. Whatever ends the first process or its group, the command does not stop halfway.
/// </summary>
internal static class DetachedProcess
{
    private const string Variable = "MESHNET_DETACHED";

    /// <returns>The exit code.</returns>
    public static async Task<int> RunAsync(ParseResult parsed, string[] arguments)
    {
        if (Environment.GetEnvironmentVariable(Variable) is not null)
        {
            // This fails only for the leader of a process group, which a new child is not.
            _ = LibC.setsid();
            return await parsed.InvokeAsync(new() { ProcessTerminationTimeout = Timeout.InfiniteTimeSpan });
        }

        ProcessStartInfo start = new(Environment.ProcessPath!, arguments) { Environment = { [Variable] = "yes" } };
        using Process command = Process.Start(start)!;

        // The command obeys Ctrl-C until it changes something.
        using PosixSignalRegistration interrupt = PosixSignalRegistration.Create(
            PosixSignal.SIGINT, signal => signal.Cancel = LibC.kill(command.Id, LibC.SIGINT) == 0);
        await command.WaitForExitAsync();
        return command.ExitCode;
    }
}
