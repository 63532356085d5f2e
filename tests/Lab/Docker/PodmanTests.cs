namespace MeshNet.Lab.Tests;

/// <summary>A host with Podman in Docker's place: its API answers at Docker's socket, and it knows no network plugins.</summary>
public sealed class PodmanTests(DockerLab lab) : LabTest(lab)
{
    private const string Conda = "/var/cache/meshnet-lab/podman-5";

    /// <summary>The machine's Podman, or the one that <c>tests/run --podman 5</c> has installed.</summary>
    private static readonly string Executable = Environment.GetEnvironmentVariable("MESHNET_LAB_PODMAN") == "5"
        ? $"env CONTAINERS_HELPER_BINARY_DIR={Conda}/lib/podman {Conda}/bin/podman --conmon {Conda}/bin/conmon"
        : "podman";

    /// <summary>Its disk is an overlay, on which there can be no other; and where there is crun, it may refuse this machine's control groups.</summary>
    private static readonly string Program = $"{Executable} --storage-driver vfs --runtime runc";

    private static readonly string Serve =
        $"rm -f /run/docker.sock; setsid {Program} system service --time=0 unix:///run/docker.sock >/run/lab/podman.log 2>&1 & echo $! >/run/lab/podman.pid";

    private static readonly string End =
        $"{Program} rm --all --force --time 0; kill $(cat /run/lab/podman.pid); rm -f /run/docker.sock; ip link delete cni-podman0";

    private static readonly string[] Labelled = ["run", "-d", "--label", "meshnet.network=demo"];

    [PodmanFact]
    public async Task Containers_of_podman_join_by_their_label_and_have_names()
    {
        await CreateNetworkEverywhere("demo");
        await Node1.RunIdle("server", "--network", "demo");
        string address = await Node1.AddressOf("server", "demo");
        await WithPodman(async () =>
        {
            // Without a network it has no resolver file, and with one of Podman's it has the host's name servers.
            _ = (await Podman([.. Labelled, "--name", "alone", "--network", "none", "lab", "sleep", "1000"])).Output;
            _ = (await Podman([.. Labelled, "--name", "both", "lab", "sleep", "1000"])).Output;
            foreach (string container in new[] { "alone", "both" })
            {
                await Eventually.Prints($"{container} answers by name", () => Node1.In("server", "ping", "-c", "1", "-W", "1", container), _ => true);
                await Eventually.Prints(
                    $"{container} finds server", () => Podman("exec", container, "getent", "hosts", "server"), found => found.StartsWith(address, StringComparison.Ordinal));
            }
        });
    }

    [PodmanFact]
    public async Task Labels_give_addresses_names_ports_a_policy_and_egress_also_after_a_restart()
    {
        string[] labels =
        [
            "network=front,back", "ip=10.72.0.9,10.71.0.8", "mac=02:42:0a:47:00:08", "alias=shop", "publish=8080:80",
            "allow=tcp/80", "ingress=9031:80",
        ];
        await CreateNetworkEverywhere("front", "--subnet", "10.71.0.0/24");
        await CreateNetworkEverywhere("back", "--subnet", "10.72.0.0/24");
        await Node1.RunIdle("client", "--network", "front");
        await Node2.RunIdle("db", "--network", "back");
        await WithPodman(async () =>
        {
            string[] options = ["--name=web", "--network=none", .. labels.Select(label => $"--label=meshnet.{label}")];
            _ = (await Podman(["run", "-d", .. options, "lab", "sh", "-c", "httpd -p 81 && exec httpd -f"])).Output;
            await LabelsOfWebApply();

            _ = (await Podman("restart", "--time", "0", "web")).Output;

            await LabelsOfWebApply();
        });
    }

    [PodmanFact]
    public async Task On_a_single_interface_network_eth0_has_the_ports_and_the_default_route()
    {
        await CreateNetworkEverywhere("demo", "-o", "single-interface=true");
        await WithPodman(async () =>
        {
            string[] options = ["--name=web", "--network=none", "--label=meshnet.publish=8080:80"];
            _ = (await Podman([.. Labelled, .. options, "lab", "httpd", "-f"])).Output;

            await Eventually.Prints("the port answers", () => Lab.Outside(Fetch($"{Node3.Address}:8080")), _ => true);
            Assert.Equal("eth0\nlo", (await Podman("exec", "web", "ls", "/sys/class/net")).Output);
            CommandResult seen = await Podman(["exec", "web", .. Fetch("203.0.113.10/cgi-bin/address")]);
            Assert.Equal(Node3.Address, seen.Output);
        });
    }

    private static string[] Fetch(string target) => ["curl", "-sS", "--max-time", "2", $"http://{target}"];

    private async Task LabelsOfWebApply()
    {
        await Eventually.Prints("the alias answers", () => Node1.In("client", Fetch("shop")), _ => true);
        await Eventually.Prints("the first address answers", () => Node1.In("client", Fetch("10.71.0.8")), _ => true);
        await Eventually.Prints("the second address answers", () => Node2.In("db", Fetch("10.72.0.9")), _ => true);
        await Eventually.Prints("the port is published", () => Lab.Outside(Fetch($"{Node3.Address}:8080")), _ => true);
        await Eventually.Prints("ingress answers", () => Lab.Outside(Fetch($"{Node1.Address}:9031")), _ => true);
        Assert.False((await Node1.In("client", Fetch("shop:81"))).Ok);
        Assert.Contains("02:42:0a:47:00:08", (await Podman("exec", "web", "ip", "link")).Output);
        Assert.Equal(Node3.Address, (await Podman(["exec", "web", .. Fetch("203.0.113.10/cgi-bin/address")])).Output);
    }

    /// <summary>Runs a test with Podman on the third host, which must end without a problem or an endpoint.</summary>
    private async Task WithPodman(Func<Task> test)
    {
        _ = (await Lab.Script("stop", ["3", LabHost.DockerDaemon])).Output;
        try
        {
            _ = (await Node3.Exec("sh", "-c", Serve)).Output;
            await Eventually.Becomes("the daemon finds Podman", Node3.Status, status => status.Contains("Podman ", StringComparison.Ordinal));
            Figures.Print((await Podman("--version")).Output);
            _ = (await Podman("import", Lab.Image, "lab")).Output;

            await test();

            Assert.DoesNotContain("problem", await Node3.Status(), StringComparison.Ordinal);
            _ = (await Podman("rm", "--all", "--force", "--time", "0")).Output;
            await Eventually.Becomes(
                "their end", async () => (await Node1.MeshNet("endpoint", "ls")).Output, rows => !rows.Contains(Node3.Name, StringComparison.Ordinal));
        }
        finally
        {
            await Node3.Exec("sh", "-c", End);
            _ = (await Lab.Script("start", ["3", LabHost.DockerDaemon])).Output;
        }
    }

    private Task<CommandResult> Podman(params string[] arguments) => Node3.Exec([.. Program.Split(' '), .. arguments]);
}
