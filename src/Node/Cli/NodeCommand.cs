using System.CommandLine;
using MeshNet.Node.Configuration;
using MeshNet.Node.Daemon;

namespace MeshNet.Node.Cli;

/// <summary><c>meshnet node</c>: the daemon.</summary>
public static class NodeCommand
{
    private const string Name = "node";

    public static Command Create()
    {
        Command command = new(Name, "Run the daemon of this host");
        SettingsOptions settings = SettingsOptions.AddTo(command);
        command.SetAction(CliContext.Run((parsed, cancellation) =>
        {
            (LoadedSettings started, Func<LoadedSettings> again) = settings.LoadForDaemon(parsed);
            return DaemonHost.RunAsync(started, again, cancellation);
        }));
        return command;
    }

    /// <summary>
    /// The invocation settings for a command. Commands exit at most two seconds after SIGTERM, even if not done. The daemon must close its store, which may take
    /// longer on a busy host, so the sender of the signal decides how long to wait.
    /// </summary>
    public static InvocationConfiguration Invocation(ParseResult parsed)
    {
        InvocationConfiguration configuration = new();
        if (parsed.CommandResult.Command.Name == Name)
        {
            configuration.ProcessTerminationTimeout = Timeout.InfiniteTimeSpan;
        }

        return configuration;
    }
}
