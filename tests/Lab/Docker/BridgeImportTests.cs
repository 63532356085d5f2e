using System.Text.Json;

namespace MeshNet.Lab.Tests;

/// <summary>
/// Hosts that are in use move a hand-made bridge into the mesh, and back, without an edit to any file.
/// </summary>
public sealed class BridgeImportTests(DockerLab lab) : LabTest(lab)
{
    private const int Projects = 5;

    private const string Project = """
        version: "2.4"
        services:
          app:
            image: lab
            command: sh -c 'echo ${SITE} >/tmp/index.html; exec httpd -f -h /tmp'
            restart: unless-stopped
            stop_signal: SIGKILL
            networks: {proxy: {aliases: ["${SITE}"]}}
        networks:
          proxy: {external: true}
        """;

    /// <summary>It resolves its own host's sites once, and does not start if one is missing.</summary>
    private static readonly string s_nginx = $$"""
        user root root;
        daemon off;
        pid /tmp/nginx.pid;
        events { }
        http {
            access_log off;
            client_body_temp_path /tmp; proxy_temp_path /tmp; fastcgi_temp_path /tmp; uwsgi_temp_path /tmp;
            scgi_temp_path /tmp;
            resolver 127.0.0.11 valid=1s ipv6=off;
            server {
                listen 80;
                {{string.Concat(Sites(1).Select(site => $"location = /{site} {{ proxy_pass http://{site}/; }} "))}}
                location ~ ^/(.+)$ { proxy_pass http://$1/; }
            }
        }
        """;

    private static readonly string[] s_apply = ["import", "--from", "bridge", "proxy", "--apply"];

    /// <summary>How the progress line of each step begins.</summary>
    private static readonly string[] s_steps =
        ["creating mesh", "stopping", "disconnecting", "waiting", "starting", "comparing"];

    private static readonly string[] s_undoSteps =
        ["stopping", "disconnecting", "removing mesh", "creating bridge", "starting", "comparing"];

    [Fact]
    public Task After_one_command_on_each_host_an_unchanged_proxy_serves_the_projects_of_both() => Cleanly(async () =>
    {
        await Task.WhenAll(SetUp(Node1, Projects), SetUp(Node2, Projects));
        await StartNginx();
        await Serves(Sites(1));

        JsonElement plan = await Plan(Node1);
        Assert.Equal("convert", plan.GetProperty("Action").GetString());
        Assert.Equal(Projects + 1, plan.GetProperty("Containers").GetArrayLength());
        Assert.Empty(await Node1.Networks());

        CommandResult first = await ConvertWithAnyCompose(Node1);
        Assert.Contains("proxy is a mesh network", first.Output, StringComparison.Ordinal);
        await SecondHostIsTold();
        _ = (await ConvertWithAnyCompose(Node2)).Output;
        await Serves([.. Sites(1), .. Sites(2)]);

        _ = (await Compose(Node2, Sites(2)[0], "down")).Output;
        _ = (await Compose(Node2, Sites(2)[0], "up -d")).Output;
        await Serves(Sites(2));
    });

