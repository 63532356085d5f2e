using MeshNet.Actors.Driver;

namespace MeshNet.Actors.Tests.Driver;

/// <summary>A network whose packets travel without VXLAN where they can. This host is node 1; node 2 is on its segment, unless said otherwise.</summary>
public sealed class DirectModeTests : ActorTestKit
{
    private static readonly DriverSettings Settings = new();
    private static readonly IPAddress Node2 = IPAddress.Parse("192.0.2.2");
    private static readonly Mesh Direct =
        Mesh.OfNodes(3).WithMacs().WithDemo(0, "mode=direct").WithEndpoint(2, owner: 1).WithEndpoint(3, owner: 2).WithEndpoint(4, owner: 3);

    private readonly FakeOverlayKernel _kernel = new();

    [Fact]
    public void Hosts_on_the_segment_are_reached_directly_and_containers_have_the_underlays_mtu()
    {
        _kernel.Detours[Node2] = "the router 192.0.2.254 is between";
        OverlayPlan plan = Plan(Direct);

        Assert.Equal(1500, plan.Mtu);
        Assert.Equal(
            [
                new DirectPeer("node2", Node2, Mesh.Mac(2), "the router 192.0.2.254 is between"),
                new DirectPeer("node3", IPAddress.Parse("192.0.2.3"), Mesh.Mac(3), ""),
            ],
            plan.Direct!.Peers.AsEnumerable());
    }

    [Fact]
    public void Other_networks_leave_the_kernels_routes_alone()
    {
        OverlayPlan plan = Plan(Mesh.OfNodes(2).WithMacs().WithDemo().WithEndpoint(3, owner: 2));

        Assert.Null(plan.Direct);
        Assert.Equal(1450, plan.Mtu);
    }

    [Fact]
    public void A_host_without_a_MAC_is_reached_through_vxlan()
    {
        DirectPeer peer = Plan(Direct.WithNode(2)).Direct!.Peers[0];

        Assert.False(peer.IsReached);
        Assert.Contains("has not announced its MAC", peer.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void Nobody_is_sent_to_directly_before_the_others_know_by_which_mac()
    {
        OverlayPlan plan = new NetworkPlanner().Plan(
            Direct.View(), Direct.Networks[Mesh.Demo], [], readSegment: (_, hosts) => new("eth0", Mesh.Mac(99), [.. hosts.Select(_ => "")]))!;

        Assert.All(plan.Direct!.Peers, peer => Assert.Contains("has not announced its MAC yet", peer.Error, StringComparison.Ordinal));
    }

    [Fact]
    public void A_new_route_changes_the_way_and_is_no_repair()
    {
        IActorRef driver = Sys.ActorOf(DriverActor.Props(_kernel, new FakeSandboxes(), Settings, Sys.DeadLetters));
        RunUntilIdle();
        Sys.EventStream.Publish(Direct.View());
        RunUntilIdle();
        Assert.True(Paths().Single(peer => peer.Name == "node2").IsReached);

        _kernel.Detours[Node2] = "the router 192.0.2.254 is between";
        _kernel.LosePort(Mesh.Demo, Mesh.Endpoint(9));
        Advance(Settings.LinkEventDelay);

        Assert.False(Paths().Single(peer => peer.Name == "node2").IsReached);
        Assert.True(Paths().Single(peer => peer.Name == "node3").IsReached);
        Assert.False(_kernel.Demo.Direct!.Peers.Single(peer => peer.Name == "node2").IsReached);
        Assert.Equal(0, Repairs("networks").Count);

        ImmutableArray<DirectPeer> Paths() => Status().Networks.Single().Direct!.Peers;

        DriverStatus Status()
        {
            driver.Tell(new GetDriverStatus(), TestActor);
            return ExpectMsg<DriverStatus>();
        }
    }

    [Fact]
    public void What_arrives_for_a_container_is_let_in_from_before_its_link_is_made()
    {
        OverlayPlan without = Plan(Direct.WithoutEndpoint(2));
        OverlayPlan with = new NetworkPlanner().Plan(
            Direct.View(), Direct.Networks[Mesh.Demo], [Mesh.Endpoint(2)], readSegment: _kernel.ReadSegment)!;

        Assert.True(OverlayChange.Between(without, with).IsDirectNew);
        Assert.False(OverlayChange.Between(with, with).IsDirectNew);
    }

    private OverlayPlan Plan(Mesh mesh) => new NetworkPlanner().Plan(mesh.View(), mesh.Networks[Mesh.Demo], [], readSegment: _kernel.ReadSegment)!;
}
