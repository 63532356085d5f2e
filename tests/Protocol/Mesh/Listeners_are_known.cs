namespace MeshNet.Protocol.Tests.Mesh;

/// <summary>Every host knows where somebody listens to a multicast group, for as long as that host has containers on the network.</summary>
public sealed class Listeners_are_known
{
    private static readonly ImmutableArray<MacAddress> s_groups = [new([1, 0, 0x5e, 1, 2, 3])];

    private readonly StateMachineCluster _cluster = new(2);
    private readonly NetworkId _demo;

    public Listeners_are_known()
    {
        _demo = _cluster.MakeNetwork(0, "demo");
        _cluster.Pass(TimeSpan.FromSeconds(1));
    }

    [Fact]
    public void Multicast_listeners_are_replicated_and_forgotten_with_the_last_container()
    {
        EndpointBound web = Assert.IsType<EndpointBound>(_cluster.Run(0, _demo, "demo", "web"));
        _cluster.Ask<Acknowledged>(0, new DescribeListening(_demo, s_groups));
        _cluster.Pass(TimeSpan.FromSeconds(1));
        Assert.Equal(s_groups.AsEnumerable(), _cluster.Machine(1).View.Networks[_demo].Listening[_cluster.Nodes[0]]);

        _cluster.Ask<Acknowledged>(0, new DeleteEndpoint(web.Endpoint));
        _cluster.Pass(TimeSpan.FromSeconds(1));
        Assert.Empty(_cluster.Machine(1).View.Networks[_demo].Listening);
    }

    [Fact]
    public void A_host_without_containers_there_has_no_listeners()
    {
        _cluster.Ask<Acknowledged>(0, new DescribeListening(_demo, s_groups));
        _cluster.Pass(TimeSpan.FromSeconds(1));
        Assert.Empty(_cluster.Machine(1).View.Networks[_demo].Listening);
    }
}
