using MeshNet.Actors.Tests.Driver;

namespace MeshNet.Actors.Tests.Bridges;

/// <summary>Which routes lead to a routed network's containers. This host is node 1.</summary>
public sealed class RoutedNetworkTests
{
    private static readonly Block Subnet = new(Mesh.Address(0), 24);

    [Fact]
    public void Every_container_is_led_to_its_own_host_whatever_the_addresses()
    {
        Random random = new(13);
        for (int round = 0; round < 300; round++)
        {
            (uint Address, NodeId Host)[] endpointPorts =
            [
                .. Enumerable.Range(0, random.Next(40)).Select(_ => Mesh.Address(random.Next(256))).Distinct().Order()
                    .Select(address => (address, Mesh.Node(random.Next(1, 5)))),
            ];
            (Block Block, NodeId Host)[] parts = [.. RoutedNetwork.Divide(Subnet, endpointPorts)];
            Assert.All(endpointPorts, station => Assert.Equal(station.Host, Assert.Single(parts, part => part.Block.Contains(station.Address)).Host));
            Assert.True(parts.Length <= endpointPorts.Length);
        }
    }

    [Fact]
    public void A_host_has_routes_to_the_others_and_none_to_itself()
    {
        Mesh mesh = Mesh.OfNodes(3).WithDemo(0, "mode=routed").WithEndpoint(2, owner: 2).WithEndpoint(3, owner: 2).WithEndpoint(130, owner: 3);
        // None of its own: an address that nobody has is some other host's to refuse.
        Assert.Equal(["10.0.0.0/24 node2", "10.0.0.0/25 node2", "10.0.0.128/25 node3"], Parts(mesh));
        Assert.Equal(["10.0.0.0/25 node2", "10.0.0.128/26 node3"], Parts(mesh.WithEndpoint(200, owner: 1)));
        Assert.Empty(Parts(Mesh.OfNodes(3).WithDemo(0, "mode=routed")));
        Assert.Empty(BridgePlan.Of(Mesh.OfNodes(3).WithDemo(0, "mode=direct").WithEndpoint(2, owner: 2).View())!.Networks);
    }

    /// <summary>As the gateway of one subnet the host has routes to the whole of each.</summary>
    [Fact]
    public void A_subnet_with_no_container_here_is_led_elsewhere_in_halves()
    {
        MeshView view = Mesh.OfNodes(2).WithDemo(0, "mode=routed").WithEndpoint(2, owner: 1).WithEndpoint(258, owner: 2).View();
        NetworkView demo = Assert.Single(view.Networks.Values);
        NetworkRecord record = demo.Record with { Further = [new(new Block(Mesh.Address(256), 24), Mesh.Address(257))] };
        RoutedNetwork[] subnets = [.. RoutedNetwork.Of(view, demo with { Record = record })];
        Assert.Equal(["10.0.0.0/24", "10.0.1.0/24"], subnets.Select(subnet => $"{subnet.Subnet}"));
        Assert.Empty(subnets[0].Parts);
        Assert.Equal(["10.0.1.0/25 node2", "10.0.1.128/25 node2"], subnets[1].Parts.Select(part => $"{part.Block} {part.Host.Name}"));
    }

    private static IEnumerable<string> Parts(Mesh mesh) =>
        Assert.Single(BridgePlan.Of(mesh.View())!.Networks).Parts.Select(part => $"{part.Block} {part.Host.Name}");
}
