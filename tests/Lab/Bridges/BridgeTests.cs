namespace MeshNet.Lab.Tests;

/// <summary>Bridges of single hosts, joined by `meshnet bridge export`: Docker's own rules would drop or masquerade what passes between them.</summary>
public sealed class BridgeTests(DockerLab lab) : LabTest(lab)
{
    [Fact]
    public async Task Containers_of_exported_bridges_and_hosts_reach_each_other_and_keep_their_addresses()
    {
        try
        {
            await Task.WhenAll(MakeBridge(Node1, 1), MakeBridge(Node2, 2));
            // The third host has the second one's subnet as well, until its network is removed.
            _ = (await Node3.Docker("network", "create", "--subnet", "172.30.2.0/25", "lan")).Output;
            _ = (await Node1.MeshNet("bridge", "export", "lan0")).Output;
            await Eventually.Becomes(
                "a subnet that another host has is refused", () => Node2.MeshNet("bridge", "export", "lan0"),
                said => said.Stderr.Contains("overlaps 172.30.2.0/25 of network lan (driver bridge) on docker-node3", StringComparison.Ordinal));
            _ = (await Node3.Docker("network", "rm", "lan")).Output;
            await Eventually.Prints("a free one is exported", () => Node2.MeshNet("bridge", "export", "lan0"), _ => true);

            await Eventually.Prints("a container reaches one of another host", () => Node1.In("c1", "ping", "-c", "1", "-W", "1", "172.30.2.2"), _ => true);
            _ = (await Node2.In("c2", "ping", "-c", "1", "-W", "1", "172.30.1.2")).Output;
            await Eventually.Prints("a host without an exported bridge does, too", () => Node3.Exec("ping", "-c", "1", "-W", "1", "172.30.2.2"), _ => true);
            Assert.Contains("172.30.1.2", await CallerSeen());
            Assert.Matches("lan0 +docker-node2 +172.30.2.0/24 +works", (await Node1.MeshNet("bridge", "ls")).Output);

            _ = (await Node1.Exec("ip", "route", "del", "172.30.2.0/24")).Output;
            await Eventually.Prints(
                "a removed route comes back", () => Node1.In("c1", "ping", "-c", "1", "-W", "1", "172.30.2.2"), _ => true, TimeSpan.FromSeconds(20));
        }
        finally
        {
            await Task.WhenAll(Hosts.Take(2).Select(host => host.MeshNet("bridge", "withdraw", "lan0")));
            await Task.WhenAll(Hosts.Take(2).Select(host => host.Docker("rm", "-f", $"c{host.Number}")));
            await Task.WhenAll(Hosts.Select(host => Lab.RemoveLocalNetworks(host, "lan")));
        }

        foreach (LabHost host in Hosts)
        {
            await Eventually.Prints(
                $"nothing stays on {host.Name}", () => host.Exec("sh", "-c", "ip route; nft list tables; iptables -S"),
                left => !left.Contains("172.30.", StringComparison.Ordinal) && !left.Contains("bridges", StringComparison.Ordinal));
        }
    }

    private static async Task MakeBridge(LabHost host, int number)
    {
        _ = (await host.Docker("network", "create", "--subnet", $"172.30.{number}.0/24", "-o", "com.docker.network.bridge.name=lan0", "lan")).Output;
        await host.RunIdle($"c{number}", "--network", "lan");
    }

    /// <summary>Whose connection the second host's container has, while the first host's calls it.</summary>
    private async Task<string> CallerSeen()
    {
        _ = (await Node2.Docker("exec", "-d", "c2", "nc", "-l", "-p", "80", "-e", "sleep", "5")).Output;
        _ = (await Node1.Docker("exec", "-d", "c1", "sh", "-c", "sleep 5 | nc 172.30.2.2 80")).Output;
        return await Eventually.Prints(
            "the connection", () => Node2.In("c2", "netstat", "-tn"), said => said.Contains("172.30.2.2:80", StringComparison.Ordinal)
                && said.Contains("ESTABLISHED", StringComparison.Ordinal));
    }
}
