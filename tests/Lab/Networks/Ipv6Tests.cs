namespace MeshNet.Lab.Tests;

/// <summary>Networks that carry both families, looked at with ping, dig and iproute2.</summary>
[BothShapes]
public sealed class Ipv6Tests(DockerLab lab) : LabTest(lab)
{
    private const string Subnet = "fd00:69::/64";

    [Theory]
    [InlineData("")]
    [InlineData(Subnet)]
    public async Task Containers_reach_each_other_by_address_and_by_name(string subnet)
    {
        string[] subnets = subnet.Length == 0 ? [] : ["--subnet", "10.69.0.0/24", "--subnet", subnet];
        await CreateNetworkEverywhere("demo", ["--ipv6", .. subnets]);
        await Node1.RunIdle("web", "--network", "demo");
        await Node2.RunIdle("client", "--network", "demo");
        await Node3.RunIdle("labelled", "--network", "none", "--label", "meshnet.network=demo");

        foreach ((LabHost host, string from) in new[] { (Node1, "web"), (Node2, "client"), (Node3, "labelled") })
        {
            foreach (string to in new[] { "web", "client", "labelled" })
            {
                string address = (await host.In(from, "dig", "+short", "AAAA", to)).Output;
                Assert.StartsWith("fd", address, StringComparison.Ordinal);
                _ = (await host.In(from, "ping", "-6", "-c", "1", "-W", "2", address)).Output;
                _ = (await host.In(from, "ping", "-6", "-c", "1", "-W", "2", to)).Output;
                Assert.Equal($"{to}.demo.", (await host.In(from, "dig", "+short", "-x", address)).Output);
            }

            string addresses = (await host.In(from, "ip", "-6", "address", "show", "dev", "eth0", "scope", "global")).Output;
            Assert.DoesNotContain("tentative", addresses);
            Assert.DoesNotContain("dynamic", addresses);
        }
    }

    [Fact]
    public async Task An_address_of_the_users_has_to_go_with_the_ipv4_address()
    {
        await CreateNetworkEverywhere("demo", "--ipv6", "--subnet", "10.69.0.0/24", "--subnet", Subnet);
        (await Node2.Docker("run", "--rm", "--network", "demo", "--ip6", "fd00:69::9", "lab", "true")).Complains("--ip 10.69.0.9");
        await Node2.RunIdle("web", "--network", "demo", "--ip", "10.69.0.9", "--ip6", "fd00:69::9");
        Assert.Contains("fd00:69::9/64", (await Node2.In("web", "ip", "-6", "address")).Output);
        Assert.Contains("fd00:69::9", (await Node1.MeshNet("endpoint", "ls")).Output);
        Assert.Contains(Subnet, (await Node1.MeshNet("network", "ls")).Output);
    }

    [Fact]
    public async Task A_container_speaks_only_for_itself()
    {
        await CreateNetworkEverywhere("demo", "--ipv6", "--subnet", "10.69.0.0/24", "--subnet", Subnet);
        await Node1.RunIdle("thief", "--network", "demo", "--cap-add", "NET_ADMIN");
        await Node2.RunIdle("far", "--network", "demo", "--ip", "10.69.0.9");
        _ = (await Node1.In("thief", "ip", "-6", "address", "add", "fd00:69::77/64", "dev", "eth0")).Output;
        await Eventually.Prints(
            "the second address can be used",
            () => Node1.In("thief", "ip", "-6", "address", "show", "dev", "eth0"),
            shown => !shown.Contains("tentative", StringComparison.Ordinal));
        _ = (await Node1.In("thief", "ping", "-6", "-c", "1", "-W", "2", "-I", "fd00:69::2", "fd00:69::9")).Output;
        Assert.False((await Node1.In("thief", "ping", "-6", "-c", "2", "-W", "1", "-I", "fd00:69::77", "fd00:69::9")).Ok);
        Assert.False((await Node2.In("far", "ping", "-6", "-c", "1", "-W", "1", "fd00:69::77")).Ok);
    }

    [Fact]
    public async Task The_command_line_makes_such_a_network_too_and_each_engine_shows_it()
    {
        _ = (await Node1.MeshNet("network", "create", "demo", "--ipv6", "--subnet", Subnet)).Output;
        foreach (LabHost host in Hosts)
        {
            await Eventually.Prints(
                $"the network on {host.Name}",
                () => host.Docker("network", "inspect", "-f", "{{.EnableIPv6}} {{range .IPAM.Config}}{{.Subnet}} {{end}}", "demo"),
                shown => shown.StartsWith("true ", StringComparison.Ordinal) && shown.Contains(Subnet, StringComparison.Ordinal));
        }
    }
}
