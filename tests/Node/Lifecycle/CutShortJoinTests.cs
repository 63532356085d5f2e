using MeshNet.Actors.Gossip;
using MeshNet.Contracts;
using MeshNet.Daemon.Lifecycle;
using MeshNet.Node.Tests.Daemon;
using MeshNet.Protocol;
using MeshNet.Protocol.Lifecycle.Procedures;
using MeshNet.Protocol.Mesh;
using MeshNet.Protocol.Replication;

namespace MeshNet.Node.Tests.Lifecycle;

/// <summary>Joins that something cuts short: each is undone at the others too, or is said to stand.</summary>
public sealed class CutShortJoinTests : DaemonTest
{
    [Fact]
    public async Task A_join_that_the_daemons_end_interrupts_says_how_the_others_are_told_if_they_do_not_answer()
    {
        _world.Times = new() { TakeBack = TimeSpan.FromMilliseconds(200) };
        _world.Node.Answers[typeof(JoinCluster)] = () => null;
        _world.Node.Answers[typeof(LeaveMesh)] = () => null;
        NodeDaemon daemon = _world.Start();
        Task<string> joining = daemon.JoinAsync(Join, default);
        await _world.Node.HeardAsync<JoinCluster>();

        await daemon.DisposeAsync();

        ControlException failure = await Fails(joining, "the join was interrupted; the other hosts may still list this one");
        Assert.Equal(503, failure.Status);
    }

    [Theory]
    [InlineData("nothing", "not in a mesh")]
    [InlineData("its node record", "ready")]
    [InlineData("its departure", "not in a mesh")]
    public async Task A_joiner_that_was_killed_goes_on_as_a_member_if_the_others_may_count_on_it(string written, string state)
    {
        NodeDaemon killed = _world.Start();
        await killed.JoinAsync(Join, default);
        await killed.DisposeAsync();
        LifeRows rows = new(_world.Disk.Read);
        _world.Disk.Commit([LifeRows.Erasable]);
        LogEntry entry = new(RecordKey.Node, new LogVersion(1, 1), new NodeRecord("self", FakeEdges.Own.Address, 1500, "0.2.0").Encode());
        _world.Disk.Commit([new StoreWrite(Buckets.Replica, [.. LogRows.OwnerKey(new NodeId(2)), .. LogRows.Key(entry.Key)], LogRows.Value(entry))]);
        if (written != "nothing")
        {
            LogEntry own = written == "its departure" ? new(entry.Key, new LogVersion(1, 2), null) : entry;
            _world.Disk.Commit([new StoreWrite(Buckets.Log, LogRows.Key(own.Key), LogRows.Value(own))]);
        }

        NodeDaemon daemon = _world.Start();
        await daemon.ResumeAsync();

        Assert.Equal(state, (await daemon.StatusAsync(default)).State);
        Assert.False(rows.IsErasable);
        await daemon.DisposeAsync();
    }

    [Fact]
    public async Task A_join_that_the_disk_does_not_take_is_taken_back_from_the_others_too()
    {
        _world.Disk.RefusesAlone = write => write.Value is null;
        NodeDaemon daemon = _world.Start();

        await Assert.ThrowsAsync<StoreException>(() => daemon.JoinAsync(Join, default));

        Assert.Contains(LeaveCluster.Instance, _world.Node.Asked);
        await _world.AssertNothingIsLeftAsync(daemon);
    }

    [Fact]
    public async Task An_interruption_that_comes_after_the_join_stands_is_no_failure()
    {
        using CancellationTokenSource interrupt = new();
        _world.Disk.RefusesAlone = write =>
        {
            // The last write of a join is the one that makes it stand.
            if (write.Value is null)
            {
                interrupt.Cancel();
            }

            return false;
        };
        NodeDaemon daemon = _world.Start();

        Assert.Equal("joined: 1 hosts are in the mesh", await daemon.JoinAsync(Join, interrupt.Token));
        Assert.Equal("member-joined", daemon.Events.All()[^1].Kind);

        Assert.Equal("ready", (await daemon.StatusAsync(default)).State);
        await daemon.DisposeAsync();
    }

    [Fact]
    public async Task A_daemon_that_ends_while_a_former_self_is_removed_says_that_the_join_stands()
    {
        _world.Node.Answers[typeof(RemoveNodes)] = () => null;
        NodeDaemon daemon = _world.Start();
        Task<string> joining = daemon.JoinAsync(Join with { Replace = "former" }, default);
        await _world.Node.HeardAsync<RemoveNodes>();

        await daemon.DisposeAsync();

        string answer = await joining;
        Assert.StartsWith("joined: 1 hosts are in the mesh; ", answer, StringComparison.Ordinal);
        Assert.EndsWith("run 'meshnet node rm former --assert-off'", answer, StringComparison.Ordinal);
    }
}
