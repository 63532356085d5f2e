using System.Text.RegularExpressions;

namespace MeshNet.Hocon;

/// <summary>Takes a secret, token or invitation out of what people save with it: comments, quotes, a variable's name and invisible characters.</summary>
public static partial class SecretText
{
    /// <limit of="Hosts" beyond="refused">Characters in a secret file or token file</limit>
    public const int CharactersMax = 16 * 1024;

    private const string Quotes = "\"'`“”„‘’«»";

    /// <summary>No secret has the NULs of UTF-16 without a byte order mark, or the Ctrl-Z of a DOS file.</summary>
    /// <exception cref="FormatException">The file is too long.</exception>
    public static string Read(Stream file) =>
        TextFile.Read(file, CharactersMax, isAscii: true).Replace("\0", "", StringComparison.Ordinal).TrimEnd('\u001A');

    /// <summary>What is not in a comment, with its line breaks: a token may be wrapped.</summary>
    public static string Uncommented(string text)
    {
        // UTF-16 on standard input arrives with NULs, and its byte order mark as U+FFFD.
        string visible = string.Concat(text.Where(character => character != '\0' && char.GetUnicodeCategory(character) != UnicodeCategory.Format)).TrimStart('\uFFFD');
        return string.Join('\n', visible.Split('\n', '\r').Where(line => !TextFile.IsComment(line)).Select(line => TrailingComment().Replace(line, ""))).Trim();
    }

    /// <summary>A text that is all comment is taken whole: a secret may begin with #, and a token may be pasted with root's prompt.</summary>
    public static string Extract(string text)
    {
        string value = VariableName().Replace(Uncommented(text) is { Length: > 0 } rest ? rest : text.Trim(), "");
        return value is [char first, .., char last] && Quotes.Contains(first) && (first == last || (Quotes.Contains(last) && !char.IsAscii(last))) ? value[1..^1].Trim() : value;
    }

    [GeneratedRegex(@"\s(#|//).*")]
    private static partial Regex TrailingComment();

    /// <summary>As in an environment file or YAML. The = that pads base64 has nothing but another after it.</summary>
    [GeneratedRegex(@"^(export\s+)?[a-z_.-]{0,32}(secret|token|key)\s*[=:]\s*(?=[^=\s])", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex VariableName();
}
