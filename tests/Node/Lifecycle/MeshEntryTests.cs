using MeshNet.Actors.Gossip;
using MeshNet.Actors.MeshNode;
using MeshNet.Actors.Plugin;
using MeshNet.Contracts;
using MeshNet.Daemon.Lifecycle;
using MeshNet.Node.Tests.Daemon;
using MeshNet.Protocol.Lifecycle;

namespace MeshNet.Node.Tests.Lifecycle;

/// <summary>A host's way into a mesh: whatever fails on the way leaves nothing behind.</summary>
public sealed class MeshEntryTests : DaemonTest
{
    private static readonly TimeSpan Short = TimeSpan.FromMilliseconds(200);

    [Theory]
    [InlineData("sockets", 409, "in use by another program")]
    [InlineData("overlays", 503, "could not be prepared for a mesh: overlays: permission denied")]
    [InlineData("names", 503, "names: permission denied")]
    [InlineData("disk node.founds", 0, "the disk is full")]
    [InlineData("disk identity.node", 0, "the disk is full")]
    [InlineData("disk identity.epoch", 0, "the disk is full")]
    [InlineData("disk settled", 0, "the disk is full")]
    [InlineData("actors", 500, "could not be started")]
    [InlineData("guardian", 504, "the starting daemon did not respond within 0.2 s")]
    [InlineData("gossip", 504, "the mesh state did not respond within 0.2 s")]
    public async Task Whichever_step_fails_nothing_is_left_and_the_next_attempt_succeeds(string step, int status, string says)
    {
        _world.Times = step switch { "guardian" => new() { Start = Short }, "gossip" => new() { Answer = Short }, _ => _world.Times };
        FailAt(step);
        NodeDaemon daemon = _world.Start();

        Exception failure = await Record.ExceptionAsync(() => daemon.InitAsync(new(), default));

        Assert.Contains(says, failure.Message, StringComparison.Ordinal);
        Assert.Equal(status, failure is ControlException refused ? refused.Status : 0);
        await _world.AssertNothingIsLeftAsync(daemon);
        Assert.Equal(typeof(MeshAbsent), (await _world.ToldPluginAsync())[^1]);
        Repair();
        NodeDaemon patient = _world.Start();
        await patient.InitAsync(new(), default);
        await patient.DisposeAsync();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task What_a_full_disk_keeps_from_being_erased_is_erased_before_the_next_attempt_or_start(bool restart)
    {
        NodeDaemon daemon = _world.Start();
        _world.Disk.Refuses = write => write.Value is null || (write.Bucket == "identity" && Key(write) == "epoch");
        await Assert.ThrowsAsync<StoreException>(() => daemon.InitAsync(new(), default));
        Assert.NotEmpty(_world.Disk.Rows);

        Repair();
        if (restart)
        {
            await daemon.DisposeAsync();
            daemon = _world.Start();
            await daemon.ResumeAsync();
            await _world.AssertNothingIsLeftAsync(daemon);
        }

        await daemon.InitAsync(new(), default);
        Assert.Equal("ready", (await daemon.StatusAsync(default)).State);
        await daemon.DisposeAsync();
    }

    [Fact]
    public async Task A_join_that_is_refused_leaves_nothing()
    {
        _world.Node.Answers[typeof(JoinCluster)] = () => new MembershipEvent.JoinFailed(FakeEdges.Own, "no member answers at 192.0.2.20:7946");
        NodeDaemon daemon = _world.Start();

        Assert.Equal(409, (await Fails(daemon.JoinAsync(Join, default), "no member answers at 192.0.2.20:7946")).Status);

        Assert.Contains(LeaveCluster.Instance, _world.Node.Asked);
        await _world.AssertNothingIsLeftAsync(daemon);
        await daemon.InitAsync(new(), default);
        await daemon.DisposeAsync();
    }

    [Fact]
    public async Task A_join_that_nobody_answers_leaves_nothing()
    {
        _world.Times = new() { Answer = Short };
        _world.Node.Answers[typeof(JoinCluster)] = () => null;
        NodeDaemon daemon = _world.Start();

        Assert.Equal(504, (await Fails(daemon.JoinAsync(Join, default), "the membership actor did not respond within 0.2 s")).Status);

        Assert.Contains(LeaveCluster.Instance, _world.Node.Asked);
        await _world.AssertNothingIsLeftAsync(daemon);
    }

    [Fact]
    public async Task A_join_whose_state_does_not_arrive_is_taken_back_from_the_others_too()
    {
        _world.Times = new() { Sync = Short };
        NotSynced();
        NodeDaemon daemon = _world.Start();

        Assert.Equal(504, (await Fails(daemon.JoinAsync(Join, default), "did not arrive within 0 s, so this host is in no mesh")).Status);

        Assert.Contains(LeaveMesh.Instance, _world.Node.Asked);
        Assert.Contains(LeaveCluster.Instance, _world.Node.Asked);
        await _world.AssertNothingIsLeftAsync(daemon);
    }

    [Fact]
    public async Task A_join_that_cannot_be_taken_back_says_how_the_others_are_told()
    {
        _world.Times = new() { Sync = Short, TakeBack = Short };
        NotSynced();
        _world.Node.Answers[typeof(LeaveMesh)] = () => null;
        NodeDaemon daemon = _world.Start();

        await Fails(daemon.JoinAsync(Join, default), "'meshnet node rm ");

        await _world.AssertNothingIsLeftAsync(daemon);
    }

    [Fact]
    public async Task A_join_that_a_new_key_leaves_out_fails_at_once_in_a_way_that_is_retried()
    {
        _world.Times = new() { TakeBack = Short };
        _world.Node.Answers[typeof(GetGossipStatus)] = () => new GossipStatus(false, new(HostPhase.ShutOut), 0, 0, 0, null);
        _world.Node.Answers[typeof(LeaveCluster)] = () => null;
        NodeDaemon daemon = _world.Start();

        Assert.Equal(RefusalCode.JoinFailed, (await Fails(daemon.JoinAsync(Join, default), "the mesh's key was rotated during this join")).Code);

        await _world.AssertNothingIsLeftAsync(daemon);
    }

    /// <summary>Nothing is to be sent to a host whose join may still be undone.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_host_whose_join_waits_is_not_ready(bool forItsState)
    {
        if (forItsState)
        {
            NotSynced();
        }
        else
        {
            _world.Node.Answers[typeof(JoinCluster)] = () => null;
        }

        NodeDaemon daemon = _world.Start();
        using CancellationTokenSource interrupt = new();
        Task<string> joining = daemon.JoinAsync(Join, interrupt.Token);
        await (forItsState ? _world.Node.HeardAsync<GetGossipStatus>() : _world.Node.HeardAsync<JoinCluster>());

        Assert.Equal("joining", (await daemon.StatusAsync(default)).State);

        await interrupt.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => joining);
        Assert.Equal("not in a mesh", (await daemon.StatusAsync(default)).State);
        await daemon.DisposeAsync();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_join_that_is_interrupted_leaves_nothing_here_or_at_the_others(bool afterItsAnswer)
    {
        if (afterItsAnswer)
        {
            NotSynced();
        }
        else
        {
            _world.Node.Answers[typeof(JoinCluster)] = () => null;
        }

        NodeDaemon daemon = _world.Start();
        using CancellationTokenSource interrupt = new();
        Task<string> joining = daemon.JoinAsync(Join, interrupt.Token);
        await (afterItsAnswer ? _world.Node.HeardAsync<GetGossipStatus>() : _world.Node.HeardAsync<JoinCluster>());

        await interrupt.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => joining);
        Assert.Contains(LeaveCluster.Instance, _world.Node.Asked);
        await _world.AssertNothingIsLeftAsync(daemon);
        Repair();
        await daemon.InitAsync(new(), default);
        await daemon.DisposeAsync();
    }

