using MeshNet.Protocol.Endpoints;

namespace MeshNet.Protocol.Tests.Mesh;

public sealed class Macs_follow_addresses
{
    private static readonly NetworkId Network = new(0x0123_4567_89ab_cdef);

    [Fact]
    public void A_container_that_comes_back_has_the_MAC_that_its_address_had()
    {
        StateMachineCluster cluster = new(2);
        NetworkId network = cluster.MakeNetwork(0, "demo");
        Assert.IsNotType<Refused>(cluster.Run(0, network, "demo", "web"));
        EndpointRecord before = Record(cluster, network, "web");
        cluster.Ask<Acknowledged>(0, new DeleteEndpoint(StateMachineCluster.EndpointOf("web", 0)));

        Assert.IsNotType<Refused>(cluster.Run(0, network, "demo", "other", before.Address));

        EndpointRecord after = Record(cluster, network, "other");
        Assert.Equal((before.Address, before.Mac), (after.Address, after.Mac));
        Assert.StartsWith("02:42:", after.Mac.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void What_a_user_has_chosen_elsewhere_is_not_given_a_second_time()
    {
        StateMachineCluster cluster = new(2);
        NetworkId network = cluster.MakeNetwork(0, "demo");
        uint address = cluster.Machine(0).View.Networks[network].Record.Subnet.Start + 9;
        MacAddress derived = DerivedMac.Of(network, address);
        AddressGranted other = cluster.Ask<AddressGranted>(0, new RequestAddress(network.ToString(), Address: address + 1, ForGateway: false));
        cluster.Ask<EndpointBound>(0, new BindAddress("engine-0-demo", StateMachineCluster.EndpointOf("early", 0), other.Address, derived));

        Assert.IsNotType<Refused>(cluster.Run(0, network, "demo", "late", address));

        Assert.NotEqual(derived, Record(cluster, network, "late").Mac);
    }

    [Fact]
    public void Nobody_gets_the_gateways()
    {
        StateMachineCluster cluster = new(1);
        NetworkId network = cluster.MakeNetwork(0, "demo");
        MacAddress gateway = DerivedMac.Of(network, cluster.Machine(0).View.Networks[network].Record.Gateway);
        AddressGranted granted = cluster.Ask<AddressGranted>(0, new RequestAddress(network.ToString(), Address: null, ForGateway: false));

        Refused refused = cluster.Ask<Refused>(0, new BindAddress("engine-0-demo", StateMachineCluster.EndpointOf("web", 0), granted.Address, gateway));

        Assert.Contains("belongs to the network's gateway", refused.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void Addresses_of_a_network_have_different_MACs_and_so_have_networks()
    {
        HashSet<MacAddress> macs = [.. Enumerable.Range(0, 1_000).Select(number => DerivedMac.Of(Network, 0x0a00_0000 + (uint)number))];
        Assert.Equal(1_000, macs.Count);
        Assert.DoesNotContain(DerivedMac.Of(new NetworkId(0x0123_4567_0000_0000), 0x0a00_0000), macs);
        Assert.All(macs, mac => Assert.True(mac.IsLocallyAdministered && !mac.IsMulticast));
    }

    private static EndpointRecord Record(StateMachineCluster cluster, NetworkId network, string name) =>
        cluster.Machine(0).View.Networks[network].Endpoints.Values.Single(endpoint => endpoint.Record.Name == name).Record;
}
