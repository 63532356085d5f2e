namespace MeshNet.Messages;

/// <summary>Escapes untrusted text for a terminal or a log: one line, and no control sequences.</summary>
public static class Printable
{
    private const int WordLengthMax = 300;
    private const int WordLengthShown = 60;
    private const int TextLengthMax = 2000;
    private const int ItemsMax = 5;

    /// <summary>The text with control characters and bidi overrides escaped, such as <c>\u001b</c>.</summary>
    public static string Of(string text) => text.Any(NeedsEscape)
        ? string.Concat(text.Select(character => NeedsEscape(character) ? $"\\u{(int)character:x4}" : $"{character}"))
        : text;

    /// <summary>Cuts overlong words and texts: Docker accepts a container name of 66,000 characters.</summary>
    public static string Shorten(string text) => text.Length <= WordLengthMax
        ? text
        : Cut(string.Join(' ', text.Split(' ').Select(word => word.Length > WordLengthMax ? Cut(word, WordLengthShown) : word)), TextLengthMax);

    /// <summary>The first few names, and how many more there are.</summary>
    public static string List(IReadOnlyCollection<string> names) =>
        string.Join(", ", names.Take(ItemsMax)) + (names.Count > ItemsMax ? $" and {names.Count - ItemsMax} more" : "");

    private static string Cut(string text, int length) => text.Length <= length ? text : $"{text[..(char.IsHighSurrogate(text[length - 1]) ? length - 1 : length)]}…";

    private static bool NeedsEscape(char character) => char.IsControl(character) || character is (>= '\u2028' and <= '\u202e') or (>= '\u2066' and <= '\u2069');
}
