namespace MeshNet.Lab.Tests;

/// <summary>The same container names on several hosts.</summary>
public sealed class ReplicaTests(DockerLab lab) : LabTest(lab)
{
    private const string Project = """
        version: "2.4"
        services:
          web:
            image: lab
            command: sleep 100000
            stop_signal: SIGKILL
          db:
            image: lab
            command: sleep 100000
            container_name: shop-database-1
        networks:
          default:
            driver: meshnet
            ipam: {driver: meshnet}
        """;

    [Fact]
    public async Task An_unchanged_compose_project_runs_on_several_hosts_and_scales()
    {
        string name = await StartReplicas();

        Assert.Equal(await Node2.AddressOf(name, "shop_default"), await Resolve(Node2, name, "nearest.web"));
        string replica = await Node1.AddressOf(name, "shop_default");
        Assert.Equal($"{name}.docker-node1.shop_default.", (await Node2.In(name, "dig", "+short", "-x", replica)).Output);
        Assert.Equal(replica, await Resolve(Node2, name, $"{name}.docker-node1.shop_default.meshnet.internal"));
        Assert.DoesNotContain("conflict", await Node3.Status(), StringComparison.Ordinal);

        _ = (await Node2.Docker("pause", name)).Output;
        await Node2.RunIdle("client", "--network", "shop_default");
        await Eventually.Prints("without a healthy one here, all", () => Node2.In("client", "dig", "+short", "nearest.web"), text => text.Split('\n').Length == 2);
        _ = (await Node2.Docker("unpause", name)).Output;
    }

    [LongFact]
    public async Task Compose_recreates_replicas_and_a_typed_name_stays_unique()
    {
        string name = await StartReplicas();
        _ = (await Compose(Node2, "up", "-d", "--force-recreate", "web")).Output;
        string again = await Node2.AddressOf(name, "shop_default");
        await Eventually.Prints("the new replica has the name", () => Node1.In(name, "dig", "+short", $"{name}.docker-node2"), text => text == again);

        _ = (await Compose(Node1, "up", "-d", "db")).Output;
        await Eventually.Prints("the second host knows db", () => Node2.In(name, "dig", "+short", "db"), text => text.Length > 0);
        (await Compose(Node2, "up", "-d", "db")).Complains(
            "endpoint with name shop-database-1 already exists in network shop_default, on host docker-node1",
            "remove container_name");
        (await Node3.Docker("run", "--rm", "--name", name, "--network", "shop_default", "lab", "true")).Complains($"endpoint with name {name} already exists");
    }

    [LongFact]
    public async Task A_service_with_a_volume_on_each_host_is_a_problem_until_a_label_says_that_this_is_meant()
    {
        const string Volumes = """
            version: "2.4"
            x-idle: &idle {image: lab, command: sleep 100000, stop_signal: SIGKILL}
            services:
              named: {<<: *idle, volumes: ["data:/data"], labels: {meshnet.separate-data: "MEANT"}}
              bound: {<<: *idle, volumes: ["/var/lib/docker/bound:/my data/"], labels: {meshnet.separate-data: "MEANT"}}
              file: {<<: *idle, volumes: ["/var/lib/docker/file:/file"], labels: {meshnet.separate-data: "MEANT"}}
              stateless: {<<: *idle, volumes: ["data:/data:ro", "/tmp:/memory", "/dev/null:/device"]}
            volumes: {data: {}}
            networks: {default: {driver: meshnet, ipam: {driver: meshnet}}}
            """;
        await Up(Node1, meant: "false");
        await Up(Node2, meant: "false");

        (string status, _) = await Eventually.Becomes(
            "a third host names the services", Status, text => text.Split("[compose-data-split]").Length == 4);
        Assert.Contains("shop/named has separate data on each of docker-node1, docker-node2", status);
        Assert.Contains("shop/bound has", status);
        Assert.Contains("shop/file has", status);

        await Up(Node2, meant: "true");

        await Eventually.Becomes("the problems end", Status, text => !text.Contains("compose-data-split"));
        await Eventually.Prints("all is well", () => Node2.MeshNet("status", "--check"), _ => true);

        async Task<string> Status() => (await Node3.MeshNet("status")).Stdout;

        async Task Up(LabHost host, string meant)
        {
            _ = (await host.Exec("touch", "/var/lib/docker/file")).Output;
            string[] command = [Node1.Compose, "-p", "shop", "-f", "-", "up", "-d"];
            _ = (await host.Exec(Command.DefaultTimeout, command, input: Volumes.Replace("MEANT", meant))).Output;
        }
    }

