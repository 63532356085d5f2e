using MeshNet.Protocol.Tests.Mesh;

namespace MeshNet.Protocol.Tests.Bridges;

/// <summary>A host's own bridge is exported only where no other host has its subnet, or a part of it.</summary>
public sealed class BridgeServiceTests
{
    private readonly StateMachineCluster _cluster = new(3);

    [Fact]
    public void All_hosts_know_what_one_exports_until_it_is_withdrawn()
    {
        _cluster.Ask<Acknowledged>(0, Export("docker0", "172.30.1.0/24"));
        _cluster.Ask<Acknowledged>(0, Export("docker0", "172.30.9.0/24"));
        _cluster.Ask<Acknowledged>(0, Export("br0", "172.31.0.0/16"));
        _cluster.Pass(TimeSpan.FromSeconds(1));
        Assert.Equal(["docker0 172.30.9.0/24", "br0 172.31.0.0/16"], Exported(2));

        _cluster.Ask<Acknowledged>(0, new WithdrawBridge("docker0"));
        _cluster.Pass(TimeSpan.FromSeconds(1));
        Assert.Equal(["br0 172.31.0.0/16"], Exported(2));
        Assert.Contains("does not export docker0", _cluster.Ask<Refused>(0, new WithdrawBridge("docker0")).Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void A_subnet_that_another_host_has_is_refused_with_the_host_and_what_to_do()
    {
        _cluster.Ask<Acknowledged>(0, Export("docker0", "172.30.1.0/24"));
        _cluster.Ask<Acknowledged>(2, new DescribeHostSubnets(new([new(Parse("172.17.0.0/16"), "network bridge (driver bridge)")])));
        _cluster.Pass(TimeSpan.FromSeconds(1));

        Assert.StartsWith(
            "docker0 has the subnet 172.30.0.0/16, which overlaps 172.30.1.0/24 of bridge docker0 on host1: change one of the two.",
            _cluster.Ask<Refused>(1, Export("docker0", "172.30.0.0/16")).Reason,
            StringComparison.Ordinal);
        Assert.StartsWith(
            "docker0 has the subnet 172.17.0.0/16, which overlaps 172.17.0.0/16 of network bridge (driver bridge) on host3: change one of the two.",
            _cluster.Ask<Refused>(1, Export("docker0", "172.17.0.0/16")).Reason,
            StringComparison.Ordinal);
    }

    private string[] Exported(int index) =>
        [.. _cluster.Machine(index).View.Bridges[_cluster.Nodes[0]].Select(bridge => $"{bridge.Name} {bridge.Subnet}")];

    private static ExportBridge Export(string name, string subnet) => new(name, Parse(subnet));

    private static Block Parse(string text) => Block.TryParse(text, out Block block) ? block : throw new FormatException(text);
}
