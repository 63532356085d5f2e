namespace MeshNet.Report;

/// <summary>How a value is told.</summary>
internal enum Relation
{
    AsItIs,

    /// <summary>Divided by the same of another row.</summary>
    Ratio,

    /// <summary>Less the same of another row.</summary>
    Difference,
}

/// <summary>What a command has measured: lines of round, row, column and value, with tabs between them.</summary>
internal sealed class Samples(IEnumerable<string> lines)
{
    private const string Refusal = "refusal";

    private readonly string[][] _lines = [.. lines.Select(line => line.Split('\t'))];

    public int Rounds => _lines.Select(line => line[0]).Where(round => round != "0").Distinct().Count();

    /// <summary>Why a network could not be made; null when it was.</summary>
    public string? RefusalOf(string row) => TextOf(row, Refusal);

    /// <summary>The engines and peers that were measured; null if the command has not named them.</summary>
    public string? Versions => TextOf("machine", "versions");

    public Spread? Of(string row, string column) => Spread.Of(ByRound(row, column).SelectMany(round => round));

    /// <summary>
    /// Compares two rows round by round: what disturbed one round has disturbed both. Null if one of them was not measured.
    /// </summary>
    public Spread? Of(string row, string column, Relation relation, string other) => relation == Relation.AsItIs
        ? Of(row, column)
        : Spread.Of(ByRound(row, column).Join(ByRound(other, column), own => own.Key, its => its.Key, (own, its) =>
            relation == Relation.Ratio ? Median(own) / Median(its) : Median(own) - Median(its)));

    /// <summary>What a row adds to a baseline, divided by what another adds, round by round. A round in which the other adds nothing has no ratio.</summary>
    public Spread? RatioAbove(string baseline, string row, string column, string other) => Spread.Of(
        from least in ByRound(baseline, column)
        join own in ByRound(row, column) on least.Key equals own.Key
        join its in ByRound(other, column) on least.Key equals its.Key
        where Median(its) > Median(least)
        select (Median(own) - Median(least)) / (Median(its) - Median(least)));

    private static double Median(IEnumerable<double> round) => Spread.Of(round)!.Median;

    private IEnumerable<IGrouping<string, double>> ByRound(string row, string column) => _lines
        .Where(line => line[1] == row && line[2] == column)
        .GroupBy(line => line[0], line => double.Parse(line[3], CultureInfo.InvariantCulture));

    private string? TextOf(string row, string column) =>
        _lines.FirstOrDefault(line => line[1] == row && line[2] == column)?[3];
}
