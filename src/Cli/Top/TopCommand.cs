using System.CommandLine;
using MeshNet.Contracts;
using MeshNet.Contracts.Client;

namespace MeshNet.Cli.Top;

/// <summary><c>meshnet top</c>: hosts, networks and rates on a screen that refreshes itself; in a pipe, once and as plain text.</summary>
public static class TopCommand
{
    private const int BusiestShown = 8;

    private static readonly TimeSpan RefreshInterval = TimeSpan.FromSeconds(2);

    public static Command Create(CliContext context)
    {
        Command command = new("top", "Watch hosts, networks, and the traffic of containers and hosts; q quits");
        command.SetAction(CliContext.Run(async (parsed, cancellation) =>
        {
            using DaemonClient daemon = context.Connect(parsed);
            TextWriter output = parsed.InvocationConfiguration.Output;
            TopSample first = await TopSample.TakeAsync(daemon, cancellation);
            if (context.IsTerminal(output))
            {
                await WatchAsync(daemon, first, new TerminalScreen(Console.Out), cancellation);
                return;
            }

            await Task.Delay(RefreshInterval, cancellation);
            foreach (string line in TopScreen.Lines(first, await TopSample.TakeAsync(daemon, cancellation)))
            {
                await output.WriteLineAsync(line, cancellation);
            }
        }));
        return command;
    }

    private static async Task WatchAsync(DaemonClient daemon, TopSample before, TerminalScreen screen, CancellationToken cancellation)
    {
        using (screen)
        {
            try
            {
                screen.Show(TopScreen.Lines(before, before, BusiestShown));
                while (!await TerminalScreen.WaitForQuitAsync(RefreshInterval, cancellation))
                {
                    try
                    {
                        TopSample now = await TopSample.TakeAsync(daemon, cancellation);
                        screen.Show(TopScreen.Lines(before, now, BusiestShown));
                        before = now;
                    }
                    catch (CliException failure)
                    {
                        // The daemon may just be restarting.
                        screen.Show([Printable.Of(failure.Message)]);
                    }
                }
            }
            catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
            {
                // Ctrl-C ends it as q does.
            }
        }
    }
}
