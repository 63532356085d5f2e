namespace MeshNet.Lab.Tests;

/// <summary>
/// <c>meshnet service update</c> under load. The server has no HEALTHCHECK, takes 2 s to start, and dies at its stop
/// signal.
/// </summary>
public sealed class UpdateTests(DockerLab lab) : LabTest(lab)
{
    private const string Project = """
        version: "2.4"
        services:
          web:
            image: lab
            command: sh -c 'COMMAND'
            restart: unless-stopped
            stop_signal: SIGKILL
            networks: [demo]
            labels:
              meshnet.vip: "true"
              meshnet.ingress: "8100:80"
              traefik.enable: "true"
              traefik.http.routers.web.rule: PathPrefix(`/`)
              traefik.http.services.web.loadbalancer.server.port: "80"
            MORE
        networks: {demo: {external: true}}
        """;

    private string[] Compose => [Node1.Compose, "-p", "shop", "-f", "/tmp/shop.yml"];

    [Fact]
    public async Task An_update_loses_no_request_and_one_that_fails_leaves_the_old_container()
    {
        Clients clients = await Prepare(new(Node3));
        await clients.Start("old");

        await Write("echo no database; exit 3");
        CommandResult exited = await Update();
        exited.Complains("shop/web was not updated", "has exited");
        Assert.Contains("| no database", exited.Stdout, StringComparison.Ordinal);

        await Write("exec httpd -f -p 81");
        (await Update("--timeout", "3s")).Complains("shop/web was not updated", "does not listen on 80/tcp after 3 s");

        await Write(Serve("new"));
        Assert.Contains("updated shop/web on this host", (await Update()).Output, StringComparison.Ordinal);

        Assert.Equal(["old", "new"], await clients.Stop());
        Assert.Single(await Containers());
    }

    [LongFact]
    public async Task An_unhealthy_container_and_an_interrupt_are_undone()
    {
        Clients clients = await Prepare(new(Node3));
        string[] old = await Containers();
        await clients.Start("old");

        await Write(Serve("sick"), "healthcheck: {test: 'false', interval: 1s, retries: 1}");
        (await Update("--timeout", "6s")).Complains("is unhealthy after 6 s");
        Assert.Equal(old, await Containers());
        Assert.Equal(["old"], await clients.Stop());

        // The signal comes after the new container has got requests. Without job control, a shell's job ignores it.
        await clients.Start("old");
        await Write(Serve("new"));
        const string Interrupt = """
            set -m; meshnet service update web -- "$@" >/tmp/update.log & set +m
            for n in $(seq 600); do grep -q 'cached names' /tmp/update.log && break; sleep 0.1; done
            kill -INT $!; wait $!
            """;
        CommandResult interrupted =
            await Node1.Exec(TimeSpan.FromMinutes(2), ["bash", "-c", Interrupt, "-", .. Compose]);

        Assert.Equal(1, interrupted.ExitCode);
        interrupted.Complains("shop/web was not updated", "interrupted");
        Assert.Equal(old, await Containers());
        Assert.Subset(new HashSet<string>(["old", "new"]), (await clients.Stop()).ToHashSet());
        await clients.Get("old");
    }

    [LongFact]
    public async Task A_service_with_data_is_refused_until_it_is_declared_to_have_replicas()
    {
        const string Data = "volumes: [/data]";
        Clients clients = await Prepare(new(Node3), Data);
        string[] old = await Containers();
        await Write(Serve("new"), Data);

        (await Update()).Complains("keeps data in /data", "meshnet service use shop/web --all");
        Assert.Equal(old, await Containers());

        _ = (await Node1.MeshNet("service", "use", "shop/web", "--all")).Output;
        _ = (await Update()).Output;
        await clients.Get("new");
        _ = (await Node1.MeshNet("service", "forget", "shop/web")).Output;
    }

    [LongFact]
    public async Task A_service_that_names_no_port_must_listen_where_it_did()
    {
        const string Script = """
            echo '{services: {app: {image: lab, init: true, command: "httpd -f -p $PORT", networks: [demo]}},
              networks: {demo: {external: true}}}' >/tmp/shop.yml
            """;
        await CreateNetworkEverywhere("demo");
        _ = (await Node1.Exec("sh", "-c", Script)).Output;
        _ = (await Node1.Exec(["env", "PORT=80", .. Compose, "up", "-d"])).Output;
        await Eventually.Prints(
            "it listens", () => Node1.Exec([.. Compose, "exec", "-T", "app", "netstat", "-ltn"]), IsAt80);

        (await UpdateTo(81)).Complains("was not updated", "does not listen on the former port 80/tcp");
        Assert.Contains("updated shop/app", (await UpdateTo(80)).Output, StringComparison.Ordinal);

        static bool IsAt80(string sockets) => sockets.Contains(":80 ", StringComparison.Ordinal);

        Task<CommandResult> UpdateTo(int port) => Node1.Exec(
            TimeSpan.FromMinutes(3),
            ["env", $"PORT={port}", "meshnet", "service", "update", "app", "--timeout", "5s", "--", .. Compose]);
    }

    [TraefikFact(isLong: true)]
    public async Task An_update_loses_no_request_through_Traefik()
    {
        Clients clients = await Prepare(new(Node3, "traefik"), before: () => Node3.Docker(
            "run", "-d", "--name", "traefik", "--network", "demo", "-v", "/run/meshnet/docker-api:/mesh:ro",
            "-v", $"{TraefikFactAttribute.Program}:/traefik:ro", "lab", "/traefik", "--entrypoints.web.address=:80",
            "--providers.docker.endpoint=unix:///mesh/docker.sock", "--providers.docker.exposedbydefault=false",
            "--global.checknewversion=false"));
        await clients.Start("old");

        await Write(Serve("new"));
        _ = (await Update()).Output;

        Assert.Equal(["old", "new"], await clients.Stop());
    }

    private static string Serve(string version) => $"echo {version} >/tmp/v; sleep 2; exec httpd -f -h /tmp";

    private async Task<Clients> Prepare(Clients clients, string more = "", Func<Task<CommandResult>>? before = null)
    {
        await CreateNetworkEverywhere("demo");
        await Node3.RunIdle("client", "--network", "demo");
        _ = before is null ? "" : (await before()).Output;
        await Write(Serve("old"), more);
        _ = (await Node1.Exec([.. Compose, "up", "-d"])).Output;
        await clients.Get("old");
        return clients;
    }

    private async Task Write(string command, string more = "")
    {
        string file = Project.Replace("COMMAND", command).Replace("MORE", more);
        _ = (await Node1.Exec(Command.DefaultTimeout, ["sh", "-c", "cat >/tmp/shop.yml"], input: file)).Output;
    }

    private Task<CommandResult> Update(params string[] options) =>
        Node1.Exec(TimeSpan.FromMinutes(3), ["meshnet", "service", "update", "web", .. options, "--", .. Compose]);

    private async Task<string[]> Containers() => (await Node1.Docker("ps", "-aq", "--filter", "name=shop")).Lines;
}
