using MeshNet.Actors.Driver;

namespace MeshNet.Actors.Tests.Driver;

public sealed class OverlayChangeTests
{
    private static readonly IPAddress Vtep2 = IPAddress.Parse("192.0.2.2");
    private static readonly IPAddress Vtep3 = IPAddress.Parse("192.0.2.3");

    private static readonly Mesh Start = Mesh.OfNodes(3).WithDemo().WithEndpoint(3, owner: 2).WithEndpoint(4, owner: 3);

    [Fact]
    public void Equal_plans_need_no_edit()
    {
        Assert.True(Change(Start, Start.WithEndpoint(5, owner: 1)).IsEmpty);
    }

    [Fact]
    public void A_new_endpoint_comes_and_nothing_goes()
    {
        OverlayChange change = Change(Start, Start.WithEndpoint(5, owner: 2));

        Assert.Equal([new RemoteEndpoint(Mesh.Address(5), Mesh.Endpoint(5), Mesh.Mac(5), Vtep2)], change.Added.AsEnumerable());
        Assert.Empty(change.Removed);
    }

    [Fact]
    public void An_ended_endpoint_goes()
    {
        OverlayChange change = Change(Start, Start.WithoutEndpoint(4));

        Assert.Empty(change.Added);
        Assert.Equal([new RemoteEndpoint(Mesh.Address(4), Mesh.Endpoint(4), Mesh.Mac(4), Vtep3)], change.Removed.AsEnumerable());
    }

    [Fact]
    public void An_endpoint_that_changes_goes_as_it_was_and_comes_as_it_is()
    {
        OverlayChange change = Change(Start, Start.WithEndpoint(3, owner: 3, record => record with { Mac = Mesh.Mac(33) }));

        Assert.Equal(new(Mesh.Address(3), Mesh.Endpoint(3), Mesh.Mac(33), Vtep3), Assert.Single(change.Added));
        Assert.Equal(new(Mesh.Address(3), Mesh.Endpoint(3), Mesh.Mac(3), Vtep2), Assert.Single(change.Removed));
    }

    [Fact]
    public void A_host_with_a_new_vtep_touches_its_own_endpoints_only()
    {
        OverlayChange change = Change(Start, Start.WithNode(2, "192.0.2.22"));

        Assert.Equal([Mesh.Address(3)], change.Added.Select(remote => remote.Address));
        Assert.Equal([Mesh.Address(3)], change.Removed.Select(remote => remote.Address));
    }

    [Fact]
    public void Another_mtu_or_vtep_of_our_own_needs_a_look_at_the_devices()
    {
        Assert.True(IsStructural(Start, Start.WithNode(1, "192.0.2.111")));
        Assert.True(IsStructural(Start, Start.WithNode(1, mtu: 1400).WithNode(2, mtu: 1400)));
        Assert.True(IsStructural(Start with { IsSynced = false }, Start));
        Assert.False(IsStructural(Start, Start.WithEndpoint(5, owner: 2)));
    }

    private static OverlayPlan Plan(Mesh mesh) => new NetworkPlanner().Plan(mesh.View(), mesh.Networks[Mesh.Demo], [])!;

    private static OverlayChange Change(Mesh from, Mesh to) => OverlayChange.Between(Plan(from), Plan(to));

    private static bool IsStructural(Mesh from, Mesh to) => OverlayChange.IsStructural(Plan(from), Plan(to));
}
