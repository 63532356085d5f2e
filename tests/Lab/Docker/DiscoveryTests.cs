using System.Text.Json;

namespace MeshNet.Lab.Tests;

/// <summary>Unchanged Traefik and Prometheus on the first host, pointed at the mesh's read-only Docker API.</summary>
public sealed class DiscoveryTests(DockerLab lab) : LabTest(lab)
{
    private const string Directory = "/run/meshnet/docker-api";

    /// <summary>
    /// Answers with its host name. It is slow to listen, so a request that comes before it is healthy fails. It serves on after the stop signal, for long enough
    /// that Traefik follows on a busy machine too.
    /// </summary>
    private const string Serve = "hostname >/tmp/index.html; touch /tmp/well; sleep 2; httpd -p 80 -h /tmp; trap 'sleep 5; exit 0' TERM; sleep 100000 & wait";

    private const string Scrape = """
        scrape_configs:
          - job_name: mesh
            docker_sd_configs: [{host: "unix:///mesh/docker.sock", refresh_interval: 1s, filters: [{name: label, values: [prometheus.scrape]}]}]
        """;

    private static readonly string[] s_labels =
    [
        "--label", "traefik.enable=true", "--label", "traefik.http.routers.shop.rule=PathPrefix(`/`)", "--label", "traefik.http.services.shop.loadbalancer.server.port=80",
        "--label", "prometheus.scrape", "--label", "password=secret", "--env", "TOKEN=secret",
    ];

    private static readonly string[] s_checked = ["--health-cmd", "wget -qO- http://127.0.0.1/well", "--health-interval", "1s", "--health-retries", "1"];

    [TraefikFact]
    public async Task Traefik_and_prometheus_see_all_hosts_and_a_rolling_restart_loses_no_request()
    {
        await CreateNetworkEverywhere("demo");
        await Task.WhenAll([StartPrometheus(), .. Hosts.Select(host => Start(host, ["--network", "demo", .. s_checked]))]);
        await StartTraefik(containers: 3, "health=healthy");
        await Serves(1, 2, 3);
        Assert.DoesNotContain("secret", (await Api(Node1, "inspect", "shop2")).Output, StringComparison.Ordinal);
        (await Api(Node1, "kill", "shop2")).Complains("read-only Docker API");
        await Scrapes(1, 2, 3);

        Task<CommandResult> load = Node1.In(
            "traefik", "sh", "-c", "for round in $(seq 2000); do [ -e /tmp/end ] && break; curl -s -m 2 -w '%{http_code}\\n' 'http://localhost/?[1-20]'; done");
        foreach (LabHost host in Hosts)
        {
            _ = (await host.Docker("restart", $"shop{host.Number}")).Output;
            await Serves(1, 2, 3);
        }

        _ = (await Node1.In("traefik", "touch", "/tmp/end")).Output;
        string[] outcomes = [.. (await load).Lines.Where(line => !line.StartsWith("shop", StringComparison.Ordinal))];
        Figures.Print($"discovery: {outcomes.Count(code => code != "200")} of {outcomes.Length} requests through Traefik were lost while 3 containers were restarted in turn");
        Assert.InRange(outcomes.Length, 100, int.MaxValue);
        Assert.Equal(["200"], outcomes.Distinct());

        _ = (await Node2.In("shop2", "rm", "/tmp/well")).Output;
        await Serves(1, 3);
        await Scrapes(1, 3);
    }

    [TraefikFact(isLong: true)]
    public async Task A_move_without_a_healthcheck_loses_no_request_through_Traefik()
    {
        await CreateNetworkEverywhere("demo");
        string[] service = ["--network", "demo", "--expose", "80", "--label", "meshnet.service=shop"];
        await Start(Node2, service);
        await StartTraefik(containers: 1, "label=traefik.enable");
        await Serves(2);

        Task<CommandResult> load = Node1.In(
            "traefik", "sh", "-c", "until [ -e /tmp/end ]; do curl -sS -m 2 localhost 2>&1; sleep 0.02; done");
        await Start(Node3, service);
        await Eventually.Prints(
            "the new container listens",
            () => Node2.Exec("sh", "-c", "meshnet endpoint ls | grep shop3 | grep -vE '(joining|not-listening)$'"),
            _ => true);
        _ = (await Node2.Docker("stop", "shop2")).Output;
        await Serves(3);
        _ = (await Node1.In("traefik", "touch", "/tmp/end")).Output;

        Assert.Equal(["shop2", "shop3"], (await load).Lines.Distinct());
    }