    [Fact]
    public Task A_killed_command_does_not_stop_an_import_that_keeps_order_gateway_and_updates() => Cleanly(async () =>
    {
        // The app ends at once unless the database is ready, which takes that two seconds after each start.
        await Sh(Node1, """
            docker network create --subnet 172.18.0.0/16 proxy
            run='docker run -d --network proxy --stop-signal KILL -l com.docker.compose.project=shop'
            $run --name db -l com.docker.compose.service=db --health-cmd 'curl -sf localhost/passwd' \
              --health-interval 300ms --health-retries 100 lab sh -c 'sleep 2; exec httpd -f -h /etc'
            until docker exec db curl -sf localhost/passwd; do sleep 0.2; done
            $run --name app -l com.docker.compose.depends_on=db:service_healthy:false -p 8072:80 \
              -e SERVER=172.18.0.1:8073 lab sh -c 'curl -sf db/passwd && exec httpd -f -h /etc'
            docker run -d --name local --network host --stop-signal KILL lab httpd -f -p 8073 -h /etc
            """);

        await Interrupt("waiting for container db");
        Assert.Matches(@"import: +proxy: \w+", await Node1.Status());
        Assert.Contains("it is a mesh network already", (await Apply(Node1)).Output, StringComparison.Ordinal);
        _ = (await Node1.In("app", "curl", "-sfm2", "172.18.0.1:8073/passwd")).Output;
        _ = (await Node2.Exec("curl", "-sfm2", $"{Node1.Address}:8072/passwd")).Output;

        await Eventually.Prints(
            "the subnet is reserved", () => Node2.Exec("ip", "route"), all => all.Contains("172.18.0.0/16"));
        await Sh(Node2, "ip route get 172.18.0.9; docker network create newer");
        Assert.DoesNotContain("172.18.", (await Node2.Docker("network", "inspect", "newer")).Output);

        // An updater copies the settings, and starts the successor first.
        await Sh(Node1, """
            body=$(docker inspect db | jq '.[0] | .Config
              + {Image: "busybox", HostConfig, NetworkingConfig: {EndpointsConfig: .NetworkSettings.Networks}}')
            docker rename db old
            curl -fsS --unix-socket /run/docker.sock -H 'Content-Type: application/json' -d "$body" \
              'http://docker/containers/create?name=db'
            docker start db
            docker rm -f old
            """);
        await Eventually.Prints(
            "the successor answers", () => Node1.In("app", "curl", "-sfm1", "db/passwd"), text => text.Length > 0);
    });

    [LongFact]
    public Task A_converted_network_outlives_a_boot_and_a_prune_while_idle_and_can_be_undone() => Cleanly(async () =>
    {
        await Task.WhenAll(SetUp(Node1, 1), SetUp(Node2, 1));
        (string own, string other) = (Sites(1)[0], Sites(2)[0]);
        await ApplyQuietly(Node1);
        await SecondHostIsTold();
        _ = (await Apply(Node2)).Output;

        await Task.WhenAll(Compose(Node1, own, "down"), Compose(Node2, other, "down"));
        _ = (await Node2.Docker("network", "prune", "-f")).Output;
        await Eventually.Becomes("the pruned network is back", Node2.Networks, networks => networks.Contains("proxy"));
        _ = (await Compose(Node1, own, "up -d")).Output;
        _ = (await Compose(Node2, other, "up -d")).Output;
        await Reboot(Node2);
        await Reaches(Node1, other);

        Assert.Contains("stays for docker-node1", await ApplyQuietly(Node2, "--undo"), StringComparison.Ordinal);
        await Reboot(Node2);
        await Eventually.Becomes(
            "only a notice tells of the mesh network",
            Node2.Status,
            status => status.Contains("import-undone") && !status.Contains("problem:"));
        await Reaches(Node2, other);
        await Eventually.Prints(
            "the first host is told",
            () => Node1.MeshNet([.. s_apply[..^1], "--undo"]),
            text => !text.Contains("stays"));
        await ApplyQuietly(Node1, "--undo");
        await Reaches(Node1, own);
        await Eventually.Becomes(
            "the mesh network is gone", () => Node2.AskMesh("networks"), rows => !rows.Contains("proxy"));
        await Eventually.Becomes("the notice has ended", Node2.Status, status => !status.Contains("proxy"));
    });

