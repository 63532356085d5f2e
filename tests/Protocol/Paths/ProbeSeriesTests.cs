using MeshNet.Protocol.Paths;

namespace MeshNet.Protocol.Tests.Paths;

public sealed class ProbeSeriesTests
{
    [Fact]
    public void The_round_trip_of_an_idle_path_follows_a_slower_uplink_within_30_seconds() =>
        Assert.InRange(SmoothedMilliseconds(TimeSpan.FromSeconds(10), 1, 300, 300, 300), 250, 300);

    [Fact]
    public void One_late_answer_hardly_moves_the_round_trip_of_a_busy_path() => Assert.InRange(SmoothedMilliseconds(PathProber.Interval, 20, 20, 100), 20, 30);

    private static double SmoothedMilliseconds(TimeSpan interval, params int[] samples)
    {
        ProbeSeries series = new();
        foreach ((int index, int sample) in samples.Index())
        {
            series.Answered(index * interval, TimeSpan.FromMilliseconds(sample));
        }

        return series.RoundTrip.Smoothed!.Value.TotalMilliseconds;
    }
}
