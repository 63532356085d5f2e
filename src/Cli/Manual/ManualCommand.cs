using System.CommandLine;

namespace MeshNet.Cli.Manual;

/// <summary><c>meshnet manual</c>, for packagers: prints the manual page meshnet(8).</summary>
public static class ManualCommand
{
    public static Command Create()
    {
        Command command = new("manual", "Print the manual page, in the form that man(1) reads") { Hidden = true };
        command.SetAction(CliContext.Run((parsed, _) =>
        {
            ManualPage.Write((RootCommand)parsed.RootCommandResult.Command, TerminalWriter.Unfiltered(parsed.InvocationConfiguration.Output));
            return Task.CompletedTask;
        }));
        return command;
    }
}