    [LongTheory]
    [InlineData("--label=team=blue")]
    [InlineData("--internal")]
    public Task Settings_and_addresses_carry_over_without_a_restart(string flag) => Cleanly(async () =>
    {
        await Sh(Node1, $"""
            docker network create {flag} --ipv6 --subnet 172.18.0.0/24 --subnet fd00:71::/64 proxy
            docker run -d --name web --network proxy --network-alias www --ip 172.18.0.9 --ip6 fd00:71::9 -p 8071:80 \
              --stop-signal KILL lab sh -c 'echo www >/tmp/index.html; exec httpd -f -h /tmp'
            docker run -d --name job --rm --network proxy --ip 172.18.0.3 --ip6 fd00:71::3 lab sleep 100000
            docker create --name later --network proxy --network-alias soon --ip 172.18.0.20 lab sleep 100000
            """);
        const string Format =
            "{{.State.Pid}} {{range .NetworkSettings.Networks}}{{.IPAddress}} {{.GlobalIPv6Address}}{{end}}";
        string[] inspect = ["inspect", "-f", Format, "web", "job"];
        string before = (await Node1.Docker(inspect)).Output;

        _ = (await Apply(Node1)).Output;
        Assert.Equal(before, (await Node1.Docker(inspect)).Output);
        await Eventually.Becomes(
            "the other host has the network", Node2.Networks, networks => networks.Contains("proxy"));
        await Node2.RunIdle("guest", "--network", "proxy");
        await Eventually.Prints(
            "IPv6 crosses hosts", () => Node2.In("guest", "curl", "-6sfm2", "www"), text => text == "www");
        _ = (await Node1.Docker("start", "later")).Output;
        await Eventually.Prints(
            "its alias", () => Node2.In("guest", "dig", "+short", "soon"), text => text == "172.18.0.20");
        await Sh(Node1,
            "docker network create newer; docker network connect newer web; docker network disconnect newer web");
        bool isOpen = flag != "--internal";
        Assert.Equal(isOpen, (await Node1.In("job", "curl", "-sfm2", "203.0.113.10")).Ok);
        Assert.Equal(isOpen, (await Node2.Exec("curl", "-sfm2", $"{Node1.Address}:8071")).Ok);
    });

    [LongFact]
    public Task A_conflict_changes_nothing_and_a_failed_start_restores_the_bridge() => Cleanly(async () =>
    {
        await SetUp(Node1, 1);
        await Node1.RunIdle("job", "--network", "proxy", "--rm");
        (await Apply(Node1)).Complains("nothing was changed", "a stop would remove it");
        _ = (await Node1.Docker("rm", "-f", "job")).Output;

        // The bind mount's source is gone, so the container starts on no network.
        await Sh(Node1, """
            mkdir /tmp/data
            docker run -d --name fragile --network proxy --stop-signal KILL --mount type=bind,src=/tmp/data,dst=/data \
              lab sleep 100000
            rmdir /tmp/data
            """);
        (await Apply(Node1))
            .Complains("starting container fragile failed", "The bridge is back, but container fragile does not start");
        Assert.Empty(await Node1.Networks());
        await Reaches(Node1, Sites(1)[0]);
    });

    [LongTheory]
    [InlineData(false)]
    [InlineData(true)]
    public Task The_bridge_returns_by_itself_after_a_killed_daemon_or_a_power_cut(bool cutsPower) => Cleanly(async () =>
    {
        await SetUp(Node1, 2);
        for (int step = cutsPower ? 1 : 0; step < s_steps.Length; step += 2)
        {
            await Interrupt(s_steps[step]);
            await Recovers();
            Assert.Contains("was interrupted while", await Node1.Status(), StringComparison.Ordinal);
            _ = (await Apply(Node1)).Output;
            await Interrupt(s_undoSteps[step], "--undo");
            await Recovers();
        }

        async Task Recovers()
        {
            _ = (await Lab.Script("stop", ["1", LabHost.MeshNetDaemon, "KILL"])).Output;
            await (cutsPower ? Reboot(Node1) : Lab.Script("start", ["1", LabHost.MeshNetDaemon]));
            await BridgeReturns();
            await Task.WhenAll(Sites(1).Take(2).Select(site => Reaches(Node1, site)));
        }
    });

    [LongFact]
    public Task Docker_starts_after_a_power_cut_in_the_middle_of_the_bridges_removal() => Cleanly(async () =>
    {
        await SetUp(Node1, 1);

        // Docker deletes the link after it has stored the network as half removed, and before it deletes that record.
        await Sh(Node1, $"""
            daemons=$(cat /run/lab/dockerd.pid /run/lab/meshnet.pid)
            rm -f /tmp/links; mkfifo /tmp/links
            ip monitor link >/tmp/links 2>&1 &
            meshnet {string.Join(' ', s_apply)} >/dev/null 2>&1 </dev/null &
            grep -q '^Deleted [0-9]*: br-' /tmp/links
            kill -STOP $daemons
            """);
        await Reboot(Node1);

        await BridgeReturns();
        await Reaches(Node1, Sites(1)[0]);
    });