    [TraefikFact(isLong: true)]
    public async Task Traefik_routes_to_a_container_in_another_s_network_stack()
    {
        await CreateNetworkEverywhere("demo");
        await Start(Node1, "--network", "demo");
        await StartTraefik(containers: 1, "label=traefik.enable");
        await Node2.RunIdle("vpn", "--network", "demo", "--hostname", "shop2");
        _ = (await Node2.Docker(["run", "-d", "--name", "shop2", "--network", "container:vpn", .. s_labels, "lab", "sh", "-c", Serve])).Output;
        await Serves(1, 2);

        _ = (await Node2.Docker("rm", "-f", "shop2")).Output;
        await Serves(1);
    }

    [TraefikFact(isLong: true)]
    public async Task No_request_fails_while_a_dead_host_boots_and_a_container_that_is_killed_without_docker_is_withdrawn()
    {
        await CreateNetworkEverywhere("demo", "--subnet", "10.69.0.0/24", "--aux-address", "shop=10.69.0.200");
        string[] service = ["--network", "demo", "--restart", "always", "--label", "meshnet.service=shop", "--label", "meshnet.ingress=8080:80", .. s_checked];
        await Task.WhenAll(Start(Node1, service), Start(Node2, service));
        await StartTraefik(containers: 2, "health=healthy");
        await Serves(1, 2);
        _ = (await Lab.Script("crash", ["2"])).Output;
        await Serves(1);

        const string Requests = "for round in $(seq 3000); do [ -e /tmp/end ] && break; for to in localhost shop tasks.shop $0:8080; do "
            + "curl -s -m 5 -o /dev/null -w \"$to %{http_code}\\n\" http://$to/; done; sleep 0.1; done";
        Task<CommandResult> load = Node1.Docker(TimeSpan.FromMinutes(6), ["exec", "traefik", "sh", "-c", Requests, Node3.Address]);
        _ = (await Lab.Script("boot", ["--bare", "2"])).Output;
        _ = (await Lab.Script("start", ["2", LabHost.MeshNetDaemon])).Output;
        await Eventually.Prints("shop2 has exited", () => Node1.MeshNet("endpoint", "ls"), list => list.Contains("exited", StringComparison.Ordinal));
        await Eventually.Prints("its host forwards the port", () => Node3.Exec("curl", "-s", "-m", "2", $"http://{Node2.Address}:8080/"), answer => answer == "shop1");
        _ = (await Lab.Script("start", ["2", LabHost.DockerDaemon], TimeSpan.FromMinutes(3))).Output;
        await Serves(1, 2);
        _ = (await Node1.In("traefik", "touch", "/tmp/end")).Output;
        string[] outcomes = (await load).Lines;
        Figures.Print($"discovery: {outcomes.Length} requests by Traefik, virtual IP, name and ingress while a dead host booted");
        Assert.InRange(outcomes.Length, 40, int.MaxValue);
        Assert.DoesNotContain(outcomes, outcome => !outcome.EndsWith(" 200", StringComparison.Ordinal));

        string process = (await Node2.Docker("inspect", "-f", "{{.State.Pid}}", "shop2")).Output;
        _ = (await Lab.Script("stop", ["2", LabHost.DockerDaemon, "KILL"])).Output;
        _ = (await Node2.Exec("sh", "-c", $"kill -9 {process}")).Output;
        await Serves(1);
        _ = (await Lab.Script("start", ["2", LabHost.DockerDaemon], TimeSpan.FromMinutes(3))).Output;
        await Serves(1, 2);
    }

    [TraefikFact(isLong: true)]
    public async Task Traefik_follows_a_pause_a_dead_host_and_a_restart_of_its_own_daemon()
    {
        await CreateNetworkEverywhere("demo");
        await Start(Node1, "--network", "demo");
        await StartTraefik(containers: 1, "label=traefik.enable");
        await Serves(1);
        await Start(Node2, "--network", "none", "--label", "meshnet.network=demo");
        Figures.Print($"discovery: Traefik served a container of another host {Figures.Milliseconds(await Serves(1, 2))} after docker run, at most");

        _ = (await Node2.Docker("pause", "shop2")).Output;
        await Serves(1);
        _ = (await Node2.Docker("unpause", "shop2")).Output;
        await Serves(1, 2);

        _ = (await Lab.Script("stop", ["1", LabHost.MeshNetDaemon, "KILL"])).Output;
        await Start(Node3, "--network", "demo");
        await Serves(1, 2);
        _ = (await Lab.Script("start", ["1", LabHost.MeshNetDaemon])).Output;
        await Serves(1, 2, 3);

        // Its container still answers, so only the API can have taken it out.
        _ = (await Lab.Script("stop", ["3", LabHost.MeshNetDaemon, "KILL"])).Output;
        try
        {
            await Serves(1, 2);
        }
        finally
        {
            _ = (await Lab.Script("start", ["3", LabHost.MeshNetDaemon])).Output;
        }

        await Serves(1, 2, 3);
    }

