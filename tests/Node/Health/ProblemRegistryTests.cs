using System.Reflection;
using MeshNet.Actors.Health;
using MeshNet.Node.Health;
using MeshNet.Protocol.Membership;

namespace MeshNet.Node.Tests.Health;

public sealed class ProblemRegistryTests
{
    [Fact]
    public void Every_declared_type_is_registered()
    {
        const BindingFlags statics = BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic;
        Type[] layers = [typeof(ProblemType), typeof(Swim), typeof(ProblemBoard), typeof(NetlinkCounters), typeof(ProblemRegistry)];
        IEnumerable<string> declared = layers.SelectMany(layer => layer.Assembly.GetTypes())
            .SelectMany(type => type.GetFields(statics))
            .Where(field => field.FieldType == typeof(ProblemType))
            .Select(field => ((ProblemType)field.GetValue(null)!).Code);

        Assert.Equal(declared.Order(StringComparer.Ordinal), ProblemRegistry.Types.Select(type => type.Code).Order(StringComparer.Ordinal));
    }

    [Fact]
    public void No_two_types_share_a_code() => Assert.Empty(ProblemRegistry.Types.CountBy(type => type.Code).Where(code => code.Value > 1).Select(code => code.Key));

    [Fact]
    public void Every_type_has_a_code_a_remedy_and_help() => Assert.All(ProblemRegistry.Types, type =>
    {
        Assert.Matches("^[a-z][a-z0-9]*(-[a-z0-9]+)+$", type.Code);
        Assert.True(type.Remedy.Length > 0 || type.Severity == Severity.Notice, $"{type.Code} has no remedy");
        Assert.EndsWith(".", type.Help, StringComparison.Ordinal);
    });
}
