using System.CommandLine;
using MeshNet.Contracts;
using MeshNet.Contracts.Client;

namespace MeshNet.Cli.Hosts;

/// <summary><c>meshnet encrypt</c>: tests the tunnels of the paths that are still in clear.</summary>
public static class EncryptCommand
{
    public static Command Create(CliContext context)
    {
        Command command = new("encrypt", "Test the tunnels of the paths that are still in clear after an upgrade");
        command.SetAction(CliContext.Run(async (parsed, cancellation) =>
        {
            using DaemonClient daemon = context.Connect(parsed);
            Answer answer = await daemon.PostAsync("/meshnet/encrypt", cancellation);
            parsed.InvocationConfiguration.Output.WriteLine(answer.Message);
        }));
        return command;
    }
}
