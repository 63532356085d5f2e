namespace MeshNet.Protocol.Tests.Mesh;

/// <summary>Hosts take a share of a network's addresses before their first container needs it.</summary>
public sealed class AddressShareTests
{
    private static readonly TimeSpan s_settled = TimeSpan.FromSeconds(30);

    private readonly StateMachineCluster _cluster = new(3);

    [Theory]
    [InlineData("", "")]
    [InlineData("172.30.0.0/24", "172.30.0.128/25")]
    public void Containers_start_on_idle_hosts_after_the_creator_is_lost(string subnet, string range)
    {
        CreateNetwork create = new("demo", subnet, false, StateMachineCluster.NoOptions, StateMachineCluster.NoOptions);
        NetworkId id = _cluster.Ask<NetworkBound>(0, create with { Range = range }).Network;
        _cluster.Pass(s_settled);

        _cluster.Stop(0);
        _cluster.CutBetween([1], [2]);

        foreach (int host in (int[])[1, 2])
        {
            _cluster.Mirror(host, "demo", id);
            Assert.All(Enumerable.Range(0, 12), number =>
                Assert.IsType<EndpointBound>(_cluster.Run(host, id, "demo", $"web{host}-{number}")));
        }
    }

    [Fact]
    public void No_fixed_address_of_a_chosen_subnet_depends_on_an_idle_host()
    {
        NetworkId id = _cluster.MakeNetwork(0, "demo", "10.30.0.0/24");
        _cluster.Pass(s_settled);

        _cluster.CutBetween([0], [1, 2]);

        for (uint address = 0x0A1E0002; address < 0x0A1E00FF; address += 4)
        {
            Assert.IsType<EndpointBound>(_cluster.Run(0, id, "demo", $"web{address}", address));
        }
    }
}
