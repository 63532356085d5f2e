using System.CommandLine;
using MeshNet.Cli;
using MeshNet.Contracts;
using MeshNet.Features.Drains;
using MeshNet.Hosting.Configuration;
using MeshNet.Hosting.Storage;
using MeshNet.Node.Wiring;

namespace MeshNet.Node.Commands;

/// <summary><c>meshnet node</c>: the daemon.</summary>
public static class NodeCommand
{
    private const string Name = "node";

    public static Command Create(CliContext context)
    {
        Command command = new(Name, "Run the daemon of this host");
        SettingsOptions settings = SettingsOptions.AddTo(command);
        command.SetAction(CliContext.Run((parsed, cancellation) =>
        {
            // Typed beside the daemon, it was meant as a group of commands. It still fails, because a service manager must not take it for a start.
            if (settings.Given(parsed) is null && SignOfDaemon(parsed.GetValue(context.Socket)!, () => settings.Load(parsed)) is { } sign)
            {
                parsed.RootCommandResult.Command.Parse([Name, "--help"]).Invoke(new() { Output = TerminalWriter.Unfiltered(parsed.InvocationConfiguration.Output) });
                throw new CliException($"the daemon is already running ({sign}): add one of the commands {string.Join(", ", command.Subcommands.Select(sub => sub.Name))}");
            }

            (LoadedSettings started, Func<LoadedSettings> again) = settings.LoadForDaemon(parsed);
            return DaemonHost.RunAsync(started, again, cancellation);
        }));
        return command;
    }

    /// <summary>Null if no daemon runs. Only root can read the lock of the state directory.</summary>
    private static string? SignOfDaemon(string socket, Func<MeshNetSettings> settings)
    {
        try
        {
            return !Environment.IsPrivilegedProcess ? (File.Exists(socket) ? $"{socket} exists" : null)
                : StateLock.Holder(settings().StateDirectory) is { } process ? $"its state directory is in use by process {process}"
                : null;
        }
        catch (IOException)
        {
            // The daemon's start meets the same error, and reports it with its remedy.
            return null;
        }
    }

    /// <summary>
    /// The invocation settings for a command. Commands exit at most two seconds after SIGTERM, even if not done. The daemon must close its store, which may take
    /// longer on a busy host, so the sender of the signal decides how long to wait. An update must be undone.
    /// </summary>
    public static InvocationConfiguration Invocation(ParseResult parsed)
    {
        InvocationConfiguration configuration = new();
        if (parsed.CommandResult.Command.Name is Name or UpdateCommand.Name)
        {
            configuration.ProcessTerminationTimeout = Timeout.InfiniteTimeSpan;
        }

        return configuration;
    }
}
