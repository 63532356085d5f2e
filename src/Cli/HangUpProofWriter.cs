using System.Runtime.InteropServices;
using System.Text;

namespace MeshNet.Cli;

/// <summary>
/// The output of a command that may cut its own terminal's connection. Until it is disposed of, neither the hang-up
/// nor a failed write ends the command halfway.
/// </summary>
public sealed class HangUpProofWriter(TextWriter output) : TextWriter(CultureInfo.InvariantCulture)
{
    private readonly PosixSignalRegistration _hangUp =
        PosixSignalRegistration.Create(PosixSignal.SIGHUP, signal => signal.Cancel = true);

    private readonly TextWriter _terminal = TerminalWriter.Unfiltered(output);
    private bool _isLost;

    public override Encoding Encoding => _terminal.Encoding;

    /// <summary>Escapes and wraps as the command's own output does.</summary>
    public TextWriter Filtered => new TerminalWriter(this) { Width = (output as TerminalWriter)?.Width };

    public override void Write(char value) => Write($"{value}");

    public override void WriteLine(string? value) => Write(value + NewLine);

    public override void Write(string? value)
    {
        try
        {
            _terminal.Write(_isLost ? "" : value);
        }
        catch (IOException)
        {
            _isLost = true;
        }
    }

    protected override void Dispose(bool disposing)
    {
        _hangUp.Dispose();
        base.Dispose(disposing);
    }
}