    [LongFact]
    public Task A_chosen_MAC_address_stays_or_blocks_where_Docker_cannot_set_it_again() => Cleanly(async () =>
    {
        const string Mac = "02:11:22:33:44:55";
        await Sh(Node1, "docker network create proxy");
        await Node1.RunIdle("app", "--network", "proxy", "--mac-address", Mac, "--stop-signal", "KILL");
        string release = (await Node1.Docker("version", "-f", "{{.Server.Version}}")).Output;
        Version version = Version.Parse(string.Join('.', release.Split('.')[..2]));
        if (version >= new Version(25, 0) && version < new Version(29, 3))
        {
            (await Apply(Node1)).Complains("nothing was changed", Mac);
            return;
        }

        foreach (string[] flags in (string[][])[[], ["--undo"]])
        {
            _ = (await Apply(Node1, flags)).Output;
            Assert.Equal(Mac, (await Node1.In("app", "cat", "/sys/class/net/eth0/address")).Output);
            _ = (await Node1.Docker("restart", "app")).Output;
            Assert.Equal(Mac, (await Node1.In("app", "cat", "/sys/class/net/eth0/address")).Output);
        }
    });

    [LongFact]
    public Task A_network_that_Compose_created_is_converted_once_the_file_calls_it_external() => Cleanly(async () =>
    {
        string site = Sites(1)[0];
        await Write(Project.Replace("{external: true}", "{name: proxy}", StringComparison.Ordinal));
        _ = (await Compose(Node1, site, "up -d")).Output;
        (await Apply(Node1)).Complains("nothing was changed");

        await Write(Project);
        _ = (await Apply(Node1)).Output;

        await Reaches(Node1, site);
        _ = (await Compose(Node1, site, "down")).Output;
        _ = (await Compose(Node1, site, "up -d")).Output;
        await Reaches(Node1, site);
        Assert.Contains("proxy", await Node1.Networks());

        async Task Write(string file) =>
            _ = (await Node1.Exec(Command.DefaultTimeout, ["sh", "-ec", "cat >/tmp/site.yml"], file)).Output;
    });

    private static string[] Sites(int host) =>
        [.. Enumerable.Range(1, Projects).Select(number => $"site{host}{number}")];

    private static async Task Sh(LabHost host, string script) => _ = (await host.Exec("sh", "-ec", script)).Output;

    private static Task<CommandResult> Apply(LabHost host, params string[] flags) =>
        host.Exec(LabTimeout.With(TimeSpan.FromMinutes(3)), ["meshnet", .. s_apply, .. flags]);

    /// <summary>Meanwhile, neither status nor the log may have anything against the network.</summary>
    private static async Task<string> ApplyQuietly(LabHost host, params string[] flags)
    {
        int logged = host.Log.Length;
        Task<CommandResult> applying = Apply(host, flags);
        for (bool hasEnded = false; !hasEnded;)
        {
            hasEnded = applying.IsCompleted;
            Assert.DoesNotMatch("problem:.*proxy", await host.Status());
        }

        Assert.DoesNotMatch("WARN.*proxy", host.Log[logged..]);
        return (await applying).Output;
    }

    /// <summary>Compose 2.19 to 2.29 refers to the bridge by its id. Then this does what the refusal says.</summary>
    private static async Task<CommandResult> ConvertWithAnyCompose(LabHost host)
    {
        string[] sites = Sites(host.Number);
        string container = (await Compose(host, sites[0], "ps -q")).Output;
        string mode = (await host.Docker("inspect", "-f", "{{.HostConfig.NetworkMode}}", container)).Output;
        CommandResult result = await Apply(host);
        if (mode == "proxy")
        {
            Figures.Print($"import: {sites.Length} projects were converted in {result.Took.TotalSeconds:0.0} s");
            return result;
        }

        result.Complains("nothing was changed", "'docker compose down'");
        await Task.WhenAll(sites.Select(async site => _ = (await Compose(host, site, "down")).Output));
        await Sh(host, "docker ps -q | xargs -r docker stop");
        result = await Apply(host);
        await Task.WhenAll(sites.Select(async site => _ = (await Compose(host, site, "up -d")).Output));
        await Sh(host, "docker ps -aq | xargs docker start");
        return result;
    }

