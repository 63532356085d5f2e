namespace MeshNet.Lab.Tests;

/// <summary>The manual's recipe for updating a Compose service, under load, with no HEALTHCHECK.</summary>
public sealed class UpdateTests(DockerLab lab) : LabTest(lab)
{
    /// <summary>The server needs 3 s to start, and outlives its stop signal by 1 s.</summary>
    private const string Project = """
        version: "2.4"
        services:
          web:
            image: lab
            command: sh -c 'echo VERSION >/tmp/v; sleep 3; httpd -h /tmp; trap "sleep 1; exit" TERM; sleep 999 & wait'
            networks: [demo]
            labels: {meshnet.vip: "true", meshnet.ingress: "8100:80"}
        networks: {demo: {external: true}}
        """;

    private const string Load = """
        until [ -e /tmp/end ]; do
          for server in "$@"; do busybox wget -Y off -qO- "http://$server/v" 2>&1; done
          sleep 0.1
        done
        """;

    [Fact]
    public async Task The_recipe_for_Compose_loses_no_request()
    {
        await CreateNetworkEverywhere("demo");
        await Node3.RunIdle("client", "--network", "demo");
        string[] servers = ["tasks.web", "web", $"{Node3.Address}:8100"];
        await Run("old", "docker compose -p shop -f shop.yml up -d");
        await AllAnswer(servers, "old");

        Task<CommandResult> load = Node3.In("client", ["sh", "-c", Load, "load", .. servers]);
        string guide = await File.ReadAllTextAsync($"{DockerLab.RepositoryRoot()}/docs/guides/compose/README.md");
        await Run("new", guide.Split("## Update a service")[1].Split("```")[1].Split('\n', 2)[1]);
        _ = (await Node3.In("client", "touch", "/tmp/end")).Output;

        Assert.Equal(["old", "new"], (await load).Lines.Distinct());
        await Run("new", "docker compose -p shop -f shop.yml down");
    }

    private async Task AllAnswer(string[] servers, string version)
    {
        foreach (string server in servers)
        {
            await Eventually.Prints(
                $"{server} answers",
                () => Node3.In("client", "busybox", "wget", "-Y", "off", "-qO-", $"http://{server}/v"),
                page => page == version);
        }
    }

    private async Task Run(string version, string commands)
    {
        string script = $"cd /tmp; cat >shop.yml\n{commands.Replace("docker compose", Node1.Compose)}";
        string file = Project.Replace("VERSION", version);
        _ = (await Node1.Exec(Command.DefaultTimeout, ["sh", "-ec", script], input: file)).Output;
    }
}
