using System.Text.RegularExpressions;
using MeshNet.Architecture.Tests;
using MeshNet.Node.Wiring;

namespace MeshNet.Node.Tests.Reference;

public sealed partial class ProblemExamplesTests
{
    /// <summary>With fewer, as in "container CONTAINER: REASON", a message does not say what is wrong.</summary>
    private const int WordsMin = 3;

    [Fact]
    public void No_page_shows_a_message_that_is_little_more_than_placeholders()
    {
        Match[] entries = [.. ProblemsReference.Pages.SelectMany(page => Entry().Matches(ProblemsReference.Of(page)))];

        Assert.Equal(ProblemRegistry.Types.Count(), entries.Length);
        Assert.Empty(entries.Where(entry => Word().Count(entry.Groups["message"].Value) < WordsMin).Select(entry => entry.Groups["code"].Value));
        Assert.DoesNotContain(entries, entry => entry.Value.Contains("[…]", StringComparison.Ordinal));
    }

    [Fact]
    public void Every_example_fits_the_declared_message_of_its_problem() => Assert.All(ProblemExamples.ByCode.Keys, code =>
    {
        ProblemType type = ProblemRegistry.Types.Single(type => type.Code == code);

        Assert.Matches($"^{string.Join(".+", FixedParts(type.Message).Select(Regex.Escape))}$", ProblemExamples.Of(type));
    });

    [Fact]
    public void The_words_of_every_example_are_those_of_the_source()
    {
        string source = Seam().Replace(string.Concat(Repository.AllSources.Select(File.ReadAllText)), "");

        Assert.DoesNotContain(ProblemExamples.ByCode.Values.SelectMany(FixedParts), part => !source.Contains(part, StringComparison.Ordinal));
    }

    private static IEnumerable<string> FixedParts(string text) => text.Split('{', '}').Where((_, index) => index % 2 == 0);

    [GeneratedRegex(@"^\*\*(?<code>[\w-]+)\*\*.*\n\n> [^`]*`(?<message>.*)`$", RegexOptions.Multiline)]
    private static partial Regex Entry();

    [GeneratedRegex(@"\b[a-z]+\b")]
    private static partial Regex Word();

    /// <summary>Between the halves of a string that takes two lines.</summary>
    [GeneratedRegex(@"""\s*\+ \$?""")]
    private static partial Regex Seam();
}
