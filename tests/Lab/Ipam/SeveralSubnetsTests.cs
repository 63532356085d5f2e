namespace MeshNet.Lab.Tests;

/// <summary>A network with two subnets: containers are in one or the other, and reach each other as if there were one.</summary>
public sealed class SeveralSubnetsTests(DockerLab lab) : LabTest(lab)
{
    /// <summary>The first has room for one container.</summary>
    [Fact]
    public async Task Containers_of_both_subnets_reach_each_other_on_all_hosts_and_both_are_free_again_at_the_end()
    {
        string[] subnets = ["--subnet", "10.71.0.0/30", "--subnet", "10.72.0.0/24", "--gateway", "10.72.0.9", "--gateway", "10.71.0.1", "--ipv6"];
        await CreateNetworkEverywhere("demo", subnets);
        await Node1.RunIdle("first", "--network", "demo");
        await Node1.RunIdle("second", "--network", "demo");
        await Node2.RunIdle("chosen", "--network", "demo", "--ip", "10.72.0.77");
        await Node3.RunIdle("labelled", "--network", "none", "--label", "meshnet.network=demo");

        (LabHost Host, string Name, string Subnet)[] containers =
            [(Node1, "first", "10.71.0."), (Node1, "second", "10.72.0."), (Node2, "chosen", "10.72.0.77"), (Node3, "labelled", "10.72.0.")];
        foreach ((LabHost host, string from, _) in containers)
        {
            foreach ((_, string to, string subnet) in containers)
            {
                string address = (await host.In(from, "dig", "+short", to)).Output;
                Assert.StartsWith(subnet, address, StringComparison.Ordinal);
                _ = (await host.In(from, "ping", "-c", "1", "-W", "2", address)).Output;
                _ = (await host.In(from, "ping", "-6", "-c", "1", "-W", "2", to)).Output;
                Assert.Equal($"{to}.demo.", (await host.In(from, "dig", "+short", "-x", address)).Output);
            }
        }

        foreach (string gateway in new[] { "10.71.0.1", "10.72.0.9" })
        {
            _ = (await Node1.In("first", "ping", "-c", "1", "-W", "2", gateway)).Output;
        }

        foreach (LabHost host in Hosts)
        {
            string shown = (await host.Docker("network", "inspect", "-f", "{{range .IPAM.Config}}{{.Subnet}} {{.Gateway}} {{end}}", "demo")).Output;
            Assert.Contains("10.71.0.0/30 10.71.0.1 ", shown);
            Assert.Contains("10.72.0.0/24 10.72.0.9 ", shown);
            (await host.CreateNetwork("other", "--subnet", "10.72.0.0/16")).Complains("10.72.0.0/16 overlaps network demo");
        }

        foreach ((LabHost host, string name, _) in containers)
        {
            _ = (await host.Docker("rm", "-f", name)).Output;
        }

        _ = (await Node2.Docker("network", "rm", "demo")).Output;
        await Eventually.Becomes(
            "both subnets are free",
            async () => (await Node3.CreateNetwork("other", "--subnet", "10.72.0.0/16", "--subnet", "10.71.0.0/24")).Ok,
            made => made);
        await Node3.RunIdle("last", "--network", "other");
    }
}
