using System.Text.Json.Nodes;
using MeshNet.Lab.Tests.Oracle;

namespace MeshNet.Lab.Tests.Compatibility;

/// <summary>A mesh of the last release is upgraded one host after the other, while its containers talk.</summary>
[Trait("Category", "Lab")]
public sealed class UpgradeTests : IAsyncLifetime
{
    private const string Outside = "203.0.113.10";

    private const string ShowClient = """
        mkdir -p /www/cgi-bin
        printf '#!/bin/sh\necho; echo $REMOTE_ADDR | tr -d "[]" | sed s/::ffff://\n' >/www/cgi-bin/client
        chmod +x /www/cgi-bin/client
        exec httpd -f -p 80 -h /www
        """;

    private readonly DockerLab _lab = DockerLab.Another(hosts: 3);
    private int _rounds;

    private IReadOnlyList<LabHost> Hosts => _lab.Hosts;

    public Task InitializeAsync() => _lab.InitializeAsync();

    public Task DisposeAsync() => _lab.DisposeAsync();

    [LongFact]
    public async Task A_rolling_upgrade_and_a_downgrade_lose_no_packet_and_no_state()
    {
        Release release = Release.Last;
        await FoundMeshOf(release);
        _ = (await Hosts[0].CreateNetwork("demo")).Output;
        foreach (LabHost host in Hosts)
        {
            await Eventually.Becomes($"demo is on {host.Name}", host.Networks, networks => networks.Contains("demo"));
            await host.RunIdle($"old{host.Number}", "--network", "demo");
        }

        foreach (LabHost host in Hosts)
        {
            string flows = host.Number < 3 ? $",{IngressFlows.Ports(9000 + host.Number)}" : "";
            string ports = $"800{host.Number}:80{flows}";
            _ = (await host.Docker(
                "run", "-d", "--name", $"web{host.Number}", "--network", "demo", "--label", $"meshnet.ingress={ports}", "lab", "sh", "-ec", ShowClient)).Output;
        }

        await Hops(Hosts[0], Hosts[1]);
        using IngressFlows direct = await IngressFlows.Open(_lab, Hosts[1], Hosts[1], "web2", 9002);
        using IngressFlows forwarded = await IngressFlows.Open(_lab, Hosts[1], Hosts[0], "web1", 9001);
        await using PingStream first = await Ping(Hosts[0], Hosts[1]), second = await Ping(Hosts[1], Hosts[2]);
        await Switch(Hosts[0], toRelease: false);
        string[] versions = [.. JsonNode.Parse((await Hosts[0].MeshNet("node", "ls", "--json")).Output)!.AsArray().Select(row => $"{row!["Version"]}".Split('+')[0]).Distinct()];
        Assert.Equal([release.Version, (await Hosts[0].MeshNet("--version")).Output.Split('+')[0]], versions.Order(StringComparer.Ordinal));
        await WorkTogether(Hosts[0], Hosts[1]);
        await Hops(Hosts[0], Hosts[1]);
        await Switch(Hosts[1], toRelease: false);
        await Hops(Hosts[0], Hosts[1]);
        await Hops(Hosts[1], Hosts[2]);
        await Switch(Hosts[2], toRelease: false);
        await direct.Carry();
        await forwarded.Carry();
        Assert.Equal(3, (await Hosts[0].Exec("ip", "rule")).Lines.Length);
        await Switch(Hosts[1], toRelease: true);
        await WorkTogether(Hosts[1], Hosts[2]);
        await Hops(Hosts[1], Hosts[2]);
        await Switch(Hosts[1], toRelease: false);

        await first.LostNothing($"an upgrade from {release.Version}");
        await second.LostNothing($"an upgrade from {release.Version}");
        await Reaches(Hosts[0], "old1", "old2");
        await Reaches(Hosts[1], "old2", "old3");
        await ClusterOracle.Agrees(Hosts);
    }

