using System.Diagnostics;
using MeshNet.Cli.Top;
using MeshNet.Contracts;

namespace MeshNet.Node.Tests.Cli;

/// <summary>What <c>meshnet top</c> shows of two samples.</summary>
public sealed class TopScreenTests
{
    private static readonly NodeRow[] Nodes =
    [
        new("1", "docker-node1", "alive", "192.0.2.1:7947", "192.0.2.1", "0.1", 2, Self: true, Voter: true),
        new("2", "docker-node2", "dead", "192.0.2.2:7947", "192.0.2.2", "0.1", 11, Self: false, Voter: true),
    ];

    private static readonly NetworkRow[] Networks =
    [
        new("1", "small", "10.0.0.0/24", 1, 1, Internal: false, "open", "docker-node1"),
        new("2", "large", "10.0.1.0/24", 2, 12, Internal: false, "closing", "docker-node1"),
    ];

    [Fact]
    public void Rates_are_what_was_counted_between_the_samples_by_the_second() => Assert.Equal(
        """
        docker-node1: ready, hosts: 1 of 2 reachable, networks: 2, endpoints: 13
        problem: the disk is full

        HOST           STATUS   ENDPOINTS   GOSSIP OUT/s   GOSSIP IN/s   DNS/s
        docker-node1   alive    2           2.5            1.0           0.0
        docker-node2   dead     11          -              -             -

        traffic: being measured

        NETWORK   SUBNET        ENDPOINTS   STATE
        large     10.0.1.0/24   12          closing
        small     10.0.0.0/24   1           open
        """.Split('\n'),
        TopScreen.Lines(
            Sample(0, ("datagrams-sent", 10), ("streams-sent", 1), ("datagrams-received", 5), ("streams-received", 0), ("dns-queries", 7)),
            Sample(2, ("datagrams-sent", 14), ("streams-sent", 2), ("datagrams-received", 7), ("streams-received", 0), ("dns-queries", 7))));

    [Fact]
    public void A_daemon_that_was_restarted_has_no_rate_below_zero() => Assert.Contains(
        "docker-node1   alive    2           -              -             -",
        TopScreen.Lines(
            Sample(0, ("datagrams-sent", 10), ("streams-sent", 1), ("datagrams-received", 5)),
            Sample(2, ("datagrams-sent", 4), ("streams-sent", 2), ("datagrams-received", 7))));

    [Fact]
    public void The_busiest_containers_and_pairs_are_listed_with_what_is_unknown()
    {
        TrafficReport traffic = new(
            [new("db", "docker-node1", 1_500_000, 20), new("web", "docker-node1", 20, 0)],
            [new("docker-node3", "docker-node1", 1_499_000)],
            ["the traffic of docker-node2 is unknown"]);

        string screen = string.Join('\n', TopScreen.Lines(Sample(0), Sample(2) with { Traffic = traffic }, busiest: 1));

        Assert.Contains(
            """
            CONTAINER   HOST           IN/s     OUT/s
            db          docker-node1   1.5 MB   20 B
            and 1 more, which 'meshnet top | cat' lists

            FROM           TO             BYTES/s
            docker-node3   docker-node1   1.5 MB

            traffic: the traffic of docker-node2 is unknown
            """,
            screen,
            StringComparison.Ordinal);
    }

    [Fact]
    public void One_sample_has_no_rates()
    {
        TopSample only = Sample(0, ("datagrams-sent", 10), ("streams-sent", 1), ("datagrams-received", 5), ("streams-received", 0), ("dns-queries", 7));
        Assert.Contains("docker-node1   alive    2           -              -             -", TopScreen.Lines(only, only));
    }

    private static TopSample Sample(int second, params (string Name, long Value)[] counters)
    {
        StatusReport status = new(
            "0.1", "ready", "docker-node1", "1", "", "", 1, 2, 2, 13, "", ["the disk is full"], [],
            counters.ToImmutableSortedDictionary(counter => counter.Name, counter => counter.Value, StringComparer.Ordinal))
        {
            ProblemDetails = [ProblemDetail.OfText("the disk is full")],
        };
        return new(second * Stopwatch.Frequency, status, Nodes, Networks, ImmutableSortedDictionary<string, StatusReport>.Empty.Add("1", status));
    }
}
