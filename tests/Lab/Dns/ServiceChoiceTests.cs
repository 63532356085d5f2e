using System.Text.Json.Nodes;

namespace MeshNet.Lab.Tests;

/// <summary><c>meshnet service</c>, judged by the database that stores a client's writes.</summary>
public sealed class ServiceChoiceTests(DockerLab lab) : LabTest(lab)
{
    private const string File = """
        version: "2.4"
        services:
          db:
            image: linked
            command: redis-server --protected-mode no
            restart: always
            stop_signal: SIGKILL
            volumes: ["data:/link/data/"]
            labels: {meshnet.ingress: "6380:6379"}
          app:
            image: lab
            command: sh -c "while :; do redis-cli -h db incr orders; sleep 0.1; done"
            restart: always
            stop_signal: SIGKILL
        volumes: {data: {}}
        networks: {default: {name: yard, external: true}}
        """;

    [Fact]
    public async Task Clients_follow_a_promotion_also_on_the_old_primarys_host_when_it_returns()
    {
        await CreateNetworkEverywhere("yard");
        await Node3.RunIdle("client", "--network", "yard");
        await Compose(Node1, "shop", "up -d");
        await WritesReach(Node1, "shop");
        await Compose(Node2, "shop", "up -d db");
        await StatusHas(Node3, $"'meshnet service use shop/db {Node1.Name}'");

        _ = (await Lab.Script("crash", ["1"])).Output;
        await StatusHas(Node3, $"'meshnet service use shop/db {Node2.Name}'");
        await StatusHas(Node3, $"{Node1.Name} (dead, so its clients get no answer)");
        Assert.Contains("but that host is dead", (await Node3.MeshNet("ingress", "ls")).Output);
        string answer = (await Node3.MeshNet("service", "use", "db", Node2.Name)).Output;
        Assert.Contains($"Not confirmed by {Node1.Name}", answer);
        await WritesReach(Node2, "shop");

        _ = (await Lab.Script("boot", ["1"])).Output;
        string standby = await Find(Node2, "shop");
        await Eventually.Prints(
            "the returned host's application writes to the standby",
            () => Node2.In(standby, "redis-cli", "get", "orders"),
            orders => orders.Length > 0,
            TimeSpan.FromSeconds(40));
        Assert.Equal("", (await Node1.In(await Find(Node1, "shop"), "redis-cli", "get", "orders")).Output);
        JsonNode row = JsonNode.Parse((await Node1.MeshNet("service", "inspect", "shop/db", "--json")).Output)![0]!;
        Assert.Equal(Node2.Name, (string?)row["Service"]!["ChosenHost"]);

        await Compose(Node1, "shop", "down -v");
        await Compose(Node2, "shop", "down -v");
        _ = (await Node3.MeshNet("service", "forget", "shop/db")).Output;
    }

    [Fact]
    public async Task A_name_of_two_projects_leads_nowhere_until_the_client_names_one()
    {
        await CreateNetworkEverywhere("yard");
        await Node3.RunIdle("client", "--network", "yard", "--network-alias", "*.app.test");
        await Compose(Node1, "blog", "up -d db");
        await WritesReach(Node1, "blog");
        await Compose(Node2, "wiki", "up -d db");
        await WritesReach(Node2, "wiki", "db.wiki");

        Assert.Contains("NXDOMAIN", (await Node3.In("client", "dig", "db")).Output);
        await StatusHas(Node3, "one of db.blog, db.wiki");
        await StatusHas(Node2, "[ingress-port-conflict]");
        (await Node3.MeshNet("service", "use", "db", "--all")).Complains("blog/db, wiki/db");
        (await Node3.MeshNet("service", "use", "blog/db", Node2.Name)).Complains($"give one of {Node1.Name}");
        string covered = (await Node1.In(await Find(Node1, "blog"), "dig", "+short", "a.b.app.test")).Output;
        Assert.Equal(await Node3.AddressOf("client", "yard"), covered);

        await Compose(Node2, "wiki", "stop");
        await Eventually.Prints("it stays listed", () => Node3.MeshNet("service", "ls"), text => text.Contains("0/1"));
        string inspected = (await Node3.MeshNet("service", "inspect", "wiki/db")).Output;
        Assert.Contains("own project first, but no container of wiki/db runs", inspected);
        Assert.Contains("NXDOMAIN", (await Node3.In("client", "dig", "db")).Output);
        await Compose(Node2, "wiki", "down -v");
        await WritesReach(Node1, "blog");
        await Compose(Node1, "blog", "down -v");
    }

    private static async Task StatusHas(LabHost host, string part) => await Eventually.Becomes(
        $"status says {part}",
        async () => (await host.MeshNet("status", "--full")).Stdout,
        text => text.Contains(part),
        TimeSpan.FromSeconds(40));

    private static async Task<string> Find(LabHost host, string project) =>
        (await host.Docker("ps", "--format", "{{.Names}}", "--filter", $"name={project}.db")).Output;

    private static async Task Compose(LabHost host, string project, string command)
    {
        const string Image = "docker run --name linking --network none lab ln -s /var /link "
            + "&& docker commit linking linked && docker rm linking";
        _ = (await host.Exec("sh", "-c", $"docker image inspect linked || {{ {Image}; }}")).Output;
        string[] line = [host.Compose, "-p", project, "-f", "-", .. command.Split(' ')];
        _ = (await host.Exec(Command.DefaultTimeout, line, input: File)).Output;
    }

    private async Task WritesReach(LabHost keeper, string project, string name = "db")
    {
        string key = Guid.NewGuid().ToString("N");
        await Eventually.Prints(
            "a database answers", () => Node3.In("client", "timeout", "2", "redis-cli", "-h", name, "ping"), IsPong);
        string writes = $"for i in $(seq 9); do redis-cli -h {name} incr {key}; done";
        _ = (await Node3.In("client", "sh", "-ec", writes)).Output;
        Assert.Equal("9", (await keeper.In(await Find(keeper, project), "redis-cli", "get", key)).Output);

        static bool IsPong(string answer) => answer == "PONG";
    }
}