    private static async Task<PingStream> Ping(LabHost from, LabHost to)
    {
        await Reaches(from, $"old{from.Number}", $"old{to.Number}");
        return await PingStream.Start(from, $"old{from.Number}", await to.AddressOf($"old{to.Number}", "demo"));
    }

    private static Task<string> Reaches(LabHost host, string container, string name) => Eventually.Prints(
        $"{container} reaches {name}", () => host.In(container, "ping", "-c", "1", "-W", "1", name), _ => true, TimeSpan.FromSeconds(30));

    /// <summary>Each host forwards a client to the other's container, which sees the client.</summary>
    private async Task Hops(LabHost one, LabHost other)
    {
        foreach ((LabHost entry, LabHost server) in new[] { (one, other), (other, one) })
        {
            await Eventually.Prints(
                $"through {entry.Name}, web{server.Number} sees {Outside}",
                () => _lab.Outside("curl", "-sS", "-m", "2", $"http://{entry.Address}:800{server.Number}/cgi-bin/client"), seen => seen == Outside, TimeSpan.FromSeconds(30));
        }
    }

    private async Task FoundMeshOf(Release release)
    {
        await release.Install(_lab);
        foreach (LabHost host in Hosts)
        {
            _ = (await host.MeshNet("reset", "--force")).Output;
            await Release.Start(_lab, host, isRelease: true);
        }

        _ = (await Hosts[0].MeshNet("init")).Output;
        await _lab.RenewToken(Hosts[0]);
        foreach (LabHost host in Hosts.Skip(1))
        {
            _ = (await host.Join()).Output;
        }
    }

    private async Task Switch(LabHost host, bool toRelease)
    {
        string[] before = await Listings(host);
        _ = (await _lab.Script("stop", [$"{host.Number}", LabHost.MeshNetDaemon])).Output;
        await Release.Start(_lab, host, toRelease);
        await Eventually.Prints($"{host.Name} is ready", () => host.MeshNet("status"), status => status.Contains("ready", StringComparison.Ordinal), TimeSpan.FromSeconds(30));
        foreach ((string then, string now) in before.Zip(await Listings(host)))
        {
            // Either way, the release lists nothing that this version does not.
            (string earlier, string later) = toRelease ? (now, then) : (then, now);
            Assert.True(JsonListing.Holds(JsonNode.Parse(later), JsonNode.Parse(earlier)), $"{host.Name} listed\n{then}\nand now lists\n{now}");
        }
    }

    private static async Task<string[]> Listings(LabHost host) =>
        [(await host.MeshNet("network", "ls", "--json")).Output, (await host.MeshNet("endpoint", "ls", "--json")).Output];

    /// <summary>Each host answers the other, a network that either creates works on both, and neither gives out an address that the other holds.</summary>
    private async Task WorkTogether(LabHost one, LabHost other)
    {
        foreach ((LabHost creator, LabHost peer) in new[] { (one, other), (other, one) })
        {
            await Eventually.Prints(
                $"{peer.Name} answers {creator.Name}", () => creator.MeshNet("status", "--all"), status => status.Contains($"{peer.Name}: ready", StringComparison.Ordinal),
                TimeSpan.FromSeconds(30));
            string network = $"mixed{++_rounds}";
            _ = (await creator.CreateNetwork(network, "--subnet", $"10.90.{_rounds}.0/24")).Output;
            await Eventually.Becomes($"{network} is on {peer.Name}", peer.Networks, networks => networks.Contains(network));
            await creator.RunIdle($"{network}a", "--network", network, "--ip", $"10.90.{_rounds}.9");
            await peer.RunIdle($"{network}b", "--network", network);
            await Reaches(creator, $"{network}a", $"{network}b");
            await Reaches(peer, $"{network}b", $"{network}a");
            (await peer.Docker("run", "--rm", "--network", network, "--ip", $"10.90.{_rounds}.9", "lab", "true")).Complains($"10.90.{_rounds}.9");
        }

        await ClusterOracle.Agrees(Hosts);
    }
}
