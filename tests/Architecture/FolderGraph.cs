using System.Text.RegularExpressions;

namespace MeshNet.Architecture.Tests;

/// <summary>Which folders of one project use which, by the types that their files name and their usings.</summary>
internal sealed class FolderGraph
{
    private readonly ILookup<string, string> _uses;

    /// <param name="global">The namespaces that every file of the project sees.</param>
    public FolderGraph(SourceFile[] files, string[] global)
    {
        ILookup<string, SourceFile> byType = files.SelectMany(file => file.Types, (file, type) => (file, type))
            .ToLookup(pair => pair.type, pair => pair.file);
        IEnumerable<(string, string)> byName =
            from file in files
            from used in file.Words.SelectMany(word => byType[word])
            where global.Contains(used.Namespace) || file.IsInside(used.Namespace)
            select (file.Folder, used.Folder);

        // The build refuses a using that nothing needs, so each one is a dependency.
        IEnumerable<(string, string)> byUsing =
            from file in files
            from name in file.Usings
            join used in files on name equals used.Namespace
            select (file.Folder, used.Folder);
        _uses = byName.Union(byUsing).ToLookup(arrow => arrow.Item1, arrow => arrow.Item2);
    }

    /// <summary>Lists every dependency that is part of a cycle, as "From -> To".</summary>
    public IEnumerable<string> ArrowsInCycles() =>
        from folder in _uses
        from used in folder
        where used != folder.Key && Reaches(used, folder.Key, [])
        select $"{folder.Key} -> {used}";

    private bool Reaches(string start, string goal, HashSet<string> seen) =>
        start == goal || (seen.Add(start) && _uses[start].Any(next => Reaches(next, goal, seen)));
}

internal sealed record SourceFile(string Folder, string Code)
{
    public string Namespace { get; } = Regex.Match(Code, @"(?m)^namespace ([\w.]+);").Groups[1].Value;

    public IEnumerable<string> Types => Find(Names.TypeDeclaration);

    public IEnumerable<string> Usings => Find(@"^using (?:static (?<name>[\w.]+)\.\w+|(?<name>[\w.]+));");

    /// <summary>The words that stand where a type can: before a name, a member or a bracket, or after new.</summary>
    public IEnumerable<string> Words =>
        Find(@"(?<![\w.])(?<name>[A-Z]\w+)(?=[.<>]|[?\[\]]* \w)|(?:new|is|:) (?<name>[A-Z]\w+)");

    public bool IsInside(string outer) => $"{Namespace}.".StartsWith($"{outer}.", StringComparison.Ordinal);

    private IEnumerable<string> Find(string pattern) =>
        Regex.Matches(Code, pattern, RegexOptions.Multiline).Select(match => match.Groups["name"].Value).Distinct();
}
