using MeshNet.Protocol.Diagnosis;

namespace MeshNet.Protocol.Tests.Diagnosis;

public sealed class DataPathHealthTests
{
    private static readonly (NodeId Peer, DataPath Path) s_path = (new NodeId(2), DataPath.Vxlan);

    private readonly DataPathHealth _health = new(new NodeId(1));

    [Fact]
    public void A_thousand_paths_are_all_probed_in_turn_at_a_bounded_rate()
    {
        _health.Follow([.. Paths(1000)]);
        ImmutableArray<(NodeId, DataPath)>[] ticks = [.. Enumerable.Range(0, 334).Select(_ => _health.Tick())];

        Assert.All(ticks, due => Assert.Equal(DataPathHealth.RoutineProbesMax, due.Length));
        Assert.Equal(1000, ticks.SelectMany(due => due).Distinct().Count());
    }

    /// <summary>Every path loses, or only the one that is probed last.</summary>
    [Theory]
    [InlineData(1000, 2)]
    [InlineData(50, 51)]
    public void A_loss_is_confirmed_within_twenty_five_seconds(int paths, ulong firstLosing)
    {
        _health.Follow([.. Paths(paths)]);
        for (int tick = 0; tick < 23; tick++)
        {
            ImmutableArray<(NodeId Peer, DataPath Path)> due = _health.Tick();
            Assert.InRange(due.Length, 0, DataPathHealth.RoutineProbesMax + DataPathHealth.RechecksMax);
            foreach ((NodeId Peer, DataPath Path) path in due)
            {
                _health.Record(path, isInbound: false, hasArrived: path.Peer.CompareTo(new NodeId(firstLosing)) < 0);
            }
        }

        Assert.NotEmpty(_health.Blocked);
    }

    [Fact]
    public void Only_consecutive_losses_count_and_one_arrival_ends_them()
    {
        _health.Follow([s_path]);
        Record(false, false, true, false, false);
        Assert.Empty(_health.Blocked);
        Record(false);
        Assert.Equal(new BlockedPath(s_path.Peer, s_path.Path, IsInbound: true, IsOutbound: false), Assert.Single(_health.Blocked));
        Record(true);
        Assert.Empty(_health.Blocked);
    }

    [Fact]
    public void A_loss_that_nobody_confirms_any_more_is_forgotten()
    {
        _health.Follow([s_path]);
        Record(false, false, false);
        for (int tick = 0; tick < 30; tick++)
        {
            Assert.Single(_health.Blocked);
            _health.Tick();
        }

        Assert.Empty(_health.Blocked);
    }

    private static IEnumerable<(NodeId, DataPath)> Paths(int count) => Enumerable.Range(2, count).Select(peer => (new NodeId((ulong)peer), DataPath.Vxlan));

    private void Record(params bool[] arrivals) => Array.ForEach(arrivals, hasArrived => _health.Record(s_path, isInbound: true, hasArrived));
}
