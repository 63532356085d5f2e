using MeshNet.Actors.Gossip;
using MeshNet.Daemon.Lifecycle;
using MeshNet.Node.Tests.Daemon;
using MeshNet.Protocol.Keys;
using MeshNet.Protocol.Lifecycle;
using MeshNet.Protocol.Mesh;
using MeshNet.Protocol.Paths;

namespace MeshNet.Node.Tests.Lifecycle;

/// <summary>A join that a script runs on every host, any number of times.</summary>
public sealed class RepeatedJoinTests : DaemonTest
{
    private static readonly GossipStatus Leaving =
        new(true, new(HostPhase.Leaving, MeshProblems.LeaveUnfinished.Raise("")), 0, 3, 4, null);

    [Fact]
    public async Task A_join_to_the_mesh_that_the_host_is_in_changes_nothing()
    {
        await using NodeDaemon daemon = _world.Start();
        await daemon.JoinAsync(Join, default);
        _world.Disk.Refuses = _ => true;

        string answer = await daemon.JoinAsync(Join with { Address = "192.0.2.99", Replace = "former" }, default);

        Assert.StartsWith("already joined", answer, StringComparison.Ordinal);
        Assert.EndsWith("run 'meshnet node rm ID --assert-off'", answer, StringComparison.Ordinal);
        Assert.Single(_world.Node.Asked.OfType<JoinCluster>());
        Assert.Empty(_world.Node.Asked.OfType<RemoveNodes>());
    }

    [Theory]
    [InlineData(true, true, KeyProgress.Switched)]
    [InlineData(false, false, KeyProgress.Switched)]
    [InlineData(true, false, KeyProgress.LeftOut)]
    public async Task A_member_has_already_joined_if_the_other_host_answers_is_off_or_is_itself_shut_out(
        bool isUp, bool answers, KeyProgress progress)
    {
        await using NodeDaemon daemon = await JoinedBeside(isUp, answers, progress);

        Assert.StartsWith("already joined", await daemon.JoinAsync(Join, default), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_member_that_the_other_host_ignores_fails_and_gives_the_reason_as_soon_as_it_has_one()
    {
        await using NodeDaemon daemon = await JoinedBeside(isUp: true, answers: false, KeyProgress.Switched);
        await Fails(daemon.JoinAsync(Join, default), "gets no answer from other");

        HostStanding shutOut = new(HostPhase.ShutOut, KeyProblems.LeftOut.Raise("", ("3", "0badcafe")));
        int before = Probes();
        _world.Node.Answers[typeof(GetGossipStatus)] =
            () => Leaving with { Standing = Probes() > before ? shutOut : HostStanding.Member };

        await Fails(daemon.JoinAsync(Join, default), "--replace 0badcafe");
        Assert.Equal(before + 1, Probes());
        await Fails(daemon.JoinAsync(Join with { Token = "" }, default), "--replace 0badcafe");
    }

    [Fact]
    public async Task A_member_that_learns_of_its_removal_during_the_command_joins_anew()
    {
        await using NodeDaemon daemon = await JoinedBeside(isUp: true, answers: false, KeyProgress.Switched);
        _world.Node.Answers[typeof(GetGossipStatus)] = () =>
        {
            bool isRemoved = Probes() > 0 && _world.Node.Asked.OfType<JoinCluster>().Count() == 1;
            return Leaving with { Standing = new(isRemoved ? HostPhase.Removed : HostPhase.Member) };
        };

        Assert.StartsWith("joined", await daemon.JoinAsync(Join, default), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_host_that_is_still_handing_over_its_addresses_keeps_its_state_and_is_told_to_finish()
    {
        await using NodeDaemon daemon = _world.Start();
        await daemon.JoinAsync(Join, default);
        _world.Node.Answers[typeof(GetGossipStatus)] = () => Leaving;

        await Fails(daemon.JoinAsync(Join, default), "run 'meshnet leave' to finish, then join");

        Assert.Single(_world.Node.Asked.OfType<JoinCluster>());
    }

    [Fact]
    public async Task A_host_whose_leave_ended_after_its_command_joins_in_place_of_its_former_identity()
    {
        await using NodeDaemon daemon = _world.Start();
        await daemon.JoinAsync(Join, default);
        string former = (await daemon.StatusAsync(default)).NodeId;
        _world.Node.Answers[typeof(GetGossipStatus)] = () => Leaving with
        {
            Standing = new(_world.Node.Asked.OfType<JoinCluster>().Count() == 1 ? HostPhase.Left : HostPhase.Member),
        };

        Assert.StartsWith("joined", await daemon.JoinAsync(Join, default), StringComparison.Ordinal);

        Assert.Equal(former, Assert.Single(_world.Node.Asked.OfType<RemoveNodes>().SelectMany(one => one.Nodes)));
        Assert.NotEqual(former, (await daemon.StatusAsync(default)).NodeId);
    }

    [Fact]
    public async Task Of_several_hosts_those_that_listen_are_tried_until_one_lets_this_host_in()
    {
        IPEndPoint[] listening = [IPEndPoint.Parse("192.0.2.21:7947"), IPEndPoint.Parse("192.0.2.22:8000")];
        _world.Adapters.Answering.AddRange(listening);
        Queue<MembershipEvent> outcomes = new([new MembershipEvent.JoinFailed(listening[0], "is joining too"), new MembershipEvent.JoinSucceeded(listening[1], 2)]);
        _world.Node.Answers[typeof(JoinCluster)] = outcomes.Dequeue;
        await using NodeDaemon daemon = _world.Start();

        await daemon.JoinAsync(Join with { Address = "192.0.2.20 192.0.2.21,192.0.2.22:8000" }, default);

        Assert.Equal(listening, _world.Node.Asked.OfType<JoinCluster>().Select(join => join.Contact));
    }

    [Theory]
    [InlineData("192.0.2.20 192.0.2.21", 409, "no answer from 192.0.2.20:7947, 192.0.2.21:7947")]
    [InlineData("192.0.2.20 10.1", 400, "'10.1' is not a host name or an IP address")]
    [InlineData("", 400, "no host is given")]
    public async Task Without_a_usable_host_nothing_is_started(string hosts, int status, string says)
    {
        await using NodeDaemon daemon = _world.Start();

        Assert.Equal(status, (await Fails(daemon.JoinAsync(Join with { Address = hosts }, default), says)).Status);

        await _world.AssertNothingIsLeftAsync(daemon);
    }

    private int Probes() => _world.Node.Asked.OfType<TestPorts>().Count();

    private async Task<NodeDaemon> JoinedBeside(bool isUp, bool answers, KeyProgress progress)
    {
        NodeDaemon daemon = _world.Start();
        await daemon.JoinAsync(Join, default);
        Member other = new(new(2), "other", IPEndPoint.Parse("192.0.2.30:7947"), new(1, 0), 1, MemberStatus.Alive);
        _world.Node.Answers[typeof(GetMembershipView)] = () => NodeScript.Members(other);
        _world.Node.Answers[typeof(GetKeyReport)] =
            () => new KeyReport(new(0, 5), "", TimeSpan.Zero, null, [new(other.Id, other.Name, true, progress)]);
        _world.Node.Answers[typeof(TestPorts)] =
            () => new PortReports([new(other.Id, answers, answers, null, false, null, null)]);
        _world.Adapters.Answering.AddRange(isUp ? [other.Address] : []);
        return daemon;
    }
}
