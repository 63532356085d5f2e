namespace MeshNet.Protocol.Tests.Mesh;

/// <summary>A subnet that a user names needs no other host, and automatic subnets avoid it (R17).</summary>
public sealed class Subnets_are_owned
{
    private readonly StateMachineCluster _cluster = new(3);

    [Fact]
    public void One_in_the_automatic_pool_is_never_given_out_again()
    {
        Block subnet = Block.Containing(0x0A100000, 24);
        NetworkId named = _cluster.MakeNetwork(1, "named", subnet.ToString());
        for (int i = 0; i < _cluster.Nodes.Count; i++)
        {
            NetworkId automatic = _cluster.MakeNetwork(i, $"automatic{i}");
            Assert.False(_cluster.Machine(i).View.Networks[automatic].Record.Subnet.Overlaps(subnet));
        }

        Assert.Equal(subnet, _cluster.Machine(0).View.Networks[named].Record.Subnet);
    }

    [Theory]
    [InlineData("10.200.0.0/24")]
    [InlineData("172.30.0.0/24")]
    public void It_can_be_used_again_while_the_other_hosts_cannot_be_reached(string subnet)
    {
        NetworkId first = _cluster.MakeNetwork(0, "demo", subnet);
        _cluster.Pass(TimeSpan.FromSeconds(15));
        _cluster.CutBetween([1], [0, 2]);
        _cluster.Ask<Acknowledged>(1, new UnbindNetwork("engine-1-demo"));
        Assert.NotEqual(first, _cluster.MakeNetwork(1, "demo", subnet));
    }
}
