using MeshNet.Actors.Gossip;
using MeshNet.Daemon.Lifecycle;
using MeshNet.Node.Tests.Daemon;
using MeshNet.Protocol.Keys;
using MeshNet.Protocol.Lifecycle;

namespace MeshNet.Node.Tests.Lifecycle;

/// <summary>The state and the commands' answers follow from the host's phase.</summary>
public sealed class HostStateTests : DaemonTest
{
    [Theory]
    [InlineData(HostPhase.Member, null, "ready")]
    [InlineData(HostPhase.Member, "the disk is full", "read-only")]
    [InlineData(HostPhase.ShutOut, null, "shut out")]
    [InlineData(HostPhase.Leaving, null, "leaving")]
    [InlineData(HostPhase.Left, null, "leaving")]
    public async Task Only_a_member_that_can_write_is_ready(HostPhase phase, string? storeError, string state)
    {
        await using NodeDaemon daemon = await JoinedAsync(new(phase), storeError);

        Assert.Equal(state, (await daemon.StatusAsync(default)).State);
    }

    [Fact]
    public async Task A_host_that_is_shut_out_answers_join_and_init_with_its_remedy()
    {
        Problem missed = KeyProblems.LeftOut.Raise("", ("4", "self"));
        await using NodeDaemon daemon = await JoinedAsync(new(HostPhase.ShutOut, missed));

        await Fails(daemon.JoinAsync(Join, default), "run 'meshnet reset --force'");
        await Fails(daemon.InitAsync(new(), default), "run 'meshnet reset --force'");
    }

    [Fact]
    public async Task A_member_says_that_it_calls_an_address()
    {
        await using NodeDaemon daemon = await JoinedAsync(HostStanding.Member);

        Assert.StartsWith("calling 192.0.2.99 ", await daemon.JoinAsync(new("", "192.0.2.99"), default));
    }

    [Fact]
    public async Task A_leave_that_the_daemons_end_interrupts_does_not_claim_to_be_undone()
    {
        NodeDaemon daemon = await JoinedAsync(HostStanding.Member);
        _world.Node.Answers[typeof(LeaveMesh)] = () => null;
        Task<string> leave = daemon.LeaveAsync(default);
        await _world.Node.HeardAsync<LeaveMesh>();

        await daemon.DisposeAsync();

        Assert.Equal(503, (await Fails(leave, "cannot be undone if it had begun: run 'meshnet leave' again")).Status);
    }

    [Fact]
    public async Task A_join_without_a_reply_stands_if_containers_have_got_addresses_meanwhile()
    {
        _world.Node.Answers[typeof(JoinCluster)] = () => new MembershipEvent.JoinFailed(FakeEdges.Own, "no answer");
        _world.Node.Answers[typeof(LeaveMesh)] = () => new Refused("it has containers", RefusalCode.InUse);

        await using NodeDaemon daemon = await JoinedAsync(HostStanding.Member);

        Assert.Equal("ready", (await daemon.StatusAsync(default)).State);
    }

    private async Task<NodeDaemon> JoinedAsync(HostStanding standing, string? storeError = null)
    {
        NodeDaemon daemon = _world.Start();
        await daemon.JoinAsync(Join, default);
        _world.Node.Answers[typeof(GetGossipStatus)] = () => new GossipStatus(true, standing, 0, 3, 4, storeError);
        return daemon;
    }
}