    [Fact]
    public async Task A_change_waits_for_the_one_before_it()
    {
        _world.Node.Answers[typeof(GetGossipStatus)] = () => null;
        NodeDaemon daemon = _world.Start();
        using CancellationTokenSource interrupt = new();
        Task<string> first = daemon.InitAsync(new(), interrupt.Token);
        await _world.Node.HeardAsync<GetGossipStatus>();
        Task<string> second = daemon.JoinAsync(Join, default);
        Assert.DoesNotContain(_world.Node.Asked, asked => asked is JoinCluster);

        Repair();
        await interrupt.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => first);
        Assert.StartsWith("joined: 1 hosts", await second, StringComparison.Ordinal);
        await daemon.DisposeAsync();
    }

    [Fact]
    public async Task A_daemon_that_ends_undoes_what_is_under_way()
    {
        _world.Node.Answers[typeof(GetGossipStatus)] = () => null;
        NodeDaemon daemon = _world.Start();
        Task<string> init = daemon.InitAsync(new(), default);
        await _world.Node.HeardAsync<GetGossipStatus>();

        await daemon.DisposeAsync();

        Assert.Equal(503, (await Fails(init, "the daemon is stopping")).Status);
        Assert.Empty(_world.Adapters.Standing);
        Assert.Empty(_world.Disk.Rows);
    }

    [Fact]
    public async Task A_daemon_that_is_ending_begins_no_change()
    {
        NodeDaemon daemon = _world.Start();
        await daemon.EndChangesAsync();

        Assert.Equal(503, (await Fails(daemon.InitAsync(new(), default), "the daemon is stopping")).Status);
        await _world.AssertNothingIsLeftAsync(daemon);
    }

    private void NotSynced() => _world.Node.Answers[typeof(GetGossipStatus)] = () => new GossipStatus(false, HostStanding.Joining, 0, 0, 0, null);

    private void FailAt(string step)
    {
        switch (step)
        {
            case "actors":
                _world.Node.FailsToStart = true;
                break;
            case "guardian":
                _world.Node.Answers[typeof(GetMeshNodeParts)] = () => null;
                break;
            case "gossip":
                _world.Node.Answers[typeof(GetGossipStatus)] = () => null;
                break;
            case "disk settled":
                // The mark goes alone when all is well, and with all the rest when all is undone.
                _world.Disk.RefusesAlone = write => write.Value is null;
                break;
            case string row when row.StartsWith("disk ", StringComparison.Ordinal):
                _world.Disk.Refuses = write => write.Value is not null && $"disk {write.Bucket}.{Key(write)}" == row;
                break;
            default:
                _world.Adapters.FailsAt = step;
                break;
        }
    }

    private void Repair()
    {
        _world.Adapters.FailsAt = "";
        _world.Disk.Refuses = _ => false;
        _world.Disk.RefusesAlone = _ => false;
        _world.Node.FailsToStart = false;
        _world.Node.Answers.Clear();
        _world.Times = new();
    }

    private static string Key(Protocol.StoreWrite write) => System.Text.Encoding.UTF8.GetString(write.Key);
}
