using System.Text;

namespace MeshNet.Cli.Top;

/// <summary>
/// The terminal's alternate screen (xterm control sequences, supported by all current terminals). Disposing restores the main screen. Output is clipped to the
/// current window size.
/// </summary>
internal sealed class TerminalScreen : IDisposable
{
    private const string Enter = "\e[?1049h\e[?25l";
    private const string Leave = "\e[?25h\e[?1049l";
    private const string Home = "\e[H";
    private const string ClearLine = "\e[K";
    private const string ClearBelow = "\e[J";
    private const char Quit = 'q';

    /// <summary>How often the keyboard is polled.</summary>
    private static readonly TimeSpan KeyInterval = TimeSpan.FromMilliseconds(100);

    private readonly TextWriter _terminal;

    public TerminalScreen(TextWriter terminal)
    {
        _terminal = terminal;
        _terminal.Write(Enter);
    }

    public void Dispose() => _terminal.Write(Leave);

    /// <summary>Draws the screen in one write, to avoid flicker.</summary>
    public void Show(ImmutableArray<string> lines)
    {
        int width = Console.WindowWidth;
        StringBuilder text = new(Home);
        text.AppendJoin("\r\n", lines.Take(Console.WindowHeight).Select(line => (line.Length > width ? line[..width] : line) + ClearLine));
        _terminal.Write(text.Append(ClearBelow));
        _terminal.Flush();
    }

    /// <summary>Whether the quit key was pressed within the given time.</summary>
    public static async Task<bool> WaitForQuitAsync(TimeSpan within, CancellationToken cancellation)
    {
        for (TimeSpan waited = TimeSpan.Zero; waited < within; waited += KeyInterval)
        {
            while (!Console.IsInputRedirected && Console.KeyAvailable)
            {
                if (char.ToLowerInvariant(Console.ReadKey(intercept: true).KeyChar) == Quit)
                {
                    return true;
                }
            }

            await Task.Delay(KeyInterval, cancellation);
        }

        return false;
    }
}
