namespace MeshNet.Messages;

/// <summary>Escapes untrusted text for a terminal or a log: one line, and no control sequences.</summary>
public static class Printable
{
    /// <summary>The text with control characters and bidi overrides escaped, such as <c>\u001b</c>.</summary>
    public static string Of(string text) => text.Any(NeedsEscape)
        ? string.Concat(text.Select(character => NeedsEscape(character) ? $"\\u{(int)character:x4}" : $"{character}"))
        : text;

    private static bool NeedsEscape(char character) => char.IsControl(character) || character is (>= '\u2028' and <= '\u202e') or (>= '\u2066' and <= '\u2069');
}
