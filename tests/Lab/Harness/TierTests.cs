using System.Reflection;
using MeshNet.Lab.Tests.Documents;

namespace MeshNet.Lab.Tests;

/// <summary>What tests/run relies on when it sorts the tests of this project into its tiers.</summary>
public sealed class TierTests
{
    private const BindingFlags Members = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    private static readonly Type[] s_classes = [.. typeof(TierTests).Assembly.GetTypes().Where(type => type.GetMethods().Any(method => FactOf(method) is not null))];

    [Theory]
    [InlineData("selection.txt", false)]
    [InlineData("engines.txt", false)]
    [InlineData("crowded.txt", true)]
    public void Every_line_of_a_selection_names_a_test_on_real_engines(string list, bool mayBeLong)
    {
        string[] tests =
        [
            .. s_classes.Where(IsInLabCategory).SelectMany(type => type.GetMethods()
                .Where(method => FactOf(method) is not null)
                .Where(method => mayBeLong || FactOf(method)!.Skip != LongTests.Reason)
                .Select(method => $"{type.FullName}.{method.Name}")),
        ];
        string[] selected =
        [
            .. File.ReadLines(Path.Combine(DockerLab.RepositoryRoot(), "tests", "Lab", list))
                .Where(line => !line.StartsWith('#'))
                .Select(line => $"MeshNet.Lab.Tests.{line.Split(": ")[^1]}"),
        ];
        Assert.NotEmpty(selected);
        Assert.Empty(selected.Except(tests));
    }

    /// <summary>tests/run finds the long tests by their source text, so it can miss a new attribute.</summary>
    [Fact]
    public async Task Every_test_that_is_skipped_here_belongs_to_a_share_or_a_stage()
    {
        string[] reached = (await Command.Run("bash", ["-ec", """
            repository=$0 && . "$0/tests/lib/tiers.sh"
            printf '%s\n' "${long_classes[@]}" "${long_always[@]}" "${long_in_release_only[@]}"
            """, DockerLab.RepositoryRoot()])).Lines;

        Assert.DoesNotContain(s_classes.SelectMany(type => type.GetMethods()), method => FactOf(method) switch
        {
            null or { Skip: null } => false,
            { Skip: LongTests.Reason } => !reached.Contains(method.DeclaringType!.Name),
            Chaos.ChaosFactAttribute => method.DeclaringType != typeof(Chaos.ChaosTests),

            // tests/run gets what these need.
            ComposeFactAttribute or PodmanFactAttribute or PromtoolFactAttribute or TraefikFactAttribute => false,
            Linux.Tests.Support.PrivilegedFactAttribute => false,
            _ => true,
        });
    }

    [Fact]
    public async Task No_test_of_any_project_is_skipped_for_good()
    {
        string tests = Path.Combine(DockerLab.RepositoryRoot(), "tests");

        CommandResult found = await Command.Run(
            "grep", ["-rE", "--include=*.cs", "--exclude-dir=Runner.Specimens", @"^\s*\[\w+\(.*\bSkip *=", tests]);

        Assert.Equal("", found.Stdout + found.Stderr);
    }

    /// <summary>Otherwise tests/run --quick would start engines, and a failure would get no retry.</summary>
    [Fact]
    public void Every_class_that_has_a_lab_is_in_its_category() => Assert.All(
        s_classes.Where(type => type.GetFields(Members).Any(field => field.FieldType == typeof(DockerLab) || field.FieldType == typeof(DocsLab))),
        type => Assert.True(IsInLabCategory(type)));

    private static FactAttribute? FactOf(MethodInfo method) => method.GetCustomAttribute<FactAttribute>();

    private static bool IsInLabCategory(Type? type) => type is not null && (IsInLabCategory(type.BaseType) || type.CustomAttributes.Any(
        attribute => attribute.AttributeType == typeof(TraitAttribute) && attribute.ConstructorArguments is [{ Value: "Category" }, { Value: "Lab" }]));
}
