namespace MeshNet.Protocol.Tests.Mesh;

public sealed class GossipPaceTests
{
    private readonly GossipPace _pace = new();

    [Fact]
    public void Ticks_are_fast_for_three_seconds_after_work_or_a_change_of_peers()
    {
        _pace.NoteWork(At(10));
        Assert.Equal((true, false), (_pace.IsBusy(At(12.9)), _pace.IsBusy(At(13))));

        _pace.NotePeers(At(20), Peers(2));
        _pace.NotePeers(At(22), Peers(2));
        Assert.Equal((true, false), (_pace.IsBusy(At(22.9)), _pace.IsBusy(At(23))));
    }

    [Theory]
    [InlineData(0.05, 0.1)]
    [InlineData(0.3, 0.3)]
    [InlineData(60, 1)]
    public void Idle_ticks_keep_up_with_anti_entropy(double interval, double tick) =>
        Assert.Equal(At(tick), GossipPace.IdleTickInterval(new MeshSettings { AntiEntropyInterval = At(interval) }));

    [Theory]
    [InlineData(3, false)]
    [InlineData(40, true)]
    public void Only_churn_in_a_large_mesh_holds_a_view(int peers, bool holds)
    {
        _pace.NotePeers(At(10), Peers(peers));
        _pace.NoteView(At(10));
        Assert.False(_pace.HoldsView(At(10.1), TimeSpan.Zero));

        _pace.NotePeers(At(10.5), Peers(peers + 1));
        Assert.Equal(holds, _pace.HoldsView(At(10.9), TimeSpan.Zero));
        Assert.Equal((holds, false), (_pace.IsChurning(At(14.4)), _pace.IsChurning(At(14.5))));
        Assert.False(_pace.HoldsView(At(11), TimeSpan.Zero));
    }

    [Theory]
    [InlineData(3, false)]
    [InlineData(40, true)]
    public void The_first_sync_with_a_large_mesh_holds_a_view_for_a_second_or_until_it_ends(int peers, bool holds)
    {
        _pace.NotePeers(At(10), Peers(peers));
        _pace.NoteView(At(10));

        Assert.Equal(holds, _pace.HoldsView(At(10.9), TimeSpan.Zero, isSynced: false));
        Assert.False(_pace.HoldsView(At(11), TimeSpan.Zero, isSynced: false));
        Assert.False(_pace.HoldsView(At(10.1), TimeSpan.Zero, isSynced: true));
    }

    [Theory]
    [InlineData(20, 3)]
    [InlineData(60, 6)]
    [InlineData(2000, 10)]
    public void Churn_lasts_longer_in_a_larger_mesh_and_starts_no_fast_ticks(int peers, double seconds)
    {
        _pace.NotePeers(At(10), Peers(peers));
        _pace.NotePeers(At(12), Peers(peers + 1));
        _pace.NoteView(At(12));

        Assert.False(_pace.IsBusy(At(13)));
        Assert.Equal((true, false), (_pace.HoldsViewOfHosts(At(11.9 + seconds)), _pace.HoldsViewOfHosts(At(12 + seconds))));
    }

    [Theory]
    [InlineData(0.4, 0.4)]
    [InlineData(5, 1)]
    public void A_host_that_is_behind_holds_a_view_for_its_lag_and_a_second_at_most(double behind, double hold)
    {
        _pace.NoteView(At(0));
        Assert.Equal((true, false), (_pace.HoldsView(At(hold - 0.01), At(behind)), _pace.HoldsView(At(hold), At(behind))));
    }

    private static TimeSpan At(double seconds) => TimeSpan.FromSeconds(seconds);

    private static ImmutableArray<NodeId> Peers(int count) => [.. Enumerable.Range(1, count).Select(number => new NodeId((ulong)number))];
}
