using System.Diagnostics;
using MeshNet.Contracts;

namespace MeshNet.Cli.Top;

/// <summary>What <c>meshnet top</c> shows, as plain lines of text.</summary>
internal static class TopScreen
{
    private static readonly string[] s_hosts = ["HOST", "STATUS", "ENDPOINTS", "GOSSIP OUT/s", "GOSSIP IN/s", "DNS/s"];
    private static readonly string[] s_networks = ["NETWORK", "SUBNET", "ENDPOINTS", "STATE"];

    /// <summary>Problems, hosts, traffic, and networks sorted by container count.</summary>
    /// <param name="busiest">How many containers and pairs of hosts are listed.</param>
    public static ImmutableArray<string> Lines(TopSample before, TopSample now, int busiest = int.MaxValue)
    {
        StatusReport status = now.Status;
        using StringWriter lines = new();
        using TerminalWriter text = new(lines);
        text.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{status.Node}: {status.State}, hosts: {status.NodesAlive} of {status.NodesKnown} reachable, networks: {status.Networks}, "
            + $"endpoints: {status.Endpoints}"));
        foreach (ProblemDetail problem in status.ProblemDetails)
        {
            text.WriteLine($"problem: {problem}");
        }

        text.WriteLine();
        Table.Print(text, s_hosts, now.Nodes.OrderBy(node => node.Name, StringComparer.Ordinal).Select(node => Host(node, before, now)));
        text.WriteLine();
        PrintTraffic(text, now.Traffic, busiest);
        Table.Print(text, s_networks, now.Networks.OrderByDescending(network => network.Endpoints).Select(network =>
            new[] { network.Name, network.Subnet, network.Endpoints.ToString(CultureInfo.InvariantCulture), network.State }));
        return [.. lines.ToString().TrimEnd().Split(Environment.NewLine)];
    }

    private static void PrintTraffic(TextWriter text, TrafficReport traffic, int busiest)
    {
        Print(
            ["CONTAINER", "HOST", "IN/s", "OUT/s"],
            [.. traffic.Containers.Select(one => new[] { one.Name, one.Host, Size(one.Received), Size(one.Sent) })]);
        Print(
            ["FROM", "TO", "BYTES/s"],
            [.. traffic.Pairs.Select(one => new[] { one.From, one.To, Size(one.BytesPerSecond) })]);
        string[] idle = traffic.Containers.IsEmpty && traffic.Pairs.IsEmpty ? ["none was counted"] : [];
        string[] notes = [.. traffic.Measuring ? ["being measured"] : idle, .. traffic.Gaps.Take(busiest)];
        Array.ForEach(notes, note => text.WriteLine($"traffic: {note}"));
        if (notes.Length > 0)
        {
            text.WriteLine();
        }

        void Print(string[] headings, string[][] rows)
        {
            if (rows.Length == 0)
            {
                return;
            }

            Table.Print(text, headings, rows.Take(busiest));
            if (rows.Length > busiest)
            {
                text.WriteLine($"and {rows.Length - busiest} more, which 'meshnet top | cat' lists");
            }

            text.WriteLine();
        }

        static string Size(long bytes) => ByteSize.Text(bytes);
    }

    private static string[] Host(NodeRow node, TopSample before, TopSample now)
    {
        string[] rates = [Rate("datagrams-sent", "streams-sent"), Rate("datagrams-received", "streams-received"), Rate("dns-queries")];
        return [node.Name, node.Status, node.Endpoints.ToString(CultureInfo.InvariantCulture), .. rates];

        string Rate(params ReadOnlySpan<string> counters)
        {
            long sum = 0;
            foreach (string counter in counters)
            {
                // An unreachable or stuck host reports no counters, and a restarted daemon counts from zero.
                if (Count(before, counter) is not { } first || Count(now, counter) is not { } last || last < first || now.Timestamp == before.Timestamp)
                {
                    return "-";
                }

                sum += last - first;
            }

            return (sum / Stopwatch.GetElapsedTime(before.Timestamp, now.Timestamp).TotalSeconds).ToString("0.0", CultureInfo.InvariantCulture);
        }

        long? Count(TopSample sample, string counter) =>
            sample.Reports.TryGetValue(node.Id, out StatusReport? report) && report.Counters.TryGetValue(counter, out long count) ? count : null;
    }
}
