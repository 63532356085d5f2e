using System.CommandLine;
using MeshNet.Node.Contracts;
using Microsoft.Win32.SafeHandles;

namespace MeshNet.Node.Cli;

/// <summary><c>meshnet events</c>: what happens, as it happens.</summary>
public static class EventsCommand
{
    public static Command Create(CliContext context)
    {
        Option<bool> all = new("--all") { Description = "On all hosts of the mesh" };
        Option<string?> since = new("--since") { Description = "Begin with what happened since then: 90s, 10m, 2h or 1d ago, or at 2026-12-18T15:04:05Z" };
        Command command = new("events", "Show what happens on this host and in its mesh, until Ctrl-C") { all, since, context.Json };
        command.SetAction(CliContext.Run(async (parsed, cancellation) =>
        {
            using DaemonClient daemon = context.Connect(parsed);
            TextWriter output = Output(parsed.InvocationConfiguration.Output);
            EventReader reader = new(daemon, parsed.GetValue(all), parsed.GetValue(since), parsed.InvocationConfiguration.Error);
            Func<EventRow, string?> show = parsed.GetValue(context.Json) ? EventJson.Line : parsed.GetValue(all) ? ShowAll(new SharedEvents()) : Show;
            try
            {
                await reader.ReadAsync(row => show(row) is { } line ? output.WriteLineAsync(line) : Task.CompletedTask, cancellation).ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
            {
                // Ctrl-C is how this command ends.
            }
        }));
        return command;
    }

    /// <summary>The console's own writer takes no notice when nobody reads its pipe any more, and this command would go on for ever.</summary>
    private static TextWriter Output(TextWriter given)
    {
        const int StandardOutput = 1;
        if (!ReferenceEquals(TerminalWriter.Unfiltered(given), Console.Out) || !Console.IsOutputRedirected)
        {
            return given;
        }

        // A file may be standard error's too, and a stream of its own would write over what stands there.
        FileStream output = new(new SafeFileHandle(StandardOutput, ownsHandle: false), FileAccess.Write);
        return output.CanSeek ? given : new TerminalWriter(new StreamWriter(output) { AutoFlush = true });
    }

    private static Func<EventRow, string?> ShowAll(SharedEvents shared) => row => shared.IsNews(row) ? Show(row, $" {row.Host,-15}") : null;

    private static string Show(EventRow row) => Show(row, "");

    private static string Show(EventRow row, string host) =>
        string.Create(CultureInfo.InvariantCulture, $"{row.Time:yyyy-MM-dd'T'HH:mm:ss.fff'Z'}{host} {row.Kind,-17} {row.Text}");
}
