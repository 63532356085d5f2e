using MeshNet.Actors.Events;
using MeshNet.Actors.Tests.Driver;
using MeshNet.Protocol.Mesh;
using MeshNet.Protocol.Networks;

namespace MeshNet.Actors.Tests.Events;

/// <summary>What happens in the mesh and on this host is in the journal, once, and what only seems to happen is not.</summary>
public sealed class EventsActorTests : ActorTestKit
{
    private static readonly Mesh Empty = Mesh.OfNodes(2);
    private static readonly Mesh Demo = Empty.WithDemo();

    private readonly FakeJournal _journal = new();

    public EventsActorTests()
    {
        FakeJournal journal = _journal;
        Sys.ActorOf(PropsFactory.Create(() => new EventsActor(journal)), "events");
        RunUntilIdle();
    }

    [Fact]
    public void A_network_is_told_when_it_is_made_and_when_it_goes()
    {
        See(Empty);
        See(Demo);
        Tells("network-created demo: network demo (10.0.0.0/24) was created on node1");
        See(Demo with { Networks = Demo.Networks.SetItem(Mesh.Demo, Demo.Networks[Mesh.Demo] with { Closing = true }) });
        Tells("network-removed demo: network demo (10.0.0.0/24) was removed");
        See(Empty);
        Tells();
    }

    [Fact]
    public void What_a_host_learns_when_it_joins_or_starts_is_not_new()
    {
        See(Empty with { IsSynced = false });
        See(Demo.WithEndpoint(2, owner: 2) with { IsSynced = false });
        See(Demo.WithEndpoint(2, owner: 2));
        Tells();
    }

    [Fact]
    public void A_container_of_this_host_is_told_once_docker_has_named_it_and_those_of_others_by_theirs()
    {
        See(Demo);
        See(Demo.WithEndpoint(3, owner: 1, record => record with { Name = "" }));
        Tells();
        See(Demo.WithEndpoint(3, owner: 1));
        Tells("endpoint-started test3: container test3 has 10.0.0.3 in network demo (10.0.0.0/24)");
        See(Demo.WithEndpoint(3, owner: 1, record => record with { Health = EndpointHealth.Unhealthy }).WithEndpoint(4, owner: 2));
        Tells("endpoint-changed test3: container test3 has 10.0.0.3 in network demo (10.0.0.0/24), health unhealthy");
        See(Demo);
        Tells("endpoint-ended test3: container test3 no longer has 10.0.0.3 in network demo (10.0.0.0/24)");
    }

    [Fact]
    public void What_is_about_a_container_or_a_network_has_the_id_that_the_logs_call_it_by()
    {
        See(Empty);
        See(Demo.WithEndpoint(3, owner: 1));
        Assert.Equal([Mesh.Demo.ToShortString(), Mesh.Endpoint(3).ToShortString()], _journal.Take().Select(told => told.Correlation));
    }

    [Fact]
    public void A_conflict_is_told_when_it_comes_and_when_it_goes()
    {
        See(Demo.View() with { Conflicts = [Conflict("demo", "demo is there twice")] });
        Tells("conflict-began demo: demo is there twice");
        See(Demo.View() with { Conflicts = [Conflict("demo", "demo is there twice"), Conflict("other", "so is other")] });
        Tells("conflict-began other: so is other");
        See(Demo);
        Tells("conflict-ended demo: demo is there twice", "conflict-ended other: so is other");
    }

    [Fact]
    public void Members_come_go_fail_return_and_move()
    {
        Publish(Members(MemberStatus.Alive));
        Advance(TimeSpan.FromSeconds(10));
        Tells();
        Publish(Members(MemberStatus.Suspect));
        Tells();
        Publish(Members(MemberStatus.Dead));
        Tells("member-lost node2: node2 (192.0.2.2:7947) is unreachable; if only its daemon is down, its containers still work");
        Publish(Members(MemberStatus.Alive));
        Tells("member-returned node2: node2 (192.0.2.2:7947) is reachable again");
        Publish(Members(MemberStatus.Alive, "192.0.2.22"));
        Tells("member-moved node2: node2 (192.0.2.22:7947) moved from 192.0.2.2:7947");
        Publish(Members(MemberStatus.Left));
        Tells("member-left node2: node2 (192.0.2.2:7947) left the mesh");
        Publish(Members(MemberStatus.Alive));
        Tells("member-joined node2: node2 (192.0.2.2:7947) joined the mesh");
    }

