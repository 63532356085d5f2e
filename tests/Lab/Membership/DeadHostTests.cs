namespace MeshNet.Lab.Tests;

/// <summary>Names and virtual IPs while some containers cannot answer.</summary>
[BothShapes]
public sealed class DeadHostTests(DockerLab lab) : LabTest(lab)
{
    private static readonly TimeSpan s_detection = TimeSpan.FromSeconds(40);

    [Fact]
    public async Task A_paused_container_is_left_out_until_it_is_unpaused()
    {
        await StartService();
        _ = (await Node2.Docker("pause", "api2")).Output;
        await ServiceIs(1, 3);
        Assert.Matches("api2 .* paused", (await Node1.MeshNet("endpoint", "ls")).Output);

        _ = (await Node2.Docker("unpause", "api2")).Output;
        await ServiceIs(1, 2, 3);
    }

    [Fact]
    public async Task A_dead_host_s_containers_are_left_out_and_their_names_can_be_taken()
    {
        await StartService();
        await Node2.RunIdle("queue", "--network", "demo", "--label", "meshnet.service=jobs");
        await Node2.RunIdle("db", "--network", "demo", "--restart", "always");
        await Eventually.Prints("db is known", () => Node1.In("client", "dig", "+short", "db"), address => address.Length > 0);

        _ = (await Lab.Script("crash", ["2"])).Output;
        string successor;
        try
        {
            await ServiceIs(1, 3);
            await Eventually.Prints(
                "the listing marks them", () => Node3.MeshNet("endpoint", "ls"), list => list.Split('\n').Count(line => line.EndsWith("(host dead)", StringComparison.Ordinal)) == 3);
            await Node3.RunIdle("db", "--network", "demo");
            successor = await Node3.AddressOf("db", "demo");
            await Eventually.Prints("db is the new container", () => Node1.In("client", "dig", "+short", "db"), address => address == successor);
        }
        finally
        {
            _ = (await Lab.Script("boot", ["2"], TimeSpan.FromMinutes(3))).Output;
        }

        await ServiceIs(1, 2, 3);
        await Eventually.Becomes(
            "the host that has returned reports the conflict",
            () => Node2.MeshNet("status"),
            status => status.Stdout.Split('\n').Any(line => line.Contains(" db ", StringComparison.Ordinal) && line.Contains("name", StringComparison.Ordinal)),
            s_detection);
        Assert.Equal(successor, (await Node1.In("client", "dig", "+short", "db")).Output);
        _ = (await Node2.Docker("rm", "-f", "db")).Output;
        await Eventually.Prints(
            "a service without a restart policy has failed",
            () => Node1.MeshNet("service", "ls"),
            text => text.Contains($"queue on {Node2.Name} has exited with code 255"),
            s_detection);
    }

    private async Task StartService()
    {
        await CreateNetworkEverywhere("demo", "--subnet", "10.68.0.0/24", "--aux-address", "api=10.68.0.200");
        await Task.WhenAll(Hosts.Take(3).Select(async host => (await host.Docker(
            "run", "-d", "--restart", "always", "--name", $"api{host.Number}", "--network", "demo", "--network-alias", "api", "lab",
            "sh", "-c", $"echo {host.Number} >/tmp/index.html; exec httpd -f -h /tmp")).Output));
        await Node1.RunIdle("client", "--network", "demo");
        await ServiceIs(1, 2, 3);
    }

    /// <summary>The shared name has just these, and 30 requests to the virtual IP reach each of them, without a failure.</summary>
    private async Task ServiceIs(params int[] hosts)
    {
        await Eventually.Prints(
            $"tasks.api has {hosts.Length} addresses", () => Node1.In("client", "dig", "+short", "tasks.api"), text => text.Split('\n').Length == hosts.Length, s_detection);
        await Eventually.Prints(
            $"the virtual IP leads to {string.Join(", ", hosts)}",
            () => Node1.In("client", "sh", "-c", "for i in $(seq 30); do curl -sf -m 1 api || { echo failed; break; }; done | sort -u"),
            answers => answers == string.Join('\n', hosts));
    }
}
