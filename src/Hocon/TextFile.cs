using System.Text;

namespace MeshNet.Hocon;

/// <summary>Reads every text file that a user writes: UTF-8, or what its byte order mark says.</summary>
public static class TextFile
{
    /// <summary>What an invalid byte is read as. Unlike U+FFFD, this noncharacter stands in no valid text.</summary>
    private const char Invalid = '\uFFFF';

    private static readonly Encoding s_utf8 =
        Encoding.GetEncoding("utf-8", EncoderFallback.ExceptionFallback, new DecoderReplacementFallback($"{Invalid}"));

    /// <inheritdoc cref="Read(Stream, int, bool)"/>
    public static string Read(string path, int charactersMax, bool isAscii = false)
    {
        using FileStream stream = Directory.Exists(path) ? throw new IOException($"{path} is a directory") : File.OpenRead(path);
        return Read(stream, charactersMax, isAscii);
    }

    /// <param name="isAscii">
    /// Only its ASCII characters count, as in a secret or a PEM file. The text around them is not checked or changed.
    /// </param>
    /// <returns>The text without a byte order mark, and with line feeds as its line ends.</returns>
    /// <exception cref="FormatException">It is too long, or not Unicode outside of comment lines. The message does not name the file.</exception>
    public static string Read(Stream stream, int charactersMax, bool isAscii = false)
    {
        using StreamReader reader = new(stream, s_utf8, leaveOpen: true);
        char[] buffer = GC.AllocateUninitializedArray<char>(charactersMax + 1);
        string text = new(buffer, 0, reader.ReadBlock(buffer));
        if (text.Length > charactersMax)
        {
            throw new FormatException($"the text is longer than {charactersMax} characters");
        }

        if (!isAscii)
        {
            text = text.ReplaceLineEndings("\n");
            RefuseOtherEncodings(text);
        }

        return text.Replace(Invalid, '\uFFFD');
    }

    /// <summary>Whether a line holds only a comment.</summary>
    public static bool IsComment(string line) => line.AsSpan().TrimStart() is ['#', ..] or ['/', '/', ..];

    /// <summary>The bytes do not say which code page they are in, and a wrong guess would be stored without notice.</summary>
    private static void RefuseOtherEncodings(string text)
    {
        string[] lines = text.AsSpan().ContainsAny(Invalid, '\0') ? text.Split('\n') : [];
        for (int index = 0; index < lines.Length; index++)
        {
            if (lines[index].Contains('\0'))
            {
                throw new FormatException(
                    $"the file has a NUL character in line {index + 1}, so it is binary, "
                    + "or UTF-16 without a byte order mark: save it as UTF-8");
            }

            if (lines[index].IndexOf(Invalid) is >= 0 and int column && !IsComment(lines[index]))
            {
                throw new FormatException(
                    $"the file is not UTF-8 in line {index + 1}, column {column + 1}: save it as UTF-8, or convert it, as in 'iconv -f WINDOWS-1252 -t UTF-8'");
            }
        }
    }
}
