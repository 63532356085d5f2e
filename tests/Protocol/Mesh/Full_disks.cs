namespace MeshNet.Protocol.Tests.Mesh;

public sealed class Full_disks
{
    [Fact]
    public void A_host_with_a_full_disk_refuses_its_own_new_containers_and_serves_the_others()
    {
        StateMachineCluster cluster = new(2);
        NetworkId demo = cluster.MakeNetwork(0, "demo", "172.30.0.0/24");
        cluster.Pass(TimeSpan.FromSeconds(3));
        uint neighbour = Assert.IsType<EndpointBound>(cluster.Run(0, demo, "demo", "db")).Address + 1;
        cluster.Machine(0).StoreShortage = "the disk is full";

        Assert.Equal(new Refused("the disk is full", RefusalCode.StoreUnwritable), cluster.Run(0, demo, "demo", "web"));
        Assert.IsType<EndpointBound>(cluster.Run(1, demo, "demo", "web", neighbour));
        cluster.MakeNetwork(1, "mirrored");
        cluster.Ask<Acknowledged>(0, new DeleteEndpoint(StateMachineCluster.EndpointOf("db", 0)));
        Assert.Equal(2, cluster.Machine(0).View.Bindings.Count);
        Assert.Equal("web", Assert.Single(cluster.Machine(0).View.Networks[demo].Endpoints.Values).Name);

        cluster.Machine(0).StoreShortage = null;
        Assert.IsType<EndpointBound>(cluster.Run(0, demo, "demo", "later"));
    }
}
