namespace MeshNet.Report;

/// <summary>What a row is to reach, beside another row of the same run.</summary>
/// <param name="Bound">The least or the most.</param>
/// <param name="Above">If given, the ratio is of what the two rows add to this one.</param>
internal sealed record Target(bool IsLeast, double Bound, string Row, string Column, Relation Relation = Relation.AsItIs, string Other = "", string? Above = null)
{
    /// <summary>A run that misses by less may have been unlucky.</summary>
    private const double Tolerance = 0.05;

    public static ImmutableArray<Target> All { get; } =
    [
        new(true, 0.86, "meshnet", "flow", Relation.Ratio, "underlay"),
        new(true, 0.93, "direct", "flow", Relation.Ratio, "underlay"),
        new(true, 0.90, "encrypted", "flow", Relation.Ratio, "wireguard"),
        new(true, 0.85, "meshnet", "small", Relation.Ratio, "underlay"),
        new(true, 1.2, "meshnet", "connections", Relation.Ratio, "swarm"),
        // Swarm has no policy, and its virtual IPs need a kernel with IPVS. Its plain figure is the harder one to beat.
        new(true, 1.2, "vip", "connections", Relation.Ratio, "swarm"),
        new(true, 1.2, "policy", "connections", Relation.Ratio, "swarm"),
        new(true, 1, "oldkernel", "flow", Relation.Ratio, "swarm"),
        new(true, 1, "oldkernel", "connections", Relation.Ratio, "swarm"),
        new(false, 1, "oldkernel", "typical", Relation.Ratio, "swarm"),
        new(false, 1.08, "meshnet", "typical", Relation.Ratio, "underlay"),
        new(false, 1.04, "direct", "typical", Relation.Ratio, "underlay"),
        new(false, 1.25, "meshnet", "cpu", Relation.Ratio, "underlay"),
        new(false, 1.08, "direct", "cpu", Relation.Ratio, "underlay"),
        new(false, 1.05, "meshnet", "run1", Relation.Ratio, "noop", Above: "none"),
        new(false, 1.10, "gateway", "run1", Relation.Ratio, "noopgateway", Above: "none"),
        new(false, 1.10, "meshnet", "run8", Relation.Ratio, "noop"),
        new(false, 1.10, "meshnet", "run32", Relation.Ratio, "noop"),
        new(false, 1, "gateway", "run32", Relation.Ratio, "bridge"),
        new(false, 0.6, "single", "run1", Relation.Ratio, "bridge", Above: "none"),
        new(true, 1, "single", "flow", Relation.Ratio, "meshnet"),
        new(true, 0.97, "singlein", "flow", Relation.Ratio, "bridgein"),
        new(true, 0.97, "singleout", "flow", Relation.Ratio, "bridgeout"),
        new(true, 0.95, "singlein", "connections", Relation.Ratio, "bridgein"),
        new(true, 0.95, "singleout", "connections", Relation.Ratio, "bridgeout"),
        new(true, 12, "meshnet", "names"),
        new(false, 1, "meshnet", "name", Relation.Ratio, "bridge"),
        .. Table.HostCounts.SelectMany(OfManyHosts),
        new(false, 2, "meshnet100", "processor", Relation.Ratio, "serf100"),
        new(false, 2, "meshnet100", "traffic", Relation.Ratio, "serf100"),
    ];

    /// <summary>For example: MeshNet: TCP, 1 flow: at least 0.86 × the hosts themselves.</summary>
    public override string ToString()
    {
        Table table = Table.With(Column);
        Column column = table.ColumnOf(Column);
        string what = Above is null ? column.Title : $"time added to {column.Title}";
        string bound = $"{table.TitleOf(Row)}: {what}: at {(IsLeast ? "least" : "most")} {Figure.Of(Bound)}";
        return Relation == Relation.Ratio ? $"{bound} × {table.TitleOf(Other)}" : $"{bound} {column.Unit}".TrimEnd();
    }

    /// <returns>Null if one of the rows was not measured.</returns>
    public Spread? Reached(Samples samples) => Above is null ? samples.Of(Row, Column, Relation, Other) : samples.RatioAbove(Above, Row, Column, Other);

    /// <summary>In Markdown.</summary>
    public string Verdict(double value) => IsMissedBy(value) ? "**missed**"
        : (IsLeast ? value >= Bound : value <= Bound) ? "reached"
        : "within 5 %";

    public bool IsMissedBy(double value) => IsLeast ? value < Bound * (1 - Tolerance) : value > Bound * (1 + Tolerance);

    private static Target[] OfManyHosts(int count) =>
    [
        new(false, 0, $"meshnet{count}", "failed"),
        new(false, 120, $"meshnet{count}", "joined"),
        new(false, 60, $"meshnet{count}", "restart"),
        new(false, 60, $"meshnet{count}", "stall"),
        new(false, 60, $"meshnet{count}", "hog"),
        new(false, 1, $"meshnet{count}", "lost", Relation.Ratio, $"serf{count}"),
    ];
}
