using System.Text.RegularExpressions;

namespace MeshNet.Architecture.Tests;

/// <summary>The manual's index is complete, its links lead somewhere, and the messages explained exist.</summary>
public sealed partial class Documents
{
    /// <summary>Shorter ones are names of things, such as "network".</summary>
    private const int PhraseLengthMin = 12;

    private const int PageBytesMax = 24_000;

    private static readonly string Manual = Path.Combine(Repository.Root, "docs");

    private static IEnumerable<string> Pages => Directory.EnumerateFiles(Manual, "*.md", SearchOption.AllDirectories);

    private static IEnumerable<string> All =>
        Directory.EnumerateFiles(Repository.Root, "*.md", SearchOption.AllDirectories)
            .Where(path => !Relative(path).Split(Path.DirectorySeparatorChar).Any(part => part is "bin" or "obj" or "artifacts"))
            .Order(StringComparer.Ordinal);

    [Fact]
    public void Every_relative_link_leads_to_a_file_and_a_heading()
    {
        string[] broken =
        [
            .. All.SelectMany(path => Links(path).Where(link => !Resolves(path, link)).Select(link => $"{Relative(path)}: {link}")),
        ];
        Assert.Empty(broken);
    }

    [Fact]
    public void The_index_links_to_every_page()
    {
        string index = Path.Combine(Manual, "README.md");
        Assert.Empty(Pages.Except([index, .. Links(index).Select(link => Path.GetFullPath(link.Split('#')[0], Manual))]));
    }

    [Fact]
    public void No_page_outgrows_one_topic() => Assert.DoesNotContain(Pages, page => new FileInfo(page).Length > PageBytesMax);

    /// <summary>Pasted without its prefix, a setting keeps the daemon from starting.</summary>
    [Fact]
    public void User_pages_give_a_setting_with_a_value_its_full_name()
    {
        string list = Path.Combine(Repository.Root, "tests", "Compatibility", "surface", "settings.txt");
        string[] shortened = [.. File.ReadLines(list).Select(name => $"`{name["meshnet.".Length..]} = ")];
        Assert.Empty(
            from page in Pages.Append(Path.Combine(Repository.Root, "README.md"))
            where !Relative(page).StartsWith("docs/internals/", StringComparison.Ordinal)
            let text = File.ReadAllText(page)
            from setting in shortened
            where text.Contains(setting, StringComparison.Ordinal)
            select $"{Relative(page)}: {setting}");
    }

    /// <summary>Users have no checkout. The package installs docs/ under /usr/share/doc/meshnet.</summary>
    [Fact]
    public void Messages_link_only_to_pages_that_the_package_installs()
    {
        const string Installed = "/usr/share/doc/meshnet/";
        string[] links =
        [
            .. Repository.AllSources.SelectMany(File.ReadLines).Where(line => !line.TrimStart().StartsWith("//", StringComparison.Ordinal))
                .SelectMany(line => PagePath().Matches(line)).Select(match => match.Value),
        ];
        Assert.NotEmpty(links);
        Assert.DoesNotContain(
            links, link => !link.StartsWith($"{Installed}docs/", StringComparison.Ordinal) || !File.Exists(Path.Combine(Repository.Root, link[Installed.Length..])));
    }

    [Fact]
    public void Comments_cite_only_pages_that_exist()
    {
        string[] cited =
        [
            .. Repository.AllSources.SelectMany(File.ReadLines)
                .SelectMany(line => PagePath().Matches(line))
                .Select(match => match.Value)
                .Where(path => path.StartsWith("docs/", StringComparison.Ordinal)),
        ];
        Assert.NotEmpty(cited);
        Assert.DoesNotContain(cited, path => !File.Exists(Path.Combine(Repository.Root, path)));
    }

    [Fact]
    public void The_way_through_the_repository_names_every_project_and_no_other()
    {
        string table = File.ReadAllText(Path.Combine(Manual, "internals", "source.md"));
        Assert.Equal(
            Directory.GetDirectories(Path.Combine(Repository.Root, "src"))
                .Where(path => Directory.GetFiles(path, "*.csproj").Length > 0)
                .Select(path => Path.GetFileName(path))
                .Order(StringComparer.Ordinal),
            Project().Matches(table).Select(match => match.Groups["name"].Value).Distinct().Order(StringComparer.Ordinal));
    }

    /// <summary>The first column of a table for operators: what stands between the dots is a sentence of the code's.</summary>
    [Fact]
    public void Every_problem_that_operators_read_about_is_one_that_the_code_reports()
    {
        string code = Seam().Replace(string.Concat(Repository.AllSources.Select(File.ReadAllText)), "");
        string[] phrases =
        [
            .. File.ReadAllText(Path.Combine(Manual, "operations", "troubleshooting.md")).Split("| Message |").Skip(1)
                .SelectMany(table => table.Split("\n\n")[0].TrimEnd().Split('\n').Skip(2))
                .SelectMany(row => InlineCode().Matches(row.Split('|')[1]))
                .SelectMany(span => span.Value.Trim('`').Split('…'))
                .Select(phrase => phrase.Trim(' ', ':', ';', '.', ',', '(', ')'))
                .Where(phrase => phrase.Length >= PhraseLengthMin),
        ];
        Assert.NotEmpty(phrases);
        Assert.DoesNotContain(phrases, phrase => !code.Contains(phrase, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("The proof by simulation", "the-proof-by-simulation")]
    [InlineData("What `status` says, and what to do", "what-status-says-and-what-to-do")]
    public void An_anchor_is_made_of_its_heading(string heading, string anchor) => Assert.Equal(anchor, Anchor(heading));

    private static IEnumerable<string> Links(string path) =>
        Link().Matches(InlineCode().Replace(CodeBlock().Replace(File.ReadAllText(path), ""), "")).Select(match => match.Groups["target"].Value)
            .Where(target => !target.Contains("://", StringComparison.Ordinal) && !target.StartsWith("mailto:", StringComparison.Ordinal));

    private static bool Resolves(string path, string link)
    {
        string[] parts = link.Split('#', 2);
        string target = parts[0].Length == 0 ? path : Path.GetFullPath(parts[0], Path.GetDirectoryName(path)!);
        if (!Path.Exists(target))
        {
            return false;
        }

        return parts.Length == 1 || CodeBlock().Replace(File.ReadAllText(target), "").Split('\n')
            .Where(line => line.StartsWith('#'))
            .Any(line => Anchor(line.TrimStart('#').Trim()) == parts[1]);
    }

    /// <summary>As GitHub makes it: small letters, punctuation dropped, blanks to hyphens.</summary>
    private static string Anchor(string heading) => NotInAnchors().Replace(heading.ToLowerInvariant(), "").Replace(' ', '-');

    private static string Relative(string path) => Path.GetRelativePath(Repository.Root, path);

    [GeneratedRegex(@"\]\((?<target>[^)\s]+)\)")]
    private static partial Regex Link();

    [GeneratedRegex(@"^```.*?^```", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex CodeBlock();

    [GeneratedRegex("`[^`\n]+`")]
    private static partial Regex InlineCode();

    [GeneratedRegex(@"[\w/-]+\.md\b")]
    private static partial Regex PagePath();

    [GeneratedRegex("`src/(?<name>[A-Za-z]+)`")]
    private static partial Regex Project();

    /// <summary>Between the halves of a text that takes two lines.</summary>
    [GeneratedRegex(@"""\s*\+ \$?""")]
    private static partial Regex Seam();

    [GeneratedRegex(@"[^\p{L}\p{N}\-_ ]")]
    private static partial Regex NotInAnchors();
}
