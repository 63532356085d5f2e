using System.Runtime.CompilerServices;

namespace MeshNet.Lab.Tests.Comparison;

/// <summary>Holds the manual's differences from Docker's bridge to the tables of cases, without a lab.</summary>
public sealed class DifferencesPageTests
{
    private const string Page = "docs/concepts/bridge-differences.md";
    private const string TableHeader = "| Works only with one interface |";

    [Fact]
    public void The_page_lists_exactly_the_cases_that_differ_from_the_bridge()
    {
        string[] differing = [.. AllCases().Where(one => one.OnTwoInterfaces is not null).Select(one => one.Name)];
        IEnumerable<string> listed = File.ReadLines(Path.Combine(DockerLab.RepositoryRoot(), Page))
            .SkipWhile(line => !line.StartsWith(TableHeader, StringComparison.Ordinal))
            .Skip(2)
            .TakeWhile(line => line.StartsWith('|'))
            .Select(row => row.Split('|')[1].Trim().Replace("`", "", StringComparison.Ordinal));

        Assert.NotEmpty(differing);
        Assert.Equal(differing.Order(StringComparer.Ordinal), listed.Order(StringComparer.Ordinal));
    }

    /// <summary>Finds the tables by type, so that a new one counts too. Only running a case needs its lab.</summary>
    private static IEnumerable<Case> AllCases() =>
        from type in typeof(Case).Assembly.GetTypes()
        from table in type.GetProperties()
        where table.PropertyType == typeof(Case[])
        let owner = table.GetMethod!.IsStatic ? null : RuntimeHelpers.GetUninitializedObject(type)
        from one in (Case[])table.GetValue(owner)!
        select one;
}
