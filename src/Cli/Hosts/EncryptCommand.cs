using System.CommandLine;
using MeshNet.Contracts;
using MeshNet.Contracts.Client;

namespace MeshNet.Cli.Hosts;

/// <summary><c>meshnet encrypt</c>: makes a mesh that 0.2.0 founded as private as a new one.</summary>
public static class EncryptCommand
{
    public static Command Create(CliContext context)
    {
        Command command = new("encrypt", "Move the paths between public addresses into WireGuard on all hosts; changes nothing unless all their tunnels work");
        command.SetAction(CliContext.Run(async (parsed, cancellation) =>
        {
            using DaemonClient daemon = context.Connect(parsed);
            Answer answer = await daemon.PostAsync("/meshnet/encrypt", cancellation).ConfigureAwait(false);
            parsed.InvocationConfiguration.Output.WriteLine(answer.Message);
        }));
        return command;
    }
}
