using System.Runtime.CompilerServices;
using System.Text;

namespace MeshNet.Messages;

/// <summary>
/// A command that users are told to paste into a shell. In <c>ShellCommand.Of($"docker start {name}")</c> each value becomes one word, whatever it holds.
/// It is escaped with backslashes, because messages put whole commands between quotes.
/// </summary>
[InterpolatedStringHandler]
public readonly struct ShellCommand(int literalLength, int formattedCount)
{
    private const string PlainPunctuation = "_./:=@%+,-";

    private readonly StringBuilder _text = new(literalLength + (16 * formattedCount));

    public static string Of(ShellCommand command) => command._text.ToString();

    /// <summary>One word for the shell. Control characters are escaped: no pasted command should contain them.</summary>
    public static string Word(string value) => value.Length == 0
        ? "\"\""
        : string.Concat(Printable.Of(value).Select(character => IsPlain(character) ? $"{character}" : $"\\{character}"));

    /// <summary>
    /// One word for an option that a message shows outside of quotes, as in <c>--label 'key=a, b'</c>. A value with an
    /// apostrophe gets backslashes instead, which stay safe if a long message is cut.
    /// </summary>
    public static string Quoted(string value) => value.Contains('\'') ? Word(value) : $"'{Printable.Of(value)}'";

    /// <summary>Several words that are separated by spaces, such as a route.</summary>
    public static string Words(string text) => string.Join(' ', text.Split(' ').Select(Word));

    public void AppendLiteral(string literal) => _text.Append(literal);

    public void AppendFormatted(string value) => _text.Append(Word(value));

    /// <summary>A word for each.</summary>
    public void AppendFormatted(IEnumerable<string> values) => _text.AppendJoin(' ', values.Select(Word));

    private static bool IsPlain(char character) =>
        char.IsAsciiLetterOrDigit(character) || !char.IsAscii(character) || PlainPunctuation.Contains(character, StringComparison.Ordinal);
}
