using MeshNet.Actors.Driver;

namespace MeshNet.Actors.Tests.Driver;

/// <summary>The driver against a kernel that outlives it. This host is node 1: endpoint 2 is its own, 3 is on node 2.</summary>
public sealed class DriverActorTests : DriverTestKit
{
    [Fact]
    public void The_driver_asks_for_what_the_mesh_knows_at_each_start_and_does_not_wait_for_a_change()
    {
        TestProbe mesh = CreateTestProbe();
        Sys.Stop(_driver);
        _driver = Sys.ActorOf(DriverActor.Props(_kernel, _sandboxes, Settings, mesh.Ref));
        mesh.ExpectMsg<GetMeshView>();

        mesh.Reply(WithLocal.View());
        RunUntilIdle();

        Assert.Contains(Mesh.Demo, _kernel.Overlays.Keys);
    }

    [Fact]
    public void The_first_container_of_a_network_brings_the_overlay_with_all_its_entries_and_then_its_veth()
    {
        Publish(Base);
        Assert.Empty(_kernel.Overlays);

        Assert.Equal(new LinkReady(Mesh.Endpoint(2), Link2), Prepare(2));

        Assert.Equal(["created overlay demo", "set vxlan", "programmed 10.0.0.3", $"created {Link2}"], _kernel.Edits);
    }

    [Fact]
    public void Only_networks_with_a_container_here_count_as_overlays()
    {
        Publish(Base);
        _driver.Tell(new CountOverlays(), TestActor);
        ExpectMsg(new OverlayCount(0));

        Run(WithLocal);
        _driver.Tell(new CountOverlays(), TestActor);
        ExpectMsg(new OverlayCount(1));
    }

    [Fact]
    public void Preparing_twice_is_preparing_once()
    {
        Publish(Base);
        object first = Prepare(2);
        _kernel.Edits.Clear();

        Assert.Equal(first, Prepare(2));
        Assert.Empty(_kernel.Edits);
    }

    [Fact]
    public void A_container_attached_by_its_process_holds_the_far_end()
    {
        Publish(Base);

        _driver.Tell(new AttachLink(Mesh.Demo, new(Mesh.Endpoint(2), Mesh.Address(2), Mesh.Mac(2)), 4711), TestActor);

        ExpectMsg(new LinkReady(Mesh.Endpoint(2), Link2));
        Assert.Equal(4711, _kernel.Demo.Ports[Link2]);
    }

    [Fact]
    public void A_new_endpoint_elsewhere_is_programmed_without_a_look_at_the_rest()
    {
        Run(WithLocal);
        _kernel.Calls.Clear();

        Publish(WithLocal.WithEndpoint(4, owner: 2), revision: 2);

        Assert.Equal(["change"], _kernel.Calls);
        Assert.Equal(["programmed 10.0.0.4"], _kernel.Edits);
    }

    [Fact]
    public void Views_that_arrive_while_the_kernel_is_busy_are_worth_one_change()
    {
        Run(WithLocal);
        Sys.EventStream.Publish(WithLocal.WithEndpoint(4, owner: 2).View(2));
        Sys.EventStream.Publish(WithLocal.WithEndpoint(4, owner: 2).WithEndpoint(5, owner: 2).View(3));
        Sys.EventStream.Publish(WithLocal.WithEndpoint(5, owner: 2).View(4));
        _kernel.Calls.Clear();

        RunUntilIdle();

        Assert.InRange(_kernel.Calls.Count, 1, 2);
        Assert.Equal([Mesh.Address(3), Mesh.Address(5)], _kernel.Demo.Entries.Keys);
    }

    [Fact]
    public void The_last_container_takes_the_overlay_along()
    {
        Run(WithLocal);

        _driver.Tell(new RemoveLink(Mesh.Demo, Mesh.Endpoint(2)), TestActor);
        ExpectMsg(Acknowledged.Instance);
        RunUntilIdle();
        Assert.Empty(_kernel.Overlays);

        Publish(Base, revision: 2);
        Assert.Empty(Status().Networks);
    }

    [Fact]
    public void An_endpoint_that_the_replica_drops_loses_its_veth()
    {
        Run(WithLocal);

        Publish(Base, revision: 2);

        Assert.Empty(_kernel.Overlays);
    }

    [Fact]
    public void An_own_endpoint_that_a_view_tells_of_before_its_link_is_made_is_no_repair()
    {
        Run(WithLocal);
        Publish(WithLocal.WithEndpoint(5, owner: 1));

        Advance(Settings.ReconcileInterval);

        Assert.Contains(Mesh.Endpoint(5), _kernel.Demo.EndpointPorts);
        Assert.Equal(0, Repairs("networks").Count);
    }

    [Fact]
    public void Drift_is_repaired_said_and_counted()
    {
        Run(WithLocal);
        _kernel.Demo.Entries.Clear();

        Advance(Settings.ReconcileInterval);

        Assert.Equal([Mesh.Address(3)], _kernel.Demo.Entries.Keys);
        Assert.Equal(1, Repairs("networks").Count);
        Assert.Equal("programmed 10.0.0.3", Repairs("networks").Last);
    }

