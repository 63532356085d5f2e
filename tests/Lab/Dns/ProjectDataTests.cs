namespace MeshNet.Lab.Tests;

/// <summary>Which database stores a client's writes, when several answer to the name db.</summary>
public sealed class ProjectDataTests(DockerLab lab) : LabTest(lab)
{
    private const string File = """
        version: "2.4"
        services:
          app: {image: lab, command: sleep 100000, stop_signal: SIGKILL, networks: [default, proxy]}
          store:
            image: lab
            command: redis-server --protected-mode no
            stop_signal: SIGKILL
            volumes: ["data:/data"]
            networks: {NETWORK: {aliases: [db]}}
        volumes: {data: {}}
        networks: {proxy: {external: true}}
        """;

    [Fact]
    public async Task A_project_keeps_its_database_beside_those_of_others_also_while_it_is_stopped()
    {
        await CreateNetworkEverywhere("proxy");
        await Compose(Node2, "wiki", "proxy", "up -d");
        await Compose(Node1, "shop", "default", "up -d");
        string app = await Find(Node1, "shop", "app");
        string own = await Find(Node1, "shop", "store");
        await Eventually.Prints(
            "the wiki is there", () => Node1.In(app, "redis-cli", "-h", "db.proxy", "ping"), IsPong);
        await AllWritesReach(Node1, app, Node1, own);

        // Docker's resolver knows this one too, and would prefer it.
        await Compose(Node1, "blog", "proxy", "up -d");
        await AllWritesReach(Node1, app, Node1, own);
        await AllWritesReach(Node2, await Find(Node2, "wiki", "app"), Node2, await Find(Node2, "wiki", "store"));

        _ = (await Node1.Docker("stop", own)).Output;
        await HasNoDatabase(Node1, app);
        (await Node1.MeshNet("trace", app, "db:6379")).Complains("own project");
        _ = (await Lab.Script("stop", ["1", LabHost.MeshNetDaemon])).Output;
        _ = (await Lab.Script("start", ["1", LabHost.MeshNetDaemon])).Output;
        await HasNoDatabase(Node1, app);
        await Compose(Node1, "shop", "default", "down -v");
    }

    [Fact]
    public async Task One_file_on_two_hosts_splits_no_clients_writes()
    {
        await CreateNetworkEverywhere("proxy");
        await Node3.RunIdle("client", "--network", "proxy");
        await Compose(Node2, "shop", "proxy", "up -d");
        string app = await Find(Node2, "shop", "app");
        string store = await Find(Node2, "shop", "store");
        await AllWritesReach(Node3, "client", Node2, store);

        await Compose(Node1, "shop", "proxy", "up -d");
        await Eventually.Becomes(
            "the check fails",
            () => Node3.MeshNet("status", "--check"),
            check => !check.Ok && check.Stdout.Contains("[compose-data-split]", StringComparison.Ordinal));
        await AllWritesReach(Node1, app, Node1, store);
        await AllWritesReach(Node2, app, Node2, store);
        await AllWritesReach(Node3, "client", Node2, store);

        _ = (await Node2.Docker("stop", store)).Output;
        await HasNoDatabase(Node2, app);
        await HasNoDatabase(Node3, "client");
        (await Node3.MeshNet("trace", "client", "db:6379")).Complains($"{Node2.Name} has the oldest copy");

        await Compose(Node2, "shop", "proxy", "down -v");
        await AllWritesReach(Node3, "client", Node1, store);
        await Compose(Node1, "shop", "proxy", "down -v");
    }

    private static bool IsPong(string answer) => answer == "PONG";

    private static async Task AllWritesReach(LabHost host, string client, LabHost keeper, string database)
    {
        await Eventually.Prints("a database answers", () => host.In(client, "redis-cli", "-h", "db", "ping"), IsPong);
        string key = $"{Guid.NewGuid()}";
        _ = (await host.In(client, "sh", "-ec", $"for i in $(seq 20); do redis-cli -h db incr {key}; done")).Output;
        Assert.Equal("20", (await keeper.In(database, "redis-cli", "get", key)).Output);
    }

    private static async Task HasNoDatabase(LabHost host, string client) => await Eventually.Prints(
        "db does not resolve",
        () => host.In(client, "dig", "db"),
        answer => answer.Contains("ANSWER: 0", StringComparison.Ordinal));

    private static async Task<string> Find(LabHost host, string project, string service) =>
        (await host.Docker("ps", "--format", "{{.Names}}", "--filter", $"name={project}.{service}")).Output;

    private static async Task Compose(LabHost host, string project, string network, string command)
    {
        string[] line = [host.Compose, "-p", project, "-f", "-", .. command.Split(' ')];
        _ = (await host.Exec(Command.DefaultTimeout, line, input: File.Replace("NETWORK", network))).Output;
    }
}