    private static async Task<JsonElement> Plan(LabHost host) =>
        JsonSerializer.Deserialize<JsonElement>((await host.MeshNet([.. s_apply[..^1], "--json"])).Output)[0];

    private static Task<CommandResult> Compose(LabHost host, string site, string command) => host.Exec(
        LabTimeout.With(TimeSpan.FromMinutes(2)),
        ["sh", "-c", $"SITE={site} {host.Compose} -p {site} -f /tmp/site.yml {command}"]);

    private static async Task SetUp(LabHost host, int projects)
    {
        string[] script = ["sh", "-ec", "cat >/tmp/site.yml; docker network create proxy"];
        _ = (await host.Exec(Command.DefaultTimeout, script, Project)).Output;
        await Task.WhenAll(
            Sites(host.Number).Take(projects).Select(async site => _ = (await Compose(host, site, "up -d")).Output));
    }

    private static Task<string> Reaches(LabHost host, string site) => Eventually.Prints(
        $"{site} answers on {host.Name}",
        () => host.Docker("run", "--rm", "--network", "proxy", "lab", "curl", "-sfm2", site),
        text => text == site,
        TimeSpan.FromSeconds(30));

    /// <summary>
    /// The image has the C library only, so the container gets the machine's nginx and its libraries.
    /// </summary>
    private async Task StartNginx() => _ = (await Node1.Docker(
        "run", "-d", "--name", "nginx", "--network", "proxy", "-p", "8070:80", "-v", "/usr:/machine:ro", "-e",
        $"CONF={s_nginx}",
        "lab", "sh", "-c",
        "echo \"$CONF\" >/tmp/conf; LD_LIBRARY_PATH=$(echo /machine/lib/*-linux-gnu | tr ' ' :) "
            + "exec /machine/sbin/nginx -e stderr -c /tmp/conf")).Output;

    private Task<string> Serves(string[] sites) => Eventually.Prints(
        $"nginx serves {string.Join(", ", sites)}",
        () => Node2.Exec(["curl", "-sm3", .. sites.Select(site => $"{Node1.Address}:8070/{site}")]),
        text => text == string.Join('\n', sites));

    private Task<string> SecondHostIsTold() => Eventually.Prints(
        "the second host knows the mesh network", () => Node2.MeshNet(s_apply[..^1]), plan => plan.Contains("joins"));

    private Task<string> BridgeReturns() => Eventually.Prints(
        "the bridge is back",
        () => Node1.MeshNet(s_apply[..^1]),
        plan => plan.Contains("becomes a mesh network"),
        TimeSpan.FromMinutes(2));

    private async Task Reboot(LabHost host)
    {
        _ = (await Lab.Script("crash", [$"{host.Number}"])).Output;
        _ = (await Lab.Script("boot", [$"{host.Number}"], TimeSpan.FromMinutes(3))).Output;
    }

    /// <summary>Kills the command when it announces a step.</summary>
    private Task Interrupt(string step, params string[] flags) => Sh(Node1, $"""
        rm -f /tmp/progress; mkfifo /tmp/progress
        meshnet {string.Join(' ', [.. s_apply, .. flags])} >/tmp/progress 2>&1 </dev/null &
        grep -q '^{step}' /tmp/progress
        kill -KILL $!
        """);

    /// <summary>The lab's own cleanup removes neither bridges nor a kept network.</summary>
    private async Task Cleanly(Func<Task> test)
    {
        try
        {
            await test();
        }
        finally
        {
            LabHost[] hosts = [Node1, Node2];
            await Task.WhenAll(hosts.Select(host =>
                Sh(host, "docker ps -aq | xargs -r docker rm -f; rm -rf /var/lib/meshnet/imports")));
            await Eventually.Becomes(
                "the mesh network is removed",
                () => Node1.MeshNet("network", "rm", "proxy"),
                result => result.Ok || result.Stderr.Contains("not found", StringComparison.Ordinal));
            await Task.WhenAll(hosts.Select(host => Lab.RemoveLocalNetworks(host, "proxy", "newer")));
        }
    }
}
