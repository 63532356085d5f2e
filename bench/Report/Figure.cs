namespace MeshNet.Report;

/// <summary>Numbers in the words of the report: three digits that count.</summary>
internal static class Figure
{
    public static string Of(double value) =>
        value.ToString(Math.Abs(value) switch { >= 100 => "0", >= 10 => "0.0", _ => "0.00" }, CultureInfo.InvariantCulture);

    /// <summary>For example 17.2 Gbit/s (16.8–17.9), 0.81 (0.79–0.82) or +187 ms (180–195).</summary>
    public static string Of(Spread spread, Relation relation, string unit)
    {
        string sign = relation == Relation.Difference && spread.Median > 0 ? "+" : "";
        string range = spread.Lowest < spread.Highest ? $" ({Of(spread.Lowest)}–{Of(spread.Highest)})" : "";
        return $"{sign}{Of(spread.Median)}{(relation == Relation.Ratio || unit.Length == 0 ? "" : $" {unit}")}{range}";
    }
}
