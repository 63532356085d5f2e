using System.CommandLine;
using MeshNet.Contracts;
using MeshNet.Contracts.Client;

namespace MeshNet.Cli.Hosts;

/// <summary><c>meshnet encrypt</c>: encrypts the public paths that 0.6.0 hosts have in clear.</summary>
public static class EncryptCommand
{
    public static Command Create(CliContext context)
    {
        Command command = new(
            "encrypt",
            "Test the tunnels of the paths that are still in clear after an upgrade, "
                + "and move public paths to hosts of 0.6.0 into them");
        command.SetAction(CliContext.Run(async (parsed, cancellation) =>
        {
            using DaemonClient daemon = context.Connect(parsed);
            Answer answer = await daemon.PostAsync("/meshnet/encrypt", cancellation);
            parsed.InvocationConfiguration.Output.WriteLine(answer.Message);
        }));
        return command;
    }
}
