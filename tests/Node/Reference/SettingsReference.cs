using MeshNet.Architecture.Tests;

namespace MeshNet.Node.Tests.Reference;

/// <summary>hocon/reference.conf as Markdown: a table for each section, with the comments as descriptions.</summary>
internal static class SettingsReference
{
    public static IEnumerable<string> Names => Sections().SelectMany(section => section.Rows).Select(row => $"meshnet.{row[0].Trim('`')}");

    /// <param name="isIncluded">Chooses sections by name; the top level has the empty name.</param>
    public static string Of(Func<string, bool> isIncluded) => string.Join(
        "\n\n",
        Sections().Where(section => isIncluded(section.Name)).Select(section =>
            (section.Name.Length == 0 ? "## General" : $"## {section.Name}\n\n{section.Description}")
            + $"\n\n{Table(section.Rows)}"));

    public static string FilesAndPorts()
    {
        string[][] rows = [.. Sections().SelectMany(section => section.Rows)];
        return $"## Ports\n\n{Table(rows.Where(row => row[0].EndsWith("port`", StringComparison.Ordinal)))}\n\n"
            + $"## Files\n\n{Table(rows.Where(row => row[1].StartsWith("`\"/", StringComparison.Ordinal)))}";
    }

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
