using System.Text;

namespace MeshNet.Cli;

/// <summary>
/// The writer for command output. Names, labels and aliases come from users and other hosts, so control characters are escaped: only <see cref="WriteLine()"/> ends
/// a line.
/// </summary>
public sealed class TerminalWriter(TextWriter terminal) : TextWriter(CultureInfo.InvariantCulture)
{
    /// <summary>The width that tables and help keep to on a terminal.</summary>
    public const int Columns = 100;

    public override Encoding Encoding => terminal.Encoding;

    /// <summary>The underlying writer, for text that is safe as it is and has control characters of its own: JSON, a manual page, a whole screen.</summary>
    public static TextWriter Unfiltered(TextWriter writer) => writer is TerminalWriter filtered ? filtered.Terminal : writer;

    /// <summary>False for a pipe or a file.</summary>
    public static bool IsTerminal(TextWriter writer) => ReferenceEquals(Unfiltered(writer), Console.Out) && !Console.IsOutputRedirected;

    private TextWriter Terminal => terminal;

    public override void Write(char value) => Write($"{value}");

    public override void Write(string? value) => terminal.Write(Printable.Of(value ?? ""));

    public override void WriteLine() => terminal.WriteLine();

    public override void WriteLine(string? value) => terminal.WriteLine(Printable.Of(value ?? ""));

    public override Task WriteLineAsync(string? value) => terminal.WriteLineAsync(Printable.Of(value ?? ""));

    public override void Flush() => terminal.Flush();
}
