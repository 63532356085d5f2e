using MeshNet.Actors.Docker.Labels;
using System.Reflection;
using System.Runtime.CompilerServices;
using MeshNet.Node.Wiring;

namespace MeshNet.Node.Tests.Health;

public sealed class ProblemRegistryTests
{
    internal static IEnumerable<FieldInfo> Declarations =>
        from layer in Product.Assemblies
        from type in layer.GetTypes()
        from member in type.GetFields(BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic)
        where member.FieldType.IsAssignableTo(typeof(ProblemType))
        select member;

    /// <summary>The compiler checks a call against the tuple, but cannot see into the message.</summary>
    [Fact]
    public void The_values_of_every_type_are_named_like_its_placeholders() => Assert.All(Declarations, field =>
    {
        string[] placeholders = [.. ((ProblemType)field.GetValue(null)!).Placeholders];
        if (field.GetCustomAttribute<TupleElementNamesAttribute>() is { } tuple)
        {
            Assert.Equal(placeholders, tuple.TransformNames.OfType<string>());
        }
        else
        {
            Assert.Equal(field.FieldType == typeof(ProblemType<NoValues>) ? 0 : 1, placeholders.Length);
        }
    });

    [Fact]
    public void Every_declared_type_is_registered()
    {
        IEnumerable<string> declared = Declarations.Select(field => ((ProblemType)field.GetValue(null)!).Code).Distinct();

        Assert.Equal(declared.Order(StringComparer.Ordinal), ProblemRegistry.Types.Select(type => type.Code).Order(StringComparer.Ordinal));
    }

    [Fact]
    public void No_command_that_only_prints_is_called_a_fix() => Assert.All(
        Declarations.Select(field => ((ProblemType)field.GetValue(null)!).Remedy).Where(remedy => !remedy.Inspects),
        fix => Assert.DoesNotMatch(@"\b(ls|list|inspect|show|status|doctor|logs|journalctl)\b|^meshnet token( --json| generate)?$", fix.Command));

    [Fact]
    public void No_two_types_share_a_code() => Assert.Empty(ProblemRegistry.Types.CountBy(type => type.Code).Where(code => code.Value > 1).Select(code => code.Key));

    [Fact]
    public void Every_type_has_a_code_a_remedy_and_help() => Assert.All(ProblemRegistry.Types, type =>
    {
        Assert.Matches("^[a-z][a-z0-9]*(-[a-z0-9]+)+$", type.Code);
        Assert.True(type.Remedy != Remedy.None || type.Severity == Severity.Notice, $"{type.Code} has no remedy");
        Assert.True(type.Help.EndsWith('.') || !type.Remedy.Inspects || type.Remedy.Advice.Length > 0, $"{type.Code} does not say what to do");
    });

    [Fact]
    public void Status_prints_a_remedy_that_is_no_command() => Assert.EndsWith(
        "the sender before it: remove the comma before it, or write 'from:* 443' if you mean everybody",
        $"{LabelProblems.PortOfSender.Raise("web", ("web", "443"))}",
        StringComparison.Ordinal);
}
