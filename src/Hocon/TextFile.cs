using System.Text;

namespace MeshNet.Hocon;

/// <summary>Reads every text file that a user writes, however an editor or a shell saved it: UTF-8, UTF-16 or UTF-32, and any line ends.</summary>
public static class TextFile
{
    private const int BytesPerCharacterMax = 4;

    /// <summary>What an invalid byte is read as. Unlike U+FFFD, this noncharacter stands in no valid text.</summary>
    private const char Invalid = '\uFFFF';

    /// <inheritdoc cref="Read(Stream, int, bool)"/>
    public static string Read(string path, int charactersMax, bool isAscii = false)
    {
        using FileStream stream = Directory.Exists(path) ? throw new IOException($"{path} is a directory") : File.OpenRead(path);
        return Read(stream, charactersMax, isAscii);
    }

    /// <param name="isAscii">Only its ASCII characters count, as in a secret or a PEM file, so the text around them may have any encoding.</param>
    /// <returns>The text with line feeds as its line ends, and without a byte order mark.</returns>
    /// <exception cref="FormatException">It is too long, or not Unicode outside of comment lines. The message does not name the file.</exception>
    public static string Read(Stream stream, int charactersMax, bool isAscii = false)
    {
        using MemoryStream bytes = new();
        byte[] block = new byte[16 * 1024];
        while (bytes.Length <= (charactersMax + 1L) * BytesPerCharacterMax && stream.Read(block) is > 0 and int length)
        {
            bytes.Write(block, 0, length);
        }

        string text = Decode(bytes.GetBuffer().AsSpan(0, (int)bytes.Length));
        if (text.Length > charactersMax)
        {
            throw new FormatException($"the text is longer than {charactersMax} characters");
        }

        // DOS tools end a file with Ctrl-Z. With carriage returns alone, a comment would swallow the rest of the file.
        text = text.TrimEnd('\u001A').Replace("\r\n", "\n", StringComparison.Ordinal);
        text = text.Contains('\n') ? text : text.Replace('\r', '\n');
        if (!isAscii)
        {
            RefuseOtherEncodings(text);
        }

        return text.Replace(Invalid, '\uFFFD');
    }

    /// <summary>Whether a line holds only a comment.</summary>
    public static bool IsComment(string line) => line.AsSpan().TrimStart() is ['#', ..] or ['/', '/', ..];

    /// <summary>Without a byte order mark, NULs give UTF-16 and UTF-32 away, since every format here begins with ASCII.</summary>
    private static string Decode(ReadOnlySpan<byte> bytes)
    {
        string name = bytes switch
        {
            [0xFF, 0xFE, 0, 0, ..] or [not 0, 0, 0, 0, ..] => "utf-32",
            [0, 0, 0xFE, 0xFF, ..] or [0, 0, 0, not 0, ..] => "utf-32BE",
            [0xFF, 0xFE, ..] or [not 0, 0, ..] => "utf-16",
            [0xFE, 0xFF, ..] or [0, not 0, ..] => "utf-16BE",
            _ => "utf-8",
        };
        return Encoding.GetEncoding(name, EncoderFallback.ExceptionFallback, new DecoderReplacementFallback($"{Invalid}")).GetString(bytes).TrimStart('\uFEFF');
    }

    /// <summary>The bytes do not say which code page they are in, and a wrong guess would be stored without notice.</summary>
    private static void RefuseOtherEncodings(string text)
    {
        string[] lines = text.AsSpan().ContainsAny(Invalid, '\0') ? text.Split('\n') : [];
        for (int index = 0; index < lines.Length; index++)
        {
            if (lines[index].Contains('\0'))
            {
                throw new FormatException($"the file has a NUL character in line {index + 1}, so it is binary or mixes encodings: save it as UTF-8");
            }

            if (lines[index].IndexOf(Invalid) is >= 0 and int column && !IsComment(lines[index]))
            {
                throw new FormatException(
                    $"the file is not UTF-8 in line {index + 1}, column {column + 1}: save it as UTF-8, or convert it, as in 'iconv -f WINDOWS-1252 -t UTF-8'");
            }
        }
    }
}
