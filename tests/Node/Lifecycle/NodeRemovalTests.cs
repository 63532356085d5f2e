using MeshNet.Contracts;
using MeshNet.Daemon.Lifecycle;
using MeshNet.Node.Tests.Daemon;
using MeshNet.Protocol.Epochs;

namespace MeshNet.Node.Tests.Lifecycle;

/// <summary>Who is taken out of a mesh, and who only by force.</summary>
public sealed class NodeRemovalTests : DaemonTest
{
    [Theory]
    [InlineData(MemberStatus.Alive, "192.0.2.30:7946", false)]
    [InlineData(MemberStatus.Dead, "192.0.2.30:7946", true)]
    // At the joining host's own address: this machine's former self, whom nobody has missed yet.
    [InlineData(MemberStatus.Alive, "192.0.2.10:7946", true)]
    public async Task What_this_machine_was_before_is_asserted_off_unless_it_answers(MemberStatus status, string address, bool removed)
    {
        Member former = new(new NodeId(2), "former", IPEndPoint.Parse(address), new Incarnation(1, 0), 1, status);
        _world.Node.Answers[typeof(GetMembershipView)] = () => NodeScript.Members(former);
        _world.Adapters.Answering.Add(former.Address);
        NodeDaemon daemon = _world.Start();

        string answer = await daemon.JoinAsync(Join with { Replace = "former" }, default);

        string expected = removed ? "; removed former" : "former (192.0.2.30:7946) is reachable, so it stays a member";
        Assert.Contains(expected, answer, StringComparison.Ordinal);
        Assert.Equal(removed, _world.Node.Asked.Any(asked => asked is RemoveNodes { AssertOff: true }));
        Assert.Equal("ready", (await daemon.StatusAsync(default)).State);
        await daemon.DisposeAsync();
    }

    [Fact]
    public async Task A_reinstalled_machine_replaces_what_had_its_name()
    {
        _world.Node.Answers[typeof(GetMembershipView)] = () =>
            NodeScript.Members(new Member(new NodeId(2), "self", FakeEdges.Own, new Incarnation(1, 0), 1, MemberStatus.Dead));
        NodeDaemon daemon = _world.Start();

        Assert.EndsWith("; removed self", await daemon.JoinAsync(Join with { Replace = "self" }, default), StringComparison.Ordinal);
        await daemon.DisposeAsync();
    }

