using System.Text.Json.Nodes;

namespace MeshNet.Lab.Tests;

/// <summary>Services and WireGuard clients through the Docker and Compose commands that people run daily.</summary>
public sealed class EverydayCommandTests(DockerLab lab) : LabTest(lab)
{
    private const string Project = """
        services:
          web:
            image: lab
            command: httpd -f -h /var/www
            stop_grace_period: 0s
            labels: {meshnet.service: web, meshnet.vip: "true", meshnet.ingress: "8000:80", traefik.enable: "true"}
        networks:
          default: {name: demo, external: true}
        """;

    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(30);

    [Fact]
    public async Task A_label_gives_a_virtual_IP_whose_rules_leave_a_client_with_the_network()
    {
        await CreateNetworkEverywhere("demo", "--internal");
        await Node1.RunIdle("client", "--network", "demo");
        await Serve(Node2, "web1", "--network", "none", "-l", "meshnet.network=demo", "-l", "meshnet.vip=web");
        string vip = await VirtualIp();
        await Resolves("web", vip);
        await Answers(vip);

        await Serve(Node3, "web2", "--network", "demo", "-l", "meshnet.service=web", "-l", "meshnet.vip=true");
        _ = (await Node2.Docker("rm", "-f", "web1")).Output;
        await Answers(vip);

        string[] tables = [$"--net={await Node1.NetworkNamespaceOf("client")}", "nft", "list", "tables"];
        Assert.Contains("meshnet-services", (await Command.Run("nsenter", tables)).Output, StringComparison.Ordinal);
        _ = (await Node1.Docker("network", "disconnect", "demo", "client")).Output;
        await Eventually.Prints(
            "no table of ours is left",
            () => Command.Run("nsenter", tables),
            left => !left.Contains("meshnet", StringComparison.Ordinal));
    }

    [Fact]
    public async Task An_alias_that_is_a_public_name_hides_only_its_addresses()
    {
        await CreateNetworkEverywhere("demo");
        await Node1.RunIdle("client", "--network", "demo");
        await Node2.RunIdle("front", "--network", "demo", "-l", "meshnet.service=outside.example,private.example");

        await Resolves("outside.example", await Node2.AddressOf("front", "demo"));
        Assert.NotEmpty((await Node1.In("client", "dig", "+short", "TXT", "outside.example")).Output);
        Assert.Empty((await Node1.In("client", "dig", "+short", "AAAA", "outside.example")).Output);
        string unknown = (await Node1.In("client", "dig", "TXT", "private.example")).Output;
        Assert.Contains("status: NOERROR", unknown, StringComparison.Ordinal);
    }

    [LongFact]
    public async Task A_virtual_IP_that_a_full_network_cannot_give_is_reported()
    {
        await CreateNetworkEverywhere("demo", "--subnet", "10.99.0.0/30");
        await Node1.RunIdle("client", "--network", "demo");
        _ = (await Node1.Docker("create", "--network", "demo", "-l", "meshnet.vip=web", "lab", "true")).Output;

        await Eventually.Becomes(
            "status names the service",
            () => Node1.MeshNet("status"),
            status => status.Stdout.Contains("service web has no virtual IP in network demo", StringComparison.Ordinal),
            s_timeout);
    }

    [ComposeFact]
    public async Task A_job_gets_no_traffic_and_the_virtual_IP_stays_through_Composes_commands()
    {
        await CreateNetworkEverywhere("demo");
        await Serve(Node1, "client", "--network", "demo", "-l", "meshnet.allow=from:web tcp/80");
        await Compose("up -d");
        string vip = await VirtualIp();
        await Compose("run -d --name job web sleep 1000");
        await Eventually.Prints(
            "the policy admits the job", () => Node2.In("job", "curl", "-sfm2", "client/cgi-bin/hello"), _ => true);

        await Resolves("job", await Node2.AddressOf("job", "demo"));
        await Resolves("tasks.web", await Node2.AddressOf("shop-web-1", "demo"));
        string api = await HostSocket.Get($"{Node1.Root}/run/meshnet/docker-api/docker.sock", "/containers/json");
        JsonArray listed = JsonNode.Parse(api)!.AsArray();
        Assert.Equal(["/client", "/shop-web-1"], listed.Select(one => $"{one!["Names"]![0]}").Order());
        Assert.All(listed, one => Assert.NotNull(one!["ImageID"]));

        await Compose("stop");
        await Resolves("web", "");
        string[] steps = ["start", "up -d --scale web=2", "up -d --force-recreate", "restart", "pause;unpause"];
        foreach (string step in steps.Append("kill;rm -f;create;start").Append("down --remove-orphans;up -d"))
        {
            await Compose(step);
            await Resolves("web", vip);
            await Answers(vip);
            await Answers($"{Node3.Address}:8000");
        }

        await Compose("stop;run -d --use-aliases --name debug web");
        await Resolves("tasks.web", await Node2.AddressOf("debug", "demo"));
    }

