using System.Text;

namespace MeshNet.Hocon;

/// <summary>A text to parse, and its source.</summary>
/// <param name="Description">What error messages call it.</param>
/// <param name="Text">The text.</param>
/// <param name="File">The file's full path; null when the text is in no file.</param>
internal sealed record HoconSource(string Description, string Text, string? File)
{
    /// <summary>With a preamble, so that the reader keeps this encoding after a UTF-8 byte order mark.</summary>
    private static readonly UTF8Encoding StrictUtf8 = new(encoderShouldEmitUTF8Identifier: true, throwOnInvalidBytes: true);

    public static HoconSource OfText(string text, string description) => new(description, Bounded(text, description), null);

    /// <exception cref="HoconException">The file cannot be read, is neither UTF-8 nor UTF-16 with a byte order mark, or is too large.</exception>
    public static HoconSource OfFile(string path, string? description = null)
    {
        string name = description ?? path;
        try
        {
            string full = Path.GetFullPath(path);
            using FileStream stream = System.IO.File.OpenRead(full);
            using StreamReader reader = new(stream, StrictUtf8, detectEncodingFromByteOrderMarks: true);
            char[] text = new char[HoconLimits.MaxTextLength + 1];
            string read = Bounded(new string(text, 0, reader.ReadBlock(text)), name);
            return read.Contains('\0')
                ? throw new HoconException($"{name}: the file contains NUL characters, as UTF-16 without a byte order mark does: save it as UTF-8")
                // With carriage returns alone, a comment would swallow the rest of the file.
                : new(name, read.Contains('\n') ? read : read.Replace('\r', '\n'), full);
        }
        catch (DecoderFallbackException failure)
        {
            throw new HoconException($"{name}: the file is not UTF-8 ({failure.Message}): save it as UTF-8", failure);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new HoconException($"{name}: the file cannot be read: {failure.Message}", failure);
        }
    }

    private static string Bounded(string text, string name) => text.Length <= HoconLimits.MaxTextLength
        ? text
        : throw new HoconException($"{name}: the text is longer than {HoconLimits.MaxTextLength} characters");
}
