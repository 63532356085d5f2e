namespace MeshNet.Cli;

/// <summary>Text tables: columns as wide as their widest cell, three spaces between, as Docker's CLI prints.</summary>
public static class Table
{
    private const string Gap = "   ";

    /// <summary>Joins the IPv4 and IPv6 values into one cell, skipping empty ones.</summary>
    public static string Both(string ipv4, string ipv6) => string.Join(", ", new[] { ipv4, ipv6 }.Where(text => text.Length > 0));

    /// <param name="hidden">The heading of a column to leave out.</param>
    public static void Print(TextWriter output, string[] header, IEnumerable<string[]> rows, string? hidden = null)
    {
        string[][] all = Without(Escaped(header, rows), hidden);
        Print(output, all, Widths(all));
    }

    /// <summary>Prints at most <see cref="TerminalWriter.Columns"/> characters a line: it leaves out columns, and if that is not enough, cuts the longest cells.</summary>
    /// <param name="dispensable">The headings of the columns that may be left out, the least important first.</param>
    public static void PrintFitted(TextWriter output, string[] header, IEnumerable<string[]> rows, string[] dispensable)
    {
        string[][] all = Escaped(header, rows);
        foreach (string heading in dispensable)
        {
            all = Fits(output, Widths(all)) ? all : Without(all, heading);
        }

        int[] widths = Widths(all);
        while (!Fits(output, widths))
        {
            widths[Array.LastIndexOf(widths, widths.Max())]--;
        }

        Print(output, [.. all.Select(row => row.Zip(widths, (cell, width) => cell.Length > width ? $"{cell[..(width - 1)]}…" : cell).ToArray())], widths);
    }

    private static string[][] Without(string[][] all, string? heading) =>
        [.. all.Select(row => row.Where((_, column) => all[0][column] != heading).ToArray())];

    private static bool Fits(TextWriter output, int[] widths) =>
        widths.Sum() + (Gap.Length * (widths.Length - 1)) <= TerminalWriter.ColumnsOf(output);

    private static string[][] Escaped(string[] header, IEnumerable<string[]> rows) => [header, .. rows.Select(row => row.Select(Printable.Of).ToArray())];

    private static int[] Widths(string[][] all) => [.. Enumerable.Range(0, all[0].Length).Select(column => all.Max(row => row[column].Length))];

    private static void Print(TextWriter output, string[][] all, int[] widths)
    {
        foreach (string[] row in all)
        {
            IEnumerable<string> cells = row.Select((cell, column) => column == row.Length - 1 ? cell : cell.PadRight(widths[column]));
            output.WriteLine(string.Join(Gap, cells).TrimEnd());
        }
    }
}
