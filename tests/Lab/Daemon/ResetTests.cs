namespace MeshNet.Lab.Tests;

/// <summary><c>meshnet reset</c>, on a host of its own: nothing of that host's mesh is left afterwards.</summary>
[Trait("Category", "Lab")]
public sealed class ResetTests : IAsyncLifetime
{
    private readonly DockerLab _lab = DockerLab.Another(hosts: 1);

    private LabHost Host => _lab.Hosts[0];

    public Task InitializeAsync() => _lab.InitializeAsync();

    public Task DisposeAsync() => _lab.DisposeAsync();

    [Fact]
    public async Task A_reset_takes_everything_of_ours_and_nothing_of_others()
    {
        await MakeTheirs();
        await LostTerminal.During(Host, "meshnet reset --force", "stopped the daemon", "KILL");
        await LostTerminal.AwaitEnd(Host, "meshnet reset --force");
        string clean = await Everything();
        Assert.Contains("meshnetwork", clean);

        // The host is as good as new: another mesh is founded, used, and reset under its running containers.
        _ = (await _lab.Script("start", ["1", "meshnet"])).Output;
        _ = (await Host.MeshNet("init")).Output;
        _ = (await Host.CreateNetwork("demo")).Output;
        _ = (await Host.Docker(
            "network", "create", "--ipam-driver", "meshnet", "--subnet", "10.77.0.0/24", "ipam")).Output;
        await Host.RunIdle("plugged", "--network", "demo", "-p", "8080:80", "--label", "meshnet.ingress=8081:80");
        await Host.RunIdle("labelled", "--network", "none", "--label", "meshnet.network=demo");
        await Eventually.Prints("both are attached", () => Host.MeshNet("endpoint", "ls"),
            rows => rows.Contains("plugged", StringComparison.Ordinal) && rows.Contains("labelled", StringComparison.Ordinal));
        await Eventually.Prints("the host leads to the service", () => Host.MeshNet("ingress", "ls"),
            rows => rows.Contains("plugged does not listen", StringComparison.Ordinal));
        Assert.NotEqual(clean, await Everything());
        (await Host.MeshNet("reset")).Complains("meshnet leave", "--force");

        Assert.Contains("left: this host", (await Host.MeshNet("reset", "--leave")).Output, StringComparison.Ordinal);
        _ = (await Host.Docker("rm", "-f", "plugged", "labelled")).Output;
        Assert.Equal(clean, await Everything());
        Assert.Equal("running", (await Host.Docker("inspect", "-f", "{{.State.Status}}", "theirs")).Output);

        string again = (await Host.MeshNet("reset")).Output;
        Assert.DoesNotContain("removed", again);
    }

    [LongTheory]
    [InlineData("HUP")]
    [InlineData("INT")]
    [InlineData("TERM")]
    [InlineData("KILL")]
    public async Task A_reset_that_has_begun_to_disconnect_containers_is_finished(string signal)
    {
        _ = (await Host.CreateNetwork("demo")).Output;
        await Host.RunIdle("vpn", "--network", "demo");

        await LostTerminal.During(Host, "meshnet reset --leave", "disconnected vpn", signal);
        await LostTerminal.AwaitEnd(Host, "meshnet reset --leave");

        Assert.DoesNotContain("meshnet", (await Host.Exec("sh", "-c", "nft list tables; docker network ls")).Output);
        Assert.DoesNotContain("removed", (await Host.MeshNet("reset")).Output);
    }

    /// <summary>Objects of other owners, some of them named much as ours are.</summary>
    private async Task MakeTheirs()
    {
        await Host.RunIdle("theirs", "-p", "9090:90");
        _ = (await Host.Docker("network", "create", "theirs")).Output;
        _ = (await Host.Exec("sh", "-ec", """
            nft add table ip meshnetwork
            iptables -A DOCKER-USER -s 198.51.100.1 -j DROP
            ip link add mnemonic type bridge
            ip netns add mntheirs
            touch /run/docker/plugins/theirs.sock
            """)).Output;
    }

    /// <summary>Rules without order or number: Docker moves its jumps to the top at each network, and may double one.</summary>
    private async Task<string> Everything()
    {
        string kernel = (await Host.Exec("sh", "-ec", """
            ip -brief link | sed 's/[ @].*//' | sort
            nft list tables
            iptables -S | sort -u; iptables -t nat -S | sort -u
            ip netns
            ls -A /run /run/docker/plugins /var/lib/meshnet
            """)).Output;
        IOrderedEnumerable<string> networks = (await Host.Docker("network", "ls", "--format", "{{.Name}} {{.Driver}}")).Lines.Order(StringComparer.Ordinal);
        return string.Join('\n', networks.Prepend(kernel));
    }
}
