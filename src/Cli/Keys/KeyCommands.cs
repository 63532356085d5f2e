using System.CommandLine;
using MeshNet.Contracts;
using MeshNet.Contracts.Client;

namespace MeshNet.Cli.Keys;

/// <summary><c>meshnet key rotate</c> and <c>key status</c>: the mesh's shared secret.</summary>
public static class KeyCommands
{
    public static Command Create(CliContext context) =>
        new("key", "Manage the mesh key, which encrypts gossip, without downtime") { Rotate(context), Status(context) };

    private static Command Rotate(CliContext context)
    {
        Option<bool> tunnel = new("--tunnel") { Description = "Instead, give this host a new WireGuard key pair for encrypted networks" };
        Command command = new("rotate", "Rotate the mesh key on all hosts, which invalidates all tokens and invitations") { tunnel };
        command.SetAction(CliContext.Run(async (parsed, cancellation) =>
        {
            using DaemonClient daemon = context.Connect(parsed);
            Answer answer = await daemon.PostAsync(parsed.GetValue(tunnel) ? "/meshnet/tunnel/rotate" : "/meshnet/key/rotate", cancellation);
            parsed.InvocationConfiguration.Output.WriteLine(answer.Message);
        }));
        return command;
    }

    private static Command Status(CliContext context)
    {
        Command command = new("status", "Show which hosts use the newest key") { context.Json };
        command.SetAction(CliContext.Run(async (parsed, cancellation) =>
        {
            using DaemonClient daemon = context.Connect(parsed);
            KeyStatus status = await daemon.GetAsync("/meshnet/key", ModelJson.Default.KeyStatus, cancellation);
            context.Show(parsed, status, ModelJson.Default.KeyStatus, output => Print(output, status));
        }));
        return command;
    }

    private static void Print(TextWriter output, KeyStatus status)
    {
        output.WriteLine(status.Describe());
        Table.Print(
            output,
            ["ID", "NAME", "REACHABLE", "KEY"],
            status.Hosts.Select(host => new[] { host.Id[..8], host.Name, host.Reachable ? "yes" : "no", host.Progress }));
        IEnumerable<string> problems = status.Problems().Select(problem => problem.ToString());
        foreach (string line in status.Error.Length > 0 ? problems.Prepend(status.Error) : problems)
        {
            output.WriteLine(line);
        }
    }
}
