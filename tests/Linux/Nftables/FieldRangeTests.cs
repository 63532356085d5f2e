using System.Reflection;

namespace MeshNet.Linux.Tests.Nftables;

/// <summary>No feature can take what another wrote into a packet for its own.</summary>
public sealed class FieldRangeTests
{
    private static readonly (string Name, FieldRange Range)[] s_all =
        [.. typeof(FieldRange).GetFields().Select(field => (field.Name, (FieldRange)field.GetValue(null)!))];

    [Fact]
    public void No_two_ranges_of_a_field_overlap() => Assert.Empty(
        from one in s_all
        from other in s_all
        where one.Name != other.Name && Overlap(one.Range, other.Range)
        select (one.Name, other.Name));

    [Fact]
    public void An_overlap_is_detected()
    {
        Assert.True(Overlap(FieldRange.EgressTag, FieldRange.FlowCacheTag with { Value = 1, Mask = 1 }));
        Assert.True(Overlap(FieldRange.Accepted, FieldRange.Encapsulated with { Value = uint.MaxValue }));
        Assert.True(Overlap(FieldRange.Accepted, FieldRange.Accepted));
    }

    [Fact]
    public void Every_mark_has_a_range()
    {
        foreach (FieldInfo mark in typeof(FirewallMark).GetFields())
        {
            string text = $"{mark.GetValue(null)}";
            Assert.Contains(text, s_all.SelectMany(one => Spellings(one.Range)));
        }

        static string[] Spellings(FieldRange range) => [range.Match, $"{range.Value}", $"0x{range.Value:x}"];
    }

    private static bool Overlap(FieldRange one, FieldRange other)
    {
        uint common = one.Mask & other.Mask;
        bool shareValues = one.IsFlag && other.IsFlag ? common != 0 : ((one.Value ^ other.Value) & common) == 0;
        return (one.Field, one.Place) == (other.Field, other.Place) && shareValues;
    }
}
