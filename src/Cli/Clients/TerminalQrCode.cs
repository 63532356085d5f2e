using System.Collections;
using QRCoder;

namespace MeshNet.Cli.Clients;

/// <summary>Draws a QR code with block characters, two modules to a character.</summary>
internal static class TerminalQrCode
{
    /// <summary>Black on white whatever the terminal's colours are: many scanners cannot read an inverted code.</summary>
    private const string Colours = "\e[30;107m";
    private const string Reset = "\e[0m";

    public static void Print(TextWriter terminal, string text)
    {
        using QRCodeData code = QRCodeGenerator.GenerateQrCode(text, QRCodeGenerator.ECCLevel.L);

        // The matrix includes the margin, and has an odd number of rows.
        foreach (BitArray[] rows in code.ModuleMatrix.Chunk(2))
        {
            IEnumerable<char> cells = Enumerable.Range(0, rows[0].Length).Select(x => " ▀▄█"[(rows[0][x] ? 1 : 0) + (rows is [_, var lower] && lower[x] ? 2 : 0)]);
            terminal.WriteLine($"{Colours}{string.Concat(cells)}{Reset}");
        }
    }
}
