namespace MeshNet.Lab.Tests;

/// <summary>Other drivers' networks whose addresses come from meshnet: macvlan networks on the link that all hosts share, and bridges.</summary>
public sealed class IpamOnlyTests(DockerLab lab) : LabTest(lab)
{
    private const string Lan = "192.168.205.0/24";

    [Fact]
    public async Task Macvlan_networks_on_one_link_of_all_hosts_never_give_one_address_twice()
    {
        const int Each = 4;
        foreach (LabHost host in Hosts)
        {
            _ = (await Create(host, "macvlan", "lan", "--subnet", Lan, "--gateway", "192.168.205.1", "-o", "parent=eth0")).Output;
        }

        string[][] addresses = await Task.WhenAll(Hosts.Select(async host =>
        {
            List<string> own = [];
            for (int i = 0; i < Each; i++)
            {
                await host.RunIdle($"lan{host.Number}-{i}", "--network", "lan");
                own.Add(await host.AddressOf($"lan{host.Number}-{i}", "lan"));
            }

            return own.ToArray();
        }));
        string[] all = [.. addresses.SelectMany(own => own)];
        Assert.Equal(Hosts.Count * Each, all.Distinct().Count());
        Assert.Empty(all.Intersect(Hosts.Select(host => host.Address)));
        _ = (await Node1.In("lan1-0", "ping", "-c", "1", "-W", "2", addresses[1][0])).Output;
        (await Node2.Docker("run", "--rm", "--network", "lan", "--ip", addresses[0][0], "lab", "true")).Complains(addresses[0][0]);
        (await Node1.CreateNetwork("demo", "--subnet", Lan)).Complains("another driver's networks");
        Figures.Print($"guests: {all.Length} addresses of macvlan networks on {Hosts.Count} hosts, {all.Distinct().Count()} different ones");
        await Remove("lan");
    }

    [Fact]
    public async Task An_address_of_a_machine_outside_of_docker_is_not_given_out()
    {
        _ = (await Create(Node1, "macvlan", "lan", "--subnet", Lan, "--gateway", "192.168.205.1", "--ip-range", "192.168.205.64/30", "-o", "parent=eth0")).Output;
        _ = (await Node3.Exec("ip", "address", "add", "192.168.205.65/24", "dev", "eth0")).Output;
        try
        {
            (await Node1.Docker("run", "--rm", "--network", "lan", "--ip", "192.168.205.65", "lab", "true")).Complains("in use by a machine outside of Docker");
            string[] given = new string[3];
            for (int i = 0; i < given.Length; i++)
            {
                await Node1.RunIdle($"lan{i}", "--network", "lan");
                given[i] = await Node1.AddressOf($"lan{i}", "lan");
            }

            Assert.Equal(["192.168.205.64", "192.168.205.66", "192.168.205.67"], given.Order());
        }
        finally
        {
            _ = await Node3.Exec("ip", "address", "del", "192.168.205.65/24", "dev", "eth0");
        }

        await Remove("lan");
    }

    [LongFact]
    public async Task Bridges_of_one_subnet_share_it_too_and_its_addresses_are_free_when_all_are_gone()
    {
        _ = (await Create(Node1, "bridge", "yard", "--subnet", "10.78.0.0/29")).Output;
        _ = (await Create(Node2, "bridge", "yard", "--subnet", "10.78.0.0/29")).Output;
        await Node1.RunIdle("one", "--network", "yard");
        await Node2.RunIdle("two", "--network", "yard");
        Assert.NotEqual(await Node1.AddressOf("one", "yard"), await Node2.AddressOf("two", "yard"));
        await Remove("yard");
        await Eventually.Becomes(
            "the subnet is free",
            () => Node3.CreateNetwork("demo", "--subnet", "10.78.0.0/29"),
            result => result.Ok,
            TimeSpan.FromSeconds(60));
    }

    private static Task<CommandResult> Create(LabHost host, string driver, string name, params string[] options) =>
        host.Docker(["network", "create", "-d", driver, "--ipam-driver", "meshnet", .. options, name]);

    private async Task Remove(string network)
    {
        foreach (LabHost host in Hosts)
        {
            string[] containers = (await host.Docker("ps", "-aq")).Lines;
            _ = containers.Length > 0 ? await host.Docker(["rm", "-f", .. containers]) : null;
            await Lab.RemoveLocalNetworks(host, network);
        }
    }
}
