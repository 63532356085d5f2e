using MeshNet.Lab.Tests.Comparison;

namespace MeshNet.Lab.Tests.Dns;

/// <summary>External names while the daemon is down, in containers whose gateway Docker does not know.</summary>
public sealed class FallbackTests(DockerLab lab) : LabTest(lab)
{
    private const string Outside = "203.0.113.10";
    private const string DockersFile = "nameserver 127.0.0.11";

    [Fact]
    public async Task With_our_gateway_external_names_outlast_a_stopped_and_a_killed_daemon()
    {
        Network network = new("demo", "10.92.0", IsMesh: true);
        await Shell("echo 'meshnet.egress.gateway = meshnet' >>/etc/meshnet/meshnet.conf");
        await Stop("TERM");
        await Start();
        await network.Create(Node1);
        await CreateNetworkEverywhere("inside", "--internal");
        await Shell($"docker network create --internal closed; echo {DockersFile} >/tmp/resolv.conf");
        await Node1.RunIdle("isolated", "--network", "inside");
        await Node1.RunIdle("mounts", "--network", "demo", "-v", "/tmp/resolv.conf:/etc/resolv.conf");
        // Docker 20.10 gives an internal bridge the default route, so only a server on the mesh network is in reach.
        await Node1.RunIdle("labelled", "--network", "closed", "-l", "meshnet.network=demo", "--dns", network.Office);
        await Node1.RunIdle("chosen", "--network", "demo", "--dns", network.Office);
        await Node1.RunIdle("plain", "--network", "demo");
        await Eventually.Prints("the label has its effect", () => Lookup("labelled", "db"), _ => true);
        await Resolves("plain", "outside.example", Outside);

        await Stop("TERM");
        await FallsBack();

        await Start();
        await Shell("docker restart -t 0 plain");
        await Eventually.Becomes(
            "the fallback is listed", () => Servers("plain"), list => list != DockersFile, TimeSpan.FromSeconds(40));
        await Stop("KILL");
        await FallsBack();

        await Start();
        await Shell("docker network connect inside plain; docker network disconnect demo plain; docker rm -f labelled");
        await Eventually.Becomes(
            "the fallback is gone", () => Servers("plain"), list => list == DockersFile, TimeSpan.FromSeconds(40));
        await Lab.RemoveLocalNetworks(Node1, "closed");
    }

    private async Task FallsBack()
    {
        await Resolves("plain", "outside.example", Outside);
        await Resolves("plain", "db", "10.92.0.252");
        await Resolves("labelled", "wiki.office.test", "198.51.100.7");
        await Resolves("chosen", "wiki.office.test", "198.51.100.7");
        Assert.False((await Lookup("chosen", "outside.example")).Ok);
        Assert.Equal(DockersFile, await Servers("isolated"));
        Assert.Equal(DockersFile, await Servers("mounts"));
    }

    private async Task Resolves(string container, string name, string address) => await Eventually.Prints(
        $"{name} is {address} in {container}",
        () => Lookup(container, name),
        found => found.StartsWith($"{address} ", StringComparison.Ordinal));

    private Task<CommandResult> Lookup(string container, string name) =>
        Node1.In(container, "getent", "ahostsv4", name);

    private async Task<string> Servers(string container) =>
        (await Node1.In(container, "grep", "^nameserver", "/etc/resolv.conf")).Output;

    private async Task Shell(string command) => _ = (await Node1.Exec("sh", "-ec", command)).Output;

    private async Task Stop(string signal) => _ = (await Lab.Script("stop", ["1", "meshnet", signal])).Output;

    private async Task Start() => _ = (await Lab.Script("start", ["1", "meshnet"])).Output;
}
