using System.Diagnostics;

namespace MeshNet.Lab.Tests;

/// <summary>Hosts that have IPv6 only.</summary>
[Trait("Category", "Lab")]
public sealed class Ipv6UnderlayTests : IAsyncLifetime
{
    private readonly DockerLab _lab = DockerLab.Another(hosts: 2, "--underlay", "ipv6");

    public Task InitializeAsync() => _lab.InitializeAsync();

    public Task DisposeAsync() => _lab.DisposeAsync();

    [Fact]
    public async Task Containers_reach_each_other_by_either_family_over_an_IPv6_underlay()
    {
        (LabHost first, LabHost second) = (_lab.Hosts[0], _lab.Hosts[1]);
        _ = (await first.CreateNetwork("demo", "--ipv6")).Output;
        await Eventually.Becomes("demo is there", second.Networks, networks => networks.Contains("demo"));
        await first.RunIdle("c1", "--network", "demo");
        await second.RunIdle("c2", "--network", "demo");

        Stopwatch clock = Stopwatch.StartNew();
        await Eventually.Prints("c1 reaches c2", () => first.In("c1", "ping", "-4", "-c", "1", "-W", "1", "-s", "1402", "c2"), _ => true);
        Figures.Print($"over IPv6 a packet of the full MTU is answered {Figures.Milliseconds(clock.Elapsed)} after the container's start");
        _ = (await first.In("c1", "ping", "-6", "-c", "1", "-W", "2", "-s", "1382", "c2")).Output;
        string status = await first.Status();
        Assert.Contains("[fd00:205::10]:7947", status, StringComparison.Ordinal);
        Assert.Contains("IPv6 on eth0, MTU 1500", status, StringComparison.Ordinal);
        Assert.Contains("1430 in containers", status, StringComparison.Ordinal);
        Assert.DoesNotContain("problem:", status, StringComparison.Ordinal);

        // DHCP of the other family.
        clock.Restart();
        _ = (await second.Exec("sh", "-ec", "ip -6 address add fd00:205::61/64 dev eth0 nodad; ip -6 address del fd00:205::11/64 dev eth0")).Output;
        await Eventually.Prints("c1 reaches c2 at its new address", () => first.In("c1", "ping", "-c", "1", "-W", "1", "c2"), _ => true);
        Figures.Print($"over IPv6 containers reach those of a host whose address has changed after {Figures.Milliseconds(clock.Elapsed)}");
    }
}
