using MeshNet.Lab.Tests.Oracle;

namespace MeshNet.Lab.Tests;

/// <summary>Networks without IPv4, which Docker makes from 28 on. Where an engine is older, containers join by their label.</summary>
[Trait("Category", "Lab")]
public sealed class Ipv6AloneTests : IAsyncLifetime
{
    private readonly DockerLab _lab = DockerLab.Another(hosts: 3, "--engine", "newest,20.10");

    public Task InitializeAsync() => _lab.InitializeAsync();

    public Task DisposeAsync() => _lab.DisposeAsync();

    [Fact]
    public async Task Containers_on_old_and_new_engines_reach_each_other_by_ipv6_alone()
    {
        (LabHost node1, LabHost node2, LabHost node3) = (_lab.Hosts[0], _lab.Hosts[1], _lab.Hosts[2]);
        _ = (await node1.CreateNetwork("six", "--ipv4=false", "--ipv6", "--subnet", "fd00:66::/64")).Output;
        await Eventually.Prints(
            "the old engine's refusal", () => node2.MeshNet("status"), shown => shown.Contains("containers here can join with the label meshnet.network"));
        await Eventually.Prints("that is no problem", () => node2.MeshNet("status", "--check"), _ => true);
        await Eventually.Becomes("the network on the other new engine", node3.Networks, networks => networks.Contains("six"));
        await node1.RunIdle("web", "--network", "six");
        await node2.RunIdle("labelled", "--network", "none", "--label", "meshnet.network=six", "--label", "meshnet.ip=fd00:66::9");
        await node3.RunIdle("chosen", "--network", "six", "--ip6", "fd00:66::77");

        (LabHost Host, string Name)[] containers = [(node1, "web"), (node2, "labelled"), (node3, "chosen")];
        foreach ((LabHost host, string from) in containers)
        {
            Assert.DoesNotContain("inet ", (await host.In(from, "ip", "address", "show", "dev", "eth0")).Output, StringComparison.Ordinal);
            foreach ((_, string to) in containers)
            {
                _ = (await host.In(from, "ping", "-c", "1", "-W", "2", to)).Output;
                Assert.Equal("", (await host.In(from, "dig", "+short", "A", to)).Output);
            }
        }

        string endpoints = (await node1.MeshNet("endpoint", "ls")).Output;
        Assert.Contains("fd00:66::9 ", endpoints, StringComparison.Ordinal);
        Assert.Contains("fd00:66::77 ", endpoints, StringComparison.Ordinal);
        Assert.DoesNotContain("0.0.0.", endpoints, StringComparison.Ordinal);
        _ = (await node2.MeshNet("trace", "labelled", "web")).Output;
        await ClusterOracle.Agrees(_lab.Hosts);

        _ = (await node1.Docker("restart", "-t", "0", "web")).Output;
        _ = (await node3.In("chosen", "ping", "-c", "1", "-W", "2", "web")).Output;
        foreach ((LabHost host, string name) in containers)
        {
            _ = (await host.Docker("rm", "-f", name)).Output;
        }

        _ = (await node3.Docker("network", "rm", "six")).Output;
        await Eventually.Becomes("the network's end on the other engine", node1.Networks, networks => !networks.Contains("six"));
    }
}