    [Fact]
    public async Task A_host_that_answers_is_removed_by_force_only_and_one_that_was_just_switched_off_at_once()
    {
        Member other = new(new NodeId(2), "other", IPEndPoint.Parse("192.0.2.30:7946"), new Incarnation(1, 0), 1, MemberStatus.Alive);
        _world.Node.Answers[typeof(GetMembershipView)] = () => NodeScript.Members(other);
        _world.Adapters.Answering.Add(other.Address);
        NodeDaemon daemon = _world.Start();
        await daemon.InitAsync(new(), default);

        ControlException refused = await Fails(
            daemon.RemoveNodesAsync(new(["other"], AssertOff: false), default), "other (192.0.2.30:7946) is reachable, and removing it would cut its containers off");
        Assert.Equal(409, refused.Status);
        Assert.DoesNotContain(_world.Node.Asked, asked => asked is RemoveNodes);
        Assert.Equal("removed other", await daemon.RemoveNodesAsync(new(["other"], AssertOff: false, Force: true), default));

        _world.Adapters.Answering.Clear();
        Assert.Equal("removed other", await daemon.RemoveNodesAsync(new(["other"], AssertOff: false), default));
        await daemon.DisposeAsync();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_name_that_a_dead_and_a_live_host_share_is_answered_with_both_ids(bool assertOff)
    {
        Member dead = new(new NodeId(UInt128.MaxValue / 3), "twin", IPEndPoint.Parse("192.0.2.30:7946"), new Incarnation(1, 0), 1, MemberStatus.Dead);
        Member live = dead with { Id = new NodeId(UInt128.MaxValue / 5), Status = MemberStatus.Alive };
        _world.Node.Answers[typeof(GetMembershipView)] = () => NodeScript.Members(dead, live);
        _world.Adapters.Answering.Add(live.Address);
        NodeDaemon daemon = _world.Start();
        await daemon.InitAsync(new(), default);

        ControlException refused = await Fails(
            daemon.RemoveNodesAsync(new(["twin"], assertOff), default),
            $"twin matches {live.Id.ToShortString()} (alive, 192.0.2.30:7946), {dead.Id.ToShortString()} (dead, 192.0.2.30:7946)");

        Assert.DoesNotContain("--force", refused.Message, StringComparison.Ordinal);
        Assert.DoesNotContain(_world.Node.Asked, asked => asked is RemoveNodes);
        Assert.StartsWith("removed ", await daemon.RemoveNodesAsync(new([dead.Id.ToShortString()], assertOff), default), StringComparison.Ordinal);
        await daemon.DisposeAsync();
    }

    [Theory]
    [InlineData(true, "removed")]
    [InlineData(false, "being removed")]
    public async Task A_former_identity_is_not_called_dead_once_its_removal_has_begun(bool isDecided, string state)
    {
        Member former = new(new(UInt128.MaxValue / 3), "twin", FakeEdges.Own, new(1, 0), 1, MemberStatus.Dead);
        Member live = former with { Id = new(5), Address = new(IPAddress.Loopback, 1), Status = MemberStatus.Alive };
        _world.Node.Answers[typeof(GetMembershipView)] = () => NodeScript.Members(former, live);
        _world.Node.Answers[typeof(GetEpoch)] = () => isDecided
            ? new EpochReport(2, [], [new(former.Id, "twin", 2, "self", "self", Settled: false, [])])
            : new EpochReport(1, [], []) { Undecided = [former.Id] };
        _world.Adapters.Answering.Add(live.Address);
        await using NodeDaemon daemon = _world.Start();
        await daemon.InitAsync(new(), default);

        await Fails(daemon.RemoveNodesAsync(new(["twin"], false), default), $"{former.Id.ToShortString()} ({state}, ");

        Assert.Contains((await daemon.StatusAsync(default)).Problems, text => text.StartsWith("the former twin "));
    }

    [Fact]
    public async Task The_notice_of_a_removal_says_former_once_the_machine_has_joined_again()
    {
        await using NodeDaemon daemon = _world.Start();
        await daemon.InitAsync(new(), default);
        _world.Problems.Announce(EpochProblems.HostRemoved.Raise("twin", ("twin", "0badcafe", "self")));
        _world.Problems.Announce(EpochProblems.AssertedOff.Raise("twin", ("twin", "twin", "0badcafe")));
        Assert.DoesNotContain((await daemon.StatusAsync(default)).Notices, text => text.Contains("former"));

        Member again = new(new(5), "twin", new(IPAddress.Loopback, 1), new(1, 0), 1, MemberStatus.Alive);
        _world.Node.Answers[typeof(GetMembershipView)] = () => NodeScript.Members(again);

        Assert.Collection(
            (await daemon.StatusAsync(default)).Notices,
            text => Assert.Equal("the former twin (0badcafe) was removed from the mesh by self", text),
            text => Assert.StartsWith("an operator asserted on twin that the former twin (0badcafe) is off", text));
    }

    [Fact]
    public async Task A_host_that_answers_is_not_asserted_off()
    {
        Member other = new(new NodeId(2), "other", IPEndPoint.Parse("192.0.2.30:7946"), new Incarnation(1, 0), 1, MemberStatus.Alive);
        _world.Node.Answers[typeof(GetMembershipView)] = () => NodeScript.Members(other);
        _world.Adapters.Answering.Add(other.Address);
        NodeDaemon daemon = _world.Start();
        await daemon.InitAsync(new(), default);

        await Fails(daemon.RemoveNodesAsync(new(["other"], AssertOff: true), default), "is reachable, so it is not off: leave out --assert-off");

        Assert.DoesNotContain(_world.Node.Asked, asked => asked is RemoveNodes);
        await daemon.DisposeAsync();
    }
}
