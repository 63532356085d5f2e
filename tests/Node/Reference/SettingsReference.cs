using System.Text.RegularExpressions;
using MeshNet.Architecture.Tests;

namespace MeshNet.Node.Tests.Reference;

/// <summary>hocon/reference.conf as Markdown: a table for each section, with the comments as descriptions.</summary>
internal static partial class SettingsReference
{
    public static IEnumerable<string> Names => Sections().SelectMany(section => section.Rows).Select(row => $"meshnet.{row[0].Trim('`')}");

    /// <summary>The settings that belong on this page of the reference.</summary>
    public static string Of(string page) => string.Join(
        "\n\n",
        from section in Sections()
        let rows = section.Rows.FindAll(row => PageOf(section.Name, row[1]) == page)
        where rows.Count > 0
        let heading = section.Name.Length == 0 ? "## General" : $"## {section.Name}\n\n{section.Description}"
        select $"{heading}\n\n{Table(rows)}");

    public static string FilesAndPorts()
    {
        string[][] rows = [.. Sections().SelectMany(section => section.Rows)];
        return $"## Ports\n\n{Table(rows.Where(row => row[0].EndsWith("port`", StringComparison.Ordinal)))}\n\n"
            + $"## Files\n\n{Table(rows.Where(row => row[1].StartsWith("`\"/", StringComparison.Ordinal)))}";
    }

    private static string PageOf(string section, string defaultValue) => section switch
    {
        "docker-api" => "docker-api.md",
        "membership" or "gossip" => "tuning.md",
        _ => Duration().IsMatch(defaultValue) ? "tuning.md" : "settings.md",
    };

    [GeneratedRegex(@"^`\d+(ms|s|m|h|d)`$")]
    private static partial Regex Duration();

    private static string Table(IEnumerable<string[]> rows) => ReferencePage.Table(["Setting", "Default", "Meaning"], rows);

    private static List<Section> Sections()
    {
        List<Section> sections = [new("", "", [])];
        Section current = sections[0];
        List<string> comment = [];
        IEnumerable<string> lines = File.ReadLines(Path.Combine(Repository.Root, "hocon", "reference.conf")).SkipWhile(line => line != "meshnet {").Skip(1);
        foreach (string line in lines.Select(line => line.Trim()).Where(line => line.Length > 0))
        {
            if (line.StartsWith('#'))
            {
                comment.Add(line.TrimStart('#', ' '));
                continue;
            }

            if (line == "}")
            {
                current = sections[0];
            }
            else if (line.Split(" = ", 2) is [string key, string value])
            {
                string name = current.Name.Length == 0 ? key : $"{current.Name}.{key}";
                current.Rows.Add([$"`{name}`", $"`{value}`", comment.Count == 0 ? "See the row above." : string.Join(' ', comment)]);
            }
            else
            {
                Assert.True(line.EndsWith(" {", StringComparison.Ordinal) && current.Name.Length == 0, $"reference.conf: '{line}' is neither a setting nor a section");
                current = new(line[..^2], string.Join(' ', comment), []);
                sections.Add(current);
            }

            comment.Clear();
        }

        return sections;
    }

    private sealed record Section(string Name, string Description, List<string[]> Rows);
}
