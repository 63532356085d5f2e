using System.Text.RegularExpressions;

namespace MeshNet.Cli;

/// <summary>
/// Breaks a line between words. A 'quoted command' counts as one word, so that it can be copied, and an escaped space
/// or quote ends none.
/// </summary>
internal static partial class WordWrap
{
    /// <summary>A last column that is narrower than this continues at the left margin.</summary>
    private const int ColumnMin = 24;

    private const int Margin = 2;

    /// <summary>Further lines are indented to the last column, which begins after two or more spaces.</summary>
    public static IEnumerable<string> Lines(string text, int width)
    {
        int column = text.LastIndexOf("  ", StringComparison.Ordinal) + 2;
        int indent = column > Margin && column <= width - ColumnMin ? column : Margin;
        string line = "";
        foreach (string word in Words().Matches(text).Select(match => match.Value).Where(one => one.Length > 0))
        {
            if (line.Length > indent && line.Length + word.Length > width)
            {
                yield return line;
                line = new string(' ', indent) + word.TrimStart(' ');
            }
            else
            {
                line += word;
            }
        }

        yield return line;
    }

    [GeneratedRegex(@" *(?:\(?'(?:\\.|[^'\\])*')?(?:\\.|[^ ])*")]
    private static partial Regex Words();
}
