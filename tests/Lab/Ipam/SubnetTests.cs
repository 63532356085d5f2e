using System.Diagnostics;

namespace MeshNet.Lab.Tests;

/// <summary>A subnet that something on any host has already is refused on every host, with who has it.</summary>
public sealed class SubnetTests(DockerLab lab) : LabTest(lab)
{
    [Theory]
    [InlineData("127.5.0.0/24", "loopback")]
    [InlineData("169.254.9.0/24", "link-local")]
    [InlineData("239.1.0.0/24", "multicast")]
    public async Task A_subnet_that_no_container_can_use_is_refused(string subnet, string words)
    {
        (await Node1.CreateNetwork("demo", "--subnet", subnet)).Complains(subnet, words);
        Assert.Empty(await Node1.Networks());
    }

    [Theory]
    [InlineData("bridge")]
    [InlineData("docker_gwbridge")]
    public async Task The_subnet_of_an_engines_own_bridge_is_refused_on_every_host(string bridge)
    {
        string subnet = (await Node2.Docker("network", "inspect", "-f", "{{(index .IPAM.Config 0).Subnet}}", bridge)).Output;
        foreach (LabHost host in Hosts)
        {
            (await host.CreateNetwork("demo", "--subnet", subnet)).Complains(subnet, bridge, "docker-node");
        }
    }

    [Fact]
    public async Task A_bridge_network_and_a_vpns_route_of_one_host_are_refused_on_another_and_passed_over()
    {
        _ = (await Node2.Docker("network", "create", "--subnet", "10.16.1.0/24", "mine")).Output;
        _ = (await Node3.Exec("ip", "link", "add", "wg0", "type", "veth", "peer", "name", "wg0-far")).Output;
        _ = (await Node3.Exec("ip", "link", "set", "wg0", "up")).Output;
        _ = (await Node3.Exec("ip", "link", "set", "wg0-far", "up")).Output;
        _ = (await Node3.Exec("ip", "-6", "route", "add", "fd66::/32", "dev", "wg0")).Output;
        _ = (await Node3.Exec("ip", "route", "add", "10.66.0.0/16", "dev", "wg0")).Output;
        try
        {
            long began = Stopwatch.GetTimestamp();
            await Eventually.Becomes(
                "the refusal of the VPN's subnet on host 1",
                async () =>
                {
                    CommandResult refused = await Node1.CreateNetwork("demo", "--subnet", "10.66.7.0/24");
                    _ = refused.Ok ? await Node1.Docker("network", "rm", "demo") : refused;
                    return refused.Stderr;
                },
                text => text.Contains("10.66.0.0/16 of interface wg0 on docker-node3", StringComparison.Ordinal));
            Figures.Print($"subnets: a route of host 3 is known on host 1 after {Figures.Milliseconds(Stopwatch.GetElapsedTime(began))} at most");
            (await Node1.CreateNetwork("demo", "--ipv6", "--subnet", "10.67.0.0/24", "--subnet", "fd66:0:7::/64"))
                .Complains("fd66::/32 of interface wg0 on docker-node3");
            (await Node1.CreateNetwork("demo", "--subnet", "10.16.0.0/23")).Complains("network mine (driver bridge) on docker-node2");
            for (int i = 0; i < 6; i++)
            {
                LabHost host = Hosts[i % Hosts.Count];
                _ = (await host.CreateNetwork($"auto{i}")).Output;
                string subnet = (await host.Docker("network", "inspect", "-f", "{{(index .IPAM.Config 0).Subnet}}", $"auto{i}")).Output;
                Assert.NotEqual("10.16.1.0/24", subnet);
                Assert.False(subnet.StartsWith("10.66.", StringComparison.Ordinal), subnet);
            }
        }
        finally
        {
            _ = await Node3.Exec("ip", "link", "del", "wg0");
            _ = await Node2.Docker("network", "rm", "mine");
        }
    }

    [Fact]
    public async Task A_route_that_comes_later_is_a_problem_of_its_host_and_of_its_doctor()
    {
        await CreateNetworkEverywhere("demo", "--subnet", "10.61.0.0/24");
        _ = (await Node2.Exec("ip", "link", "add", "office0", "type", "veth", "peer", "name", "office0-far")).Output;
        _ = (await Node2.Exec("ip", "link", "set", "office0", "up")).Output;
        _ = (await Node2.Exec("ip", "link", "set", "office0-far", "up")).Output;
        try
        {
            long began = Stopwatch.GetTimestamp();
            _ = (await Node2.Exec("ip", "route", "add", "10.61.0.0/16", "dev", "office0")).Output;
            await Eventually.Becomes("the route in the status", Node2.Status, status => status.Contains("10.61.0.0/16 of interface office0 on this host"));
            Figures.Print($"subnets: a route over a network is a problem after {Figures.Milliseconds(Stopwatch.GetElapsedTime(began))}");
            Assert.DoesNotContain("office0", await Node1.Status());
            CommandResult doctor = await Node2.MeshNet("doctor");
            Assert.Contains("network demo (10.61.0.0/24) overlaps", $"{doctor.Stdout}{doctor.Stderr}");
        }
        finally
        {
            _ = await Node2.Exec("ip", "link", "del", "office0");
        }

        await Eventually.Becomes("no problem any more", Node2.Status, status => !status.Contains("office0"));
    }
}
