namespace MeshNet.Report;

/// <summary>The report as tables: ratios to the first row, which is told as it is.</summary>
internal static class Markdown
{
    /// <summary>The lab's own daemons take some of this while they rest.</summary>
    private const double BusyPercentMax = 10;

    public static string Of(Samples samples) => string.Join("\n\n", [Figures(samples).TrimEnd(), .. Targets(samples)]) + "\n";

    /// <summary>The report without the targets, which are of no use to a reader of the manual.</summary>
    public static string Figures(Samples samples) =>
        string.Join("\n\n", [Circumstances(samples), .. Table.All.Select(table => Of(table, samples)).OfType<string>()]) + "\n";

    private static string Circumstances(Samples samples)
    {
        Spread? rest = samples.Of("machine", "busy");
        string busy = rest is null ? "an unknown part" : Figure.Of(rest, Relation.AsItIs, "%");
        string warning = rest?.Median > BusyPercentMax ? "\nThat disturbs every row: mind the spread, and measure again on a quiet machine." : "";
        string system = $"{Environment.ProcessorCount} processors and Linux {Environment.OSVersion.Version.ToString(2)}";
        string versions = samples.Versions is { } named ? $"\nThe hosts ran {named}." : "";
        return $"""
            Measured on {DateTime.UtcNow:d MMMM yyyy}, on a machine with {system}, in {samples.Rounds} round{(samples.Rounds == 1 ? "" : "s")}: medians, with the lowest and the
            highest value in brackets. While nothing was measured, the machine's processors were busy with other work for {busy} of the time.{warning}{versions}
            """;
    }

    /// <returns>Null if nothing in it was measured.</returns>
    private static string? Of(Table table, Samples samples)
    {
        Row[] rows = [.. table.Rows.Where(row => samples.RefusalOf(row.Key) is not null || table.Columns.Any(column => samples.Of(row.Key, column.Key) is not null))];
        return rows.Length == 0 ? null : string.Join(
            '\n',
            [
                .. table.HasHeading ? [$"## {table.Title}", ""] : Array.Empty<string>(),
                $"| | {string.Join(" | ", table.Columns.Select(column => column.Title))} |",
                $"|---|{string.Concat(table.Columns.Select(_ => "---|"))}",
                .. rows.Select(row => $"| {row.Title} | {Cells(table, row, samples)} |"),
            ]);
    }

    private static string Cells(Table table, Row row, Samples samples) => samples.RefusalOf(row.Key) is { } refusal
        ? $"{refusal}{string.Concat(table.Columns.Skip(1).Select(_ => " |"))}"
        : string.Join(" | ", table.Columns.Select(column =>
            table.Cell(samples, row, column) is { } spread ? Figure.Of(spread, table.RelationOf(row, column), column.Unit) : ""));

    private static IEnumerable<string> Targets(Samples samples)
    {
        string[] rows =
        [
            .. Target.All.Select(target => target.Reached(samples) is { } spread
                ? $"| {target} | {Figure.Of(spread.Median)} | {target.Verdict(spread.Median)} |"
                : null).OfType<string>(),
        ];
        return rows.Length == 0 ? [] : [string.Join('\n', ["## Targets", "", "| target | measured | |", "|---|---|---|", .. rows])];
    }
}