    [LongFact]
    public async Task A_client_outlives_a_prune_and_the_loss_of_its_first_network()
    {
        await CreateNetworkEverywhere("first", "--ipv6");
        await CreateNetworkEverywhere("shop_default");
        CommandResult added =
            await Node1.MeshNet("client", "add", "laptop", "--network=first,shop_default", "--ttl=1h");
        Assert.Contains("--no-dns", added.Stderr, StringComparison.Ordinal);
        CommandResult phone = await Node1.MeshNet("client", "add", "phone", "--network=first", "--ttl=1h", "--no-dns");
        Assert.DoesNotContain("DNS", phone.Output + phone.Stderr, StringComparison.Ordinal);
        string file = $"{Node3.Root}/tmp/laptop.conf";
        await File.WriteAllTextAsync(file, added.Stdout);
        _ = (await Laptop("up", file)).Output;
        try
        {
            Assert.Contains("first", (await Node2.Docker("system", "prune", "-f")).Output, StringComparison.Ordinal);
            await Eventually.Becomes("the networks are back", Node2.Networks, all => all.Length == 2, s_timeout);
            await Serve(Node2, "web1", "--network", "shop_default", "-l", "meshnet.vip=web");
            await Fetches("web.shop_default");

            CommandResult removed = await Node2.MeshNet("network", "rm", "first");
            Assert.Equal("first", removed.Output);
            Assert.Matches("(?s)laptop loses network first.*phone is removed", removed.Stderr);
            await Eventually.Becomes("the network is gone", Node1.Networks, all => all.Length == 1);
            await Fetches("web");
            // Android sends from its first address, whatever the destination.
            await Fetches("web1", "--interface", added.Stdout.Split("Address = ")[1].Split('/')[0]);
        }
        finally
        {
            await Laptop("down");
            await Node1.MeshNet("client", "rm", "laptop");
            await Node1.MeshNet("client", "rm", "phone");
        }

        Task<CommandResult> Laptop(params string[] command) => Lab.Script("device", ["3", "laptop", .. command]);

        Task<string> Fetches(string server, params string[] options) => Eventually.Prints(
            $"the laptop reaches {server}",
            () => Laptop(["run", "curl", "-sSfm2", .. options, $"{server}/cgi-bin/hello"]),
            _ => true,
            s_timeout);
    }

    private static async Task Serve(LabHost host, string name, params string[] options) =>
        _ = (await host.Docker(["run", "-d", "--name", name, .. options, "lab", "httpd", "-fh", "/var/www"])).Output;

    /// <param name="commands">Separated by semicolons.</param>
    private async Task Compose(string commands)
    {
        await File.WriteAllTextAsync($"{Node2.Root}/tmp/jobs.yml", Project);
        string[] compose = [ComposeFactAttribute.Program!, "-p", "shop", "-f", "/tmp/jobs.yml"];
        foreach (string command in commands.Split(';'))
        {
            _ = (await Node2.Exec([.. compose, .. command.Split(' ')])).Output;
        }
    }

    private async Task<string> VirtualIp()
    {
        return Read(await Eventually.Prints(
            "web has a virtual IP", () => Node1.MeshNet("network", "inspect", "demo"), json => Read(json).Length > 0));

        static string Read(string json) => $"{JsonNode.Parse(json)![0]!["Mesh"]!["VirtualIPs"]!["web"]}";
    }

    private Task<string> Resolves(string name, string address) => Eventually.Prints(
        $"{name} resolves to '{address}'", () => Node1.In("client", "dig", "+short", name), found => found == address);

    private Task<string> Answers(string server) => Eventually.Prints(
        $"{server} answers 20 requests in a row",
        () => Node1.In("client", "sh", "-ec", $"for i in $(seq 20); do curl -sSfm2 {server}/cgi-bin/hello; done"),
        _ => true,
        s_timeout);
}
