using System.CommandLine;
using MeshNet.Contracts;
using MeshNet.Contracts.Client;
using Microsoft.Win32.SafeHandles;

namespace MeshNet.Cli.Diagnostics;

/// <summary><c>meshnet events</c>: streams events.</summary>
public static class EventsCommand
{
    public static Command Create(CliContext context)
    {
        Option<bool> all = new("--all") { Description = "Show the events of all hosts" };
        Option<string?> since = new("--since") { Description = "Start with past events since this time: 90s, 10m, 2h or 1d ago, or at 2026-12-18T15:04:05Z" };
        Command command = new("events", "Stream the events of this host and its mesh, until Ctrl-C") { all, since, context.Json };
        command.SetAction(CliContext.Run(async (parsed, cancellation) =>
        {
            using DaemonClient daemon = context.Connect(parsed);
            TextWriter output = Output(parsed.InvocationConfiguration.Output);
            EventReader reader = new(daemon, parsed.GetValue(all), parsed.GetValue(since), parsed.InvocationConfiguration.Error);
            Func<EventRow, string?> show = parsed.GetValue(context.Json) ? EventJson.Line : parsed.GetValue(all) ? ShowAll(new SharedEvents()) : Show;
            try
            {
                await reader.ReadAsync(row => show(row) is { } line ? output.WriteLineAsync(line) : Task.CompletedTask, cancellation);
            }
            catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
            {
                // Ctrl-C is how this command ends.
            }
        }));
        return command;
    }

    /// <summary>Console.Out ignores a broken pipe, so this command would never exit.</summary>
    private static TextWriter Output(TextWriter given)
    {
        const int StandardOutput = 1;
        if (!ReferenceEquals(TerminalWriter.Unfiltered(given), Console.Out) || !Console.IsOutputRedirected)
        {
            return given;
        }

        // A file may be shared with standard error, and a separate stream would overwrite its content.
        FileStream output = new(new SafeFileHandle(StandardOutput, ownsHandle: false), FileAccess.Write);
        return output.CanSeek ? given : new TerminalWriter(new StreamWriter(output) { AutoFlush = true });
    }

    private static Func<EventRow, string?> ShowAll(SharedEvents shared) => row => shared.IsNews(row) ? Show(row, $" {row.Host,-15}") : null;

    private static string Show(EventRow row) => Show(row, "");

    private static string Show(EventRow row, string host) =>
        string.Create(CultureInfo.InvariantCulture, $"{row.Time:yyyy-MM-dd'T'HH:mm:ss.fff'Z'}{host} {row.Kind,-17} {row.Text}");
}
