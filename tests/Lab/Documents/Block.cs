using System.Text.RegularExpressions;

namespace MeshNet.Lab.Tests.Documents;

/// <summary>A block of code in a document: what it is, the marks behind that, and its text. <see cref="DocsTests"/> says what they mean.</summary>
/// <param name="Place">For whoever has to correct it: FILE:LINE.</param>
public sealed partial record Block(string Place, string Language, ImmutableDictionary<string, string> Marks, string Text)
{
    private const string Fence = "```";

    private static readonly string[] Known = ["host", "file", "within", "terminal", "skip"];

    /// <summary>It is neither skipped nor only text to look at.</summary>
    public bool Runs => !Marks.ContainsKey("skip") && (Language != "text" || Marks.ContainsKey("file"));

    /// <summary>It only checks the syntax of a file, which needs no mesh and leaves nothing behind.</summary>
    public bool IsSyntaxCheck => Language is "hocon" or "nft" && !Marks.ContainsKey("file");

    /// <summary>All blocks of a document in their order, those in comments included.</summary>
    /// <param name="name">How messages call it.</param>
    /// <param name="lines">The document.</param>
    public static IEnumerable<Block> Read(string name, string[] lines)
    {
        for (int line = 0; line < lines.Length; line++)
        {
            int indent = lines[line].Length - lines[line].TrimStart().Length;
            if (!lines[line].AsSpan(indent).StartsWith(Fence))
            {
                continue;
            }
            int end = Array.FindIndex(lines, line + 1, text => text.Trim() == Fence);
            string place = $"{name}:{line + 1}";
            Assert.True(end > 0, $"{place}: this block has no end");
            string text = string.Join('\n', lines[(line + 1)..end].Select(row => row.Length < indent ? "" : row[indent..]));
            yield return Make(place, lines[line][(indent + Fence.Length)..].Trim(), text);
            line = end;
        }
    }

    private static Block Make(string place, string about, string text)
    {
        string language = about.Split(' ')[0];
        Assert.True(language.Length > 0, $"{place}: say what this block is, for example ```sh, or ```text if it is nothing to type (see DocsTests)");
        ImmutableDictionary<string, string> marks = Mark().Matches(about).ToImmutableDictionary(
            mark => mark.Groups["name"].Value, mark => mark.Groups["value"].Value.Trim('"'));
        Assert.True(Mark().Replace(about, "").Trim() == language && marks.Keys.All(Known.Contains), $"{place}: '{about}' has a mark that is not known (see DocsTests)");
        return new(place, language, marks, text);
    }

    [GeneratedRegex(""" (?<name>\w+)=(?<value>"[^"]+"|\S+)""")]
    private static partial Regex Mark();
}
