using MeshNet.Protocol.Traffic;

namespace MeshNet.Protocol.Tests.Traffic;

public sealed class TrafficReadingTests
{
    [Fact]
    public void A_rate_is_the_growth_by_the_second_and_a_new_peer_counts_from_zero()
    {
        TrafficReading now = Reading(12, bytes: 5000).Since(Reading(10, bytes: 1000) with { Peers = [] });

        Assert.Equal((2000, 2500), (now.Containers[0].Sent.PerSecond, now.Peers[0].Received.PerSecond));
    }

    [Fact]
    public void A_container_that_has_restarted_or_is_new_has_no_rate()
    {
        Assert.Null(Reading(12, bytes: 10).Since(Reading(10, bytes: 1000)).Containers[0].Sent.PerSecond);
        Assert.Null(Reading(12, bytes: 10).Since(Reading(10, 0) with { Containers = [] }).Containers[0].Sent.PerSecond);
    }

    [Fact]
    public void An_old_reading_gives_no_rates() => Assert.False(Reading(70, 5000).Since(Reading(10, 1000)).HasRates);

    private static TrafficReading Reading(int second, long bytes) =>
        new(TimeSpan.FromSeconds(second), [new("c1", "web", new(0), new(bytes))], [new(new(2), "host2", new(bytes))]);
}