    [LongFact]
    public async Task Clients_stay_with_their_copy_through_down_and_a_prune_until_its_volume_is_removed()
    {
        const string Shop = """
            version: "2.4"
            x-idle: &idle {image: lab, command: sleep 100000, stop_signal: SIGKILL}
            services: {db: {<<: *idle, volumes: ["kept:/data"]}}
            volumes: {kept: {}}
            networks: {default: {driver: meshnet, ipam: {driver: meshnet}}}
            """;
        string first = await Up(Node1);
        await Eventually.Prints("it is mirrored", () => Node3.Docker("network", "inspect", "shop_default"), _ => true);
        await Node3.RunIdle("far", "--network", "shop_default");
        await Up(Node2);
        await Node2.RunIdle("near", "--network", "shop_default");
        await StatusHas("on each of docker-node1, docker-node2");
        Assert.Equal(first, await Resolve(Node3, "far", "db"));

        await Run(Node1, "down");
        await StatusHas("docker-node1 (only the volume shop_kept, so its clients get no answer), docker-node2");
        Assert.Empty(await Resolve(Node3, "far", "db"));
        first = await Up(Node1);
        await Eventually.Becomes("the far client is back", () => Resolve(Node3, "far", "db"), text => text == first);

        await Run(Node2, "stop");
        _ = (await Node2.Docker("container", "prune", "-f")).Output;
        await StatusHas("docker-node1, docker-node2 (only the volume shop_kept");
        Assert.Empty(await Resolve(Node2, "near", "db"));

        _ = (await Node2.Docker("volume", "rm", "shop_kept")).Output;
        await Eventually.Becomes("the near client moves", () => Resolve(Node2, "near", "db"), text => text == first);
        await Eventually.Prints("all is well", () => Node3.MeshNet("status", "--check"), _ => true);

        Task StatusHas(string part) => Eventually.Becomes(
            $"status says '{part}'", async () => (await Node3.MeshNet("status")).Stdout, text => text.Contains(part));

        async Task Run(LabHost host, params string[] command) => _ = (await host.Exec(
            Command.DefaultTimeout, [Node1.Compose, "-p", "shop", "-f", "-", .. command], input: Shop)).Output;

        async Task<string> Up(LabHost host)
        {
            await Run(host, "up", "-d");
            string id = (await host.Docker("ps", "-q", "--filter", "label=com.docker.compose.service=db")).Output;
            return await host.AddressOf(id, "shop_default");
        }
    }

    [Fact]
    public async Task A_network_with_shared_names_has_one_name_on_every_host()
    {
        await CreateNetworkEverywhere("kamal", "-o", "names=shared");
        await Task.WhenAll(Node1.RunIdle("proxy", "--network", "kamal"), Node2.RunIdle("proxy", "--network", "none", "--label", "meshnet.network=kamal"));

        await Eventually.Prints("the name gives both", () => Node1.In("proxy", "dig", "+short", "proxy"), text => text.Split('\n').Length == 2);
        Assert.Equal(await Node1.AddressOf("proxy", "kamal"), await Resolve(Node2, "proxy", "proxy.docker-node1"));
        Assert.Contains("it works", (await Node3.MeshNet("trace", "proxy.docker-node1", "proxy.docker-node2")).Output, StringComparison.Ordinal);
    }

    /// <returns>The name of the first replica, which depends on the version of Compose.</returns>
    private async Task<string> StartReplicas()
    {
        _ = (await Compose(Node1, "up", "-d", "--scale", "web=2", "web")).Output;
        _ = (await Compose(Node2, "up", "-d", "web")).Output;
        string first = (await Node2.Docker("ps", "--format", "{{.Names}}")).Output;
        await Eventually.Prints("the service gives all replicas", () => Node2.In(first, "dig", "+short", "web"), text => text.Split('\n').Length == 3);
        Assert.Equal(await Node1.AddressOf(first, "shop_default"), await Resolve(Node2, first, $"{first}.docker-node1"));
        return first;
    }

    private static async Task<string> Resolve(LabHost host, string container, string name) => (await host.In(container, "dig", "+short", name)).Output;

    private Task<CommandResult> Compose(LabHost host, params string[] command) =>
        host.Exec(Command.DefaultTimeout, [Node1.Compose, "-p", "shop", "-f", "-", .. command], input: Project);
}
