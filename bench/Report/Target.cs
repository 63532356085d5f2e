namespace MeshNet.Report;

/// <summary>What a row is to reach, beside another row of the same run.</summary>
/// <param name="Bound">The least or the most.</param>
internal sealed record Target(bool IsLeast, double Bound, string Row, string Column, Relation Relation = Relation.AsItIs, string Other = "")
{
    /// <summary>A run that misses by less may have been unlucky.</summary>
    private const double Tolerance = 0.05;

    public static ImmutableArray<Target> All { get; } =
    [
        new(true, 0.80, "meshnet", "flow", Relation.Ratio, "underlay"),
        new(true, 1.12, "meshnet", "flow", Relation.Ratio, "swarm"),
        new(true, 0.93, "direct", "flow", Relation.Ratio, "underlay"),
        new(false, 1.08, "meshnet", "typical", Relation.Ratio, "underlay"),
        new(false, 1.04, "direct", "typical", Relation.Ratio, "underlay"),
        new(false, 1.25, "meshnet", "cpu", Relation.Ratio, "underlay"),
        new(false, 1.08, "direct", "cpu", Relation.Ratio, "underlay"),
        new(false, 165, "meshnet", "run1", Relation.Difference, "none"),
        new(false, 110, "gateway", "run1", Relation.Difference, "none"),
        new(false, 1, "gateway", "run32", Relation.Ratio, "bridge"),
        new(true, 12, "meshnet", "names"),
        new(false, 1, "meshnet", "name", Relation.Ratio, "bridge"),
        .. Table.HostCounts.SelectMany(OfManyHosts),
        new(false, 2, "meshnet100", "processor", Relation.Ratio, "serf100"),
        new(false, 2, "meshnet100", "traffic", Relation.Ratio, "serf100"),
    ];

    /// <summary>For example: MeshNet: TCP, 1 flow: at least 1.12 × Swarm's overlay.</summary>
    public override string ToString()
    {
        Table table = Table.With(Column);
        Column column = table.ColumnOf(Column);
        string bound = $"{table.TitleOf(Row)}: {column.Title}: at {(IsLeast ? "least" : "most")} {Figure.Of(Bound)}";
        return Relation switch
        {
            Relation.Ratio => $"{bound} × {table.TitleOf(Other)}",
            Relation.Difference => $"{bound} {column.Unit} above {table.TitleOf(Other)}",
            _ => $"{bound} {column.Unit}".TrimEnd(),
        };
    }

    /// <returns>Null if one of the two rows was not measured.</returns>
    public Spread? Reached(Samples samples) => samples.Of(Row, Column, Relation, Other);

    /// <summary>In Markdown.</summary>
    public string Verdict(double value) => IsMissedBy(value) ? "**missed**" : (IsLeast ? value >= Bound : value <= Bound) ? "reached" : "within 5 %";

    public bool IsMissedBy(double value) => IsLeast ? value < Bound * (1 - Tolerance) : value > Bound * (1 + Tolerance);

    private static Target[] OfManyHosts(int count) =>
    [
        new(false, 0, $"meshnet{count}", "failed"),
        new(false, 120, $"meshnet{count}", "joined"),
        new(false, 60, $"meshnet{count}", "restart"),
        new(false, 60, $"meshnet{count}", "stall"),
        new(false, 60, $"meshnet{count}", "hog"),
        new(false, 0.25, $"meshnet{count}", "news", Relation.Ratio, $"serf{count}"),
        new(false, 1, $"meshnet{count}", "lost", Relation.Ratio, $"serf{count}"),
        new(false, 25, $"meshnet{count}", "private"),
    ];
}
