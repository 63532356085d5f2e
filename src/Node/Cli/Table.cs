namespace MeshNet.Node.Cli;

/// <summary>Text tables: columns as wide as their widest cell, three spaces between, as Docker's CLI prints.</summary>
public static class Table
{
    private const string Gap = "   ";

    /// <summary>Joins the IPv4 and IPv6 values into one cell, skipping empty ones.</summary>
    public static string Both(string ipv4, string ipv6) => string.Join(", ", new[] { ipv4, ipv6 }.Where(text => text.Length > 0));

    public static void Print(TextWriter output, string[] header, IEnumerable<string[]> rows)
    {
        string[][] all = [header, .. rows.Select(row => row.Select(Printable.Of).ToArray())];
        int[] widths = [.. Enumerable.Range(0, header.Length).Select(column => all.Max(row => row[column].Length))];
        foreach (string[] row in all)
        {
            IEnumerable<string> cells = row.Select((cell, column) => column == row.Length - 1 ? cell : cell.PadRight(widths[column]));
            output.WriteLine(string.Join(Gap, cells).TrimEnd());
        }
    }
}
