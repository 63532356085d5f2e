namespace MeshNet.Messages.Tests.Paths;

public sealed class TunnelAddressesTests
{
    private const uint Numbers = (1U << 27) - 1;

    [Fact]
    public void Hosts_whose_ids_give_one_number_get_different_addresses_and_none_is_the_broadcast_address()
    {
        NodeId[] hosts = [new(Numbers - 1), new((2 * Numbers) - 1), new(2 * Numbers)];

        SortedDictionary<NodeId, TunnelAddresses> assigned = TunnelAddresses.Assign(hosts);

        Assert.Equal(["247.255.255.254", "240.0.0.0", "240.0.0.1"], hosts.Select(host => assigned[host].Source.ToString()));
        Assert.Equal(["255.255.255.254", "248.0.0.0", "248.0.0.1"], hosts.Select(host => assigned[host].Destination.ToString()));
    }
}
