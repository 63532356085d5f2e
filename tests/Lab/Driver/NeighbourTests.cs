using System.Text.Json;

namespace MeshNet.Lab.Tests;

/// <summary>
/// Peers remember which MAC an address had and where it was. They try without a pause while the address is away, which leaves every kind of
/// stale entry in their tables, and reach it within a second of its return.
/// </summary>
public sealed class NeighbourTests(DockerLab lab) : LabTest(lab)
{
    private const string Address = "10.66.0.77";
    private const string Mac = "02:42:99:99:99:01";

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    [Fact]
    public async Task An_address_that_comes_back_is_reached_within_a_second()
    {
        await StartPeers();
        await Node1.RunIdle("web", "--network", "demo", "--ip", Address);
        await using PingStream near = await PingStream.Start(Node1, "near", Address);
        await using PingStream far = await PingStream.Start(Node2, "far", Address);
        await Reached("first started", near, far);

        _ = (await Node1.Docker("restart", "-t", "0", "web")).Output;
        await Reached("restarted", near, far);

        _ = (await Node1.Docker("rm", "-f", "web")).Output;
        await RunWithMac(Node1, "other");
        await Reached("removed and run with a MAC of its own", near, far);

        await Replaced("other", "third", "--network", "demo", "--ip", Address);
        await Reached("used by another container", near, far);

        await Replaced("third", "fourth", "--network", "none", "--label", "meshnet.network=demo", "--label", $"meshnet.ip={Address}");
        await Reached("used by a container with a label", near, far);
    }

    [Fact]
    public async Task An_address_that_moves_to_another_host_is_reached_within_a_second()
    {
        await StartPeers();
        await RunWithMac(Node1, "web");
        await using PingStream near = await PingStream.Start(Node1, "near", Address);
        await using PingStream far = await PingStream.Start(Node2, "far", Address);
        await Reached("first started", near, far);

        await Moved(Node1, Node2);
        await Reached($"moved to {Node2.Name}", near, far);
        await Moved(Node2, Node1);
        await Reached($"moved back to {Node1.Name}", near, far);
    }

    [Fact]
    public async Task A_restart_of_others_costs_a_container_no_packet()
    {
        await StartPeers();
        await Node1.RunIdle("web", "--network", "demo", "--ip", Address);
        await Node2.RunIdle("worker", "--network", "demo");
        await using PingStream far = await PingStream.Start(Node2, "far", Address);
        for (int round = 0; round < 3; round++)
        {
            await Task.WhenAll(Node1.Docker("restart", "-t", "0", "near"), Node2.Docker("restart", "-t", "0", "worker"));
        }

        await far.LostNothing("restarts of a neighbour on either host");
    }

    private async Task StartPeers()
    {
        await CreateNetworkEverywhere("demo", "--subnet", "10.66.0.0/24");
        await Task.WhenAll(Node1.RunIdle("near", "--network", "demo"), Node2.RunIdle("far", "--network", "demo"));
    }

    private async Task Replaced(string old, string successor, params string[] options)
    {
        _ = (await Node1.Docker("rm", "-f", old)).Output;
        await Node1.RunIdle(successor, options);
    }

    /// <summary>By the engine's API: docker's newer command lines do not ask an older engine for a MAC.</summary>
    private static async Task RunWithMac(LabHost host, string name)
    {
        string body = JsonSerializer.Serialize(new
        {
            Image = "lab",
            Cmd = new[] { "sleep", "100000" },
            MacAddress = Mac,
            HostConfig = new { NetworkMode = "demo" },
            NetworkingConfig = new
            {
                EndpointsConfig = new { demo = new { IPAMConfig = new { IPv4Address = Address }, MacAddress = Mac } },
            },
        });
        _ = (await host.Exec(
            "curl", "-sSf", "--unix-socket", "/run/docker.sock", "-H", "Content-Type: application/json", "-d", body, $"http://docker/containers/create?name={name}")).Output;
        _ = (await host.Docker("start", name)).Output;
        Assert.Equal(Mac, (await host.In(name, "cat", "/sys/class/net/eth0/address")).Output);
    }

    /// <summary>The address may have to rest before another host is given it; that is not the time which counts here.</summary>
    private static async Task Moved(LabHost from, LabHost to)
    {
        _ = (await from.Docker("rm", "-f", "web")).Output;
        _ = (await to.Docker("create", "--name", "web", "--network", "demo", "--ip", Address, "lab", "sleep", "100000")).Output;
        _ = await Eventually.Becomes($"{to.Name} is given {Address}", () => to.Docker("start", "web"), result => result.Ok, TimeSpan.FromSeconds(45));
    }

    private static async Task Reached(string what, PingStream near, PingStream far)
    {
        TimeSpan[] took = await Task.WhenAll(near.Reached(Timeout), far.Reached(Timeout));
        Figures.Print($"address {what}: reached by peers on one host after {Figures.Milliseconds(took[0])}, on the other after {Figures.Milliseconds(took[1])}");
    }
}
