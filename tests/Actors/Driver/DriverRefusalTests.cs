namespace MeshNet.Actors.Tests.Driver;

public sealed class DriverRefusalTests : DriverTestKit
{
    [Fact]
    public void A_refusal_of_the_kernel_is_told_with_its_words_and_tried_again_ever_more_slowly()
    {
        Run(WithLocal);
        _kernel.Refuse = operation => operation == "entry 10.0.0.4"
            ? new(KernelObject.Entry, "10.0.0.4", "replace neighbour 10.0.0.4: No buffer space available (ENOBUFS)")
            : null;

        Publish(WithLocal.WithEndpoint(4, owner: 2).WithEndpoint(5, owner: 2), revision: 2);

        Assert.Contains(Mesh.Address(5), _kernel.Demo.Entries.Keys);
        Assert.Equal(["network demo: replace neighbour 10.0.0.4: No buffer space available (ENOBUFS)"], Problems);
        Assert.False(Status().Networks.Single().IsProgrammed);

        _kernel.Calls.Clear();
        Advance(TimeSpan.FromSeconds(10));
        Assert.InRange(_kernel.Calls.Count, 4, 8);

        _kernel.Refuse = _ => null;
        Advance(Settings.RetryDelayMax);
        Assert.Contains(Mesh.Address(4), _kernel.Demo.Entries.Keys);
        Assert.Empty(Problems);
        Assert.True(Status().Networks.Single().IsProgrammed);
    }

    [Fact]
    public void An_overlay_that_cannot_be_made_refuses_the_container_with_the_kernels_words_and_leaves_nothing()
    {
        Publish(Base);
        _kernel.Refuse = operation => operation == "reconcile"
            ? new(KernelObject.Overlay, "demo", "create vxlan mnvx0: File exists (EEXIST): A VXLAN device with the specified VNI already exists")
            : null;

        Refused refused = Assert.IsType<Refused>(Prepare(2));

        Assert.Contains("A VXLAN device with the specified VNI already exists", refused.Reason, StringComparison.Ordinal);
        _kernel.Refuse = _ => null;
        Advance(Settings.RetryDelayMax);
        Assert.Empty(_kernel.Overlays);
        Assert.Equal(new LinkReady(Mesh.Endpoint(2), Link2), Prepare(2));
    }

    [Fact]
    public void A_veth_that_cannot_be_made_for_want_of_the_overlay_is_tried_again_on_a_mended_one()
    {
        Run(WithLocal);
        _kernel.Overlays.Clear();

        Assert.IsType<LinkReady>(Prepare(6));

        Assert.Contains(OverlayLinks.NameOf(Mesh.Endpoint(6)), _kernel.Demo.Ports.Keys);
    }

    [Fact]
    public void A_repeated_request_that_fails_leaves_a_running_containers_veth_alone()
    {
        Run(WithLocal);
        _kernel.Refuse = operation => operation == $"link {Link2}" ? new(KernelObject.Link, Link2, "open process 1: ENOENT") : null;

        Assert.IsType<Refused>(Prepare(2));

        Assert.Equal(1, _kernel.Demo.Ports[Link2]);
    }

    [Fact]
    public void Two_networks_with_one_vni_are_not_used_on_one_host()
    {
        NetworkId twin = new(0xe);
        Mesh mesh = Base.WithNetwork(twin, "twin", 4097);
        Publish(mesh);
        Prepare(2);

        Refused refused = Assert.IsType<Refused>(Prepare(6, twin));
        Assert.Contains("(VXLAN network number), 4097, as network demo", refused.Reason, StringComparison.Ordinal);

        _driver.Tell(new RemoveLink(Mesh.Demo, Mesh.Endpoint(2)), TestActor);
        ExpectMsg(Acknowledged.Instance);
        RunUntilIdle();
        Assert.IsType<LinkReady>(Prepare(6, twin));
    }

    [Fact]
    public void A_request_waits_for_a_view_that_is_on_its_way()
    {
        _driver.Tell(Request(2, Mesh.Demo), TestActor);
        RunUntilIdle();

        Publish(Base);

        ExpectMsg(new LinkReady(Mesh.Endpoint(2), Link2));
    }

    [Fact]
    public void A_request_for_a_network_that_never_appears_is_refused_in_time()
    {
        Publish(Mesh.OfNodes(1));
        _driver.Tell(Request(2, Mesh.Demo), TestActor);

        Advance(Settings.NetworkTimeout);

        Assert.Contains("this host does not know network", ExpectMsg<Refused>().Reason, StringComparison.Ordinal);
    }
}