    /// <summary>It takes all others for dead until it has heard of them.</summary>
    [Fact]
    public void A_daemon_that_starts_tells_only_who_does_not_answer_for_long()
    {
        Publish(Members(MemberStatus.Dead));
        Publish(Members(MemberStatus.Alive));
        Advance(TimeSpan.FromSeconds(10));
        Tells();
    }

    [Fact]
    public void Who_was_dead_before_the_start_is_told_anew()
    {
        Publish(Members(MemberStatus.Dead));
        Advance(TimeSpan.FromSeconds(10));
        Assert.Equal(EventKind.MemberLost, Assert.Single(_journal.Take()).Kind);
    }

    [Fact]
    public void A_problem_is_told_when_two_looks_have_found_it_and_when_it_is_gone()
    {
        Look(["the disk is full", "a veth is awaited"]);
        Tells();
        Look(["the disk is full"]);
        Tells("problem-began disk: the disk is full");
        Look(["the disk is full"]);
        Tells();
        Look([]);
        Tells("problem-ended disk: the disk is full");
    }

    [Fact]
    public void A_problem_has_its_code_and_a_new_wording_is_no_new_problem()
    {
        Look(["the disk is full"]);
        Look(["the disk is read-only"]);
        Assert.Equal("store-unwritable", Assert.Single(_journal.Take()).Code);
        Look(["the disk is failing"]);
        Tells();
    }

    [Fact]
    public void A_removal_is_told_step_by_step()
    {
        RemovalReport removal = new(Mesh.Node(3), "node3", 7, "node2", "node1", Settled: false, ["node2 to acknowledge", "node3 to withdraw"]);
        Look([], new EpochReport(6, [], []));
        Look([], new EpochReport(7, [], [removal]));
        Tells("removal-began node3: node3 was removed by node2: node1 takes over its addresses and networks after node2 to acknowledge, node3 to withdraw");
        Look([], new EpochReport(7, [], [removal with { WaitsFor = ["node3 to withdraw"] }]));
        Tells("removal-continued node3: the removal of node3 continues: node1 takes over its addresses and networks after node3 to withdraw");
        Look([], new EpochReport(7, [], [removal with { Settled = true, WaitsFor = [] }]));
        Tells("removal-ended node3: the removal of node3 is complete: node1 has taken over its addresses and networks");
    }

    [Fact]
    public void What_others_publish_is_written_down_as_it_is()
    {
        Publish(new MeshEvent(EventKind.Repaired, "demo", "programmed 10.0.0.2"));
        Tells("repaired demo: programmed 10.0.0.2");
    }

    [Fact]
    public void In_another_mesh_nothing_is_compared_with_the_former_one()
    {
        See(Demo.WithEndpoint(3, owner: 1));
        See(Empty.View() with { Self = Mesh.Node(2) });
        Tells();
    }

    private static MembershipView Members(MemberStatus second, string address = "192.0.2.2")
    {
        Member[] members = [Member(1, "192.0.2.1", MemberStatus.Alive), Member(2, address, second)];
        return new(Mesh.Node(1), members.ToImmutableSortedDictionary(member => member.Id, member => member));
    }

    private static Member Member(int number, string address, MemberStatus status) =>
        new(Mesh.Node(number), $"node{number}", new IPEndPoint(IPAddress.Parse(address), 7947), new Incarnation(1, 0), 1, status);

    private void See(Mesh mesh) => See(mesh.View());

    private void See(MeshView view) => Publish(view);

    private static Problem Conflict(string subject, string message) => new(ConflictProblems.NetworkName, subject, message, "");

    private void Look(ImmutableArray<string> problems, EpochReport? epoch = null) =>
        Publish(new HostSnapshot([.. problems.Select(text => MeshProblems.StoreUnwritable.Raise(text.Split(' ')[1], text))], epoch));

    private void Publish(object message) => Do(() => Sys.EventStream.Publish(message));

    private void Tells(params string[] expected) => Assert.Equal(
        expected,
        _journal.Take().Select(told => $"{Hyphens(told.Kind)} {told.Subject}: {told.Text}"));

    private static string Hyphens(EventKind kind) => System.Text.Json.JsonNamingPolicy.KebabCaseLower.ConvertName(kind.ToString());
}