    [Fact]
    public void A_deleted_overlay_is_made_anew_as_soon_as_the_kernel_tells()
    {
        Run(WithLocal);
        _kernel.Take(Mesh.Demo, Mesh.Endpoint(2), 100);
        _kernel.Demo.Entries.Clear();
        _kernel.Demo.Vni = 0;

        _kernel.LosePort(Mesh.Demo, Mesh.Endpoint(9));
        Advance(Settings.LinkEventDelay);

        Assert.Equal(4097u, _kernel.Demo.Vni);
        Assert.NotEmpty(_kernel.Demo.Entries);
    }

    [Fact]
    public void A_running_container_sends_what_the_narrowest_host_carries_once_that_changes()
    {
        _sandboxes.Processes[$"{2:d64}"] = 4711;
        _kernel.Carries[Link2] = 1450;
        Run(WithLocal);
        _kernel.Take(Mesh.Demo, Mesh.Endpoint(2), 4711);
        _kernel.Edits.Clear();

        Publish(WithLocal.WithNode(2, mtu: 1400));

        Assert.Equal(["set vxlan", $"fitted {Link2} in 4711 to 1350"], _kernel.Edits);

        _kernel.Edits.Clear();
        Advance(Settings.ReconcileInterval * 2);
        Assert.Empty(_kernel.Edits);
    }

    [Fact]
    public void A_veth_that_was_deleted_under_a_running_container_is_made_anew()
    {
        Run(WithLocal);
        _kernel.Take(Mesh.Demo, Mesh.Endpoint(2), 100);
        _sandboxes.Processes[$"{2:d64}"] = 100;

        _kernel.LosePort(Mesh.Demo, Mesh.Endpoint(2));
        Advance(Settings.LinkEventDelay + Settings.MissingLinkDelay);

        Assert.Equal(100, _kernel.Demo.Ports[Link2]);
        Assert.Equal(1, Repairs("networks").Count);
    }

    [Fact]
    public void A_veth_that_went_with_its_container_is_not_made_anew()
    {
        Run(WithLocal);
        _kernel.Take(Mesh.Demo, Mesh.Endpoint(2), 100);

        _kernel.LosePort(Mesh.Demo, Mesh.Endpoint(2));
        Advance(Settings.LinkEventDelay + Settings.MissingLinkDelay);

        Assert.Empty(_kernel.Demo.Ports);
        Assert.Equal([$"{2:d64}"], _sandboxes.Asked);
        Assert.Equal(["network demo: endpoint test2 10.0.0.2: its interface is gone: its container is not running"], Problems);
    }

    [Fact]
    public void A_veth_that_docker_removes_in_time_is_not_looked_for()
    {
        Run(WithLocal);
        _kernel.Take(Mesh.Demo, Mesh.Endpoint(2), 100);
        _kernel.LosePort(Mesh.Demo, Mesh.Endpoint(2));
        Advance(Settings.LinkEventDelay);

        _driver.Tell(new RemoveLink(Mesh.Demo, Mesh.Endpoint(2)), TestActor);
        Advance(Settings.MissingLinkDelay * 2);

        Assert.Empty(_sandboxes.Asked);
        Assert.Empty(_kernel.Overlays);
    }

    [Fact]
    public void A_removed_network_leaves_the_kernel()
    {
        Run(WithLocal);
        Assert.NotEmpty(_kernel.Overlays);

        Publish(Base.WithoutNetwork(Mesh.Demo), revision: 2);
        Assert.Empty(_kernel.Overlays);
    }

    [Fact]
    public void The_multicast_groups_that_containers_listen_to_are_told_once_and_again_after_a_refusal()
    {
        TestProbe mesh = CreateTestProbe();
        Sys.Stop(_driver);
        _driver = Sys.ActorOf(DriverActor.Props(_kernel, _sandboxes, Settings, mesh.Ref));
        mesh.ExpectMsg<GetMeshView>();
        Run(WithLocal);
        Advance(Settings.ReconcileInterval);
        mesh.ExpectNoMsg(TimeSpan.Zero);

        _kernel.Groups = [new([1, 0, 0x5e, 1, 2, 3])];
        Advance(Settings.ReconcileInterval);
        Assert.Equal(_kernel.Groups.AsEnumerable(), mesh.ExpectMsg<DescribeListening>().Groups);
        mesh.Reply(new Refused("the disk is full", RefusalCode.StepFailed));
        Advance(Settings.ReconcileInterval);
        mesh.ExpectMsg<DescribeListening>();
        mesh.Reply(Acknowledged.Instance);
        Advance(Settings.ReconcileInterval * 3);
        mesh.ExpectNoMsg(TimeSpan.Zero);

        _kernel.Groups = [];
        Advance(Settings.ReconcileInterval);
        Assert.Empty(mesh.ExpectMsg<DescribeListening>().Groups);
    }
}