    [LongFact]
    public async Task Large_labels_reach_other_hosts_and_one_beyond_the_limit_is_reported()
    {
        await CreateNetworkEverywhere("demo");
        await Node2.RunIdle("big", "--network", "demo", "--label", $"traefik.fits={new string('x', 16_000)}", "--label", $"traefik.large={new string('y', 20_000)}");

        await Eventually.Prints(
            "the route is switched off, because it could lack its authentication",
            () => Api(Node1, "inspect", "-f", "{{range $key, $value := .Config.Labels}}{{$key}}:{{len $value}} {{end}}", "big"),
            labels => labels == "meshnet.host:12 traefik.enable:5");
        Assert.Matches("Docker API lacks .*traefik", await Node2.Status());

        await Node2.RunIdle("fits", "--network", "demo", "--label", $"traefik.fits={new string('x', 16_000)}");
        await Eventually.Prints(
            "a label that fits is replicated",
            () => Api(Node1, "inspect", "-f", "{{len (index .Config.Labels \"traefik.fits\")}}", "fits"),
            length => length == "16000");
    }

    private static Task<CommandResult> Api(LabHost host, params string[] arguments) => host.Exec(["docker", "-H", $"unix://{Directory}/docker.sock", .. arguments]);

    private static async Task Start(LabHost host, params string[] options) => _ = (await host.Docker(
        ["run", "-d", "--name", $"shop{host.Number}", "--hostname", $"shop{host.Number}", .. s_labels, .. options, "lab", "sh", "-c", Serve])).Output;

    /// <summary>Waits for the containers first: Traefik lists them before it subscribes to events, so it misses a change in between until the next one.</summary>
    private async Task StartTraefik(int containers, string filter)
    {
        await Eventually.Becomes(
            $"{containers} containers have {filter}", () => Api(Node1, "ps", "-q", "--filter", "name=shop", "--filter", filter),
            listed => listed.Ok && listed.Lines.Length == containers, TimeSpan.FromSeconds(40));
        await StartClient(
            "traefik",
            TraefikFactAttribute.Program!,
            "exec /program --entrypoints.web.address=:80 --providers.docker.endpoint=unix:///mesh/docker.sock --providers.docker.exposedbydefault=false "
                + "--providers.providersthrottleduration=100ms --global.checknewversion=false");
    }

    private Task StartPrometheus() =>
        StartClient("prometheus", "/usr/bin/prometheus", $"echo '{Scrape}' >/tmp/conf; exec /program --config.file=/tmp/conf --storage.tsdb.path=/tmp/data");

    private async Task StartClient(string name, string program, string script) => _ = (await Node1.Docker(
        "run", "-d", "--name", name, "--network", "demo", "-v", $"{Directory}:/mesh:ro", "-v", $"{program}:/program:ro", "lab", "sh", "-c", script)).Output;

    /// <summary>Waits until Traefik's round robin covers exactly the containers of these hosts.</summary>
    private async Task<TimeSpan> Serves(params int[] hosts) => (await Eventually.Becomes(
        $"Traefik serves the containers of hosts {string.Join(", ", hosts)}",
        () => Node1.In("traefik", "curl", "-s", "-m", "1", "--fail-early", "http://localhost/?[1-24]"),
        answers => answers.Ok && answers.Lines.ToHashSet().SetEquals(hosts.Select(host => $"shop{host}")),
        TimeSpan.FromSeconds(40))).Took;

    private async Task Scrapes(params int[] hosts)
    {
        string[] expected = await Task.WhenAll(hosts.Select(async host => $"{await Hosts[host - 1].AddressOf($"shop{host}", "demo")}:80 docker-node{host}"));
        await Eventually.Prints(
            $"Prometheus has the targets {string.Join(", ", expected)}",
            () => Node1.In("prometheus", "curl", "-fs", "http://localhost:9090/api/v1/targets"),
            json => JsonElement.Parse(json).GetProperty("data").GetProperty("activeTargets").EnumerateArray().Select(target => target.GetProperty("discoveredLabels"))
                .Select(labels => $"{labels.GetProperty("__address__")} {labels.GetProperty("__meta_docker_container_label_meshnet_host")}").ToHashSet().SetEquals(expected),
            TimeSpan.FromSeconds(30));
    }
}
