using System.Text.RegularExpressions;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace MeshNet.Page.Tests;

/// <summary>What an operator of three hosts, two of which are not well, sees and does.</summary>
public sealed class PageTests(Browser browser) : IClassFixture<Browser>, IAsyncLifetime
{
    private MadeUpMesh _mesh = null!;

    public async Task InitializeAsync() => _mesh = await MadeUpMesh.StartAsync(hosts: 3, containers: 24);

    public async Task DisposeAsync()
    {
        await browser.ClosePagesAsync();
        await _mesh.DisposeAsync();
    }

    [BrowserFact]
    public async Task What_is_wrong_anywhere_comes_first_with_a_command_to_copy()
    {
        IPage page = await browser.OpenAsync(_mesh);
        ILocator problems = page.Locator("#problem-list > li");

        await Expect(page.Locator("#verdict")).ToHaveTextAsync("3 problems");
        await Expect(problems.Nth(0)).ToContainTextAsync("packets from docker-node1 do not arrive at docker-node3");
        await Expect(problems.Nth(1)).ToContainTextAsync("docker-node2 (192.168.205.11:7947) is unreachable");
        await Expect(problems.Nth(2)).ToContainTextAsync("the disk under /var/lib/meshnet is full");
        await Expect(problems.Nth(2)).ToContainTextAsync("on docker-node3");
        await Expect(problems.Nth(2).GetByRole(AriaRole.Button)).ToHaveCountAsync(0);
        await Expect(problems.Nth(1)).ToContainTextAsync("host-unreachable");
        await problems.Nth(1).GetByRole(AriaRole.Button).ClickAsync();
        await Expect(problems.Nth(1).GetByRole(AriaRole.Button)).ToHaveTextAsync("Copied");
        Assert.Equal("meshnet doctor", await page.EvaluateAsync<string>("navigator.clipboard.readText()"));
    }

    [BrowserFact]
    public async Task A_host_shows_as_drained_or_shut_down()
    {
        _mesh.Drain(_mesh.Members[0], new() { ByOperator = true });
        _mesh.Drain(_mesh.Dead, new() { ForShutdown = true });

        ILocator hosts = (await browser.OpenAsync(_mesh)).Locator("#host-list");

        await Expect(hosts).ToContainTextAsync("shut down");
        await Expect(hosts).ToContainTextAsync("drained");
    }

    [BrowserFact]
    public async Task Edges_are_shown_once_there_is_one()
    {
        IPage page = await browser.OpenAsync(_mesh);
        await Expect(page.Locator("#verdict")).ToHaveTextAsync("3 problems");
        await Expect(page.Locator("#edges")).ToBeHiddenAsync();

        _mesh.AddEdge(new("cloud", "203.0.113.7:7951", ["80/tcp", "443/tcp"], ["docker-node1"], "unreachable"));
        await page.ReloadAsync();

        await Expect(page.Locator("#edge-list tr > *"))
            .ToHaveTextAsync(["cloud", "203.0.113.7:7951", "80/tcp, 443/tcp", "docker-node1", "unreachable"]);
        await Expect(page.Locator("#edges")).ToBeVisibleAsync();
        await Expect(page.Locator("#ring .edge.broken")).ToHaveTextAsync("Edge cloud: unreachable");
    }

    [BrowserFact]
    public async Task Clients_are_shown_once_there_is_one()
    {
        IPage page = await browser.OpenAsync(_mesh);
        await Expect(page.Locator("#verdict")).ToHaveTextAsync("3 problems");
        await Expect(page.Locator("#clients")).ToBeHiddenAsync();

        _mesh.AddClient();
        await page.ReloadAsync();

        await Expect(page.Locator("#client-list tr > *")).ToHaveTextAsync(["laptop", "docker-node1", "demo", "10.0.0.9", "never", "2 kB in, 1 kB out", "never"]);
        await Expect(page.Locator("#clients")).ToBeVisibleAsync();
        await Expect(page.Locator("#facts")).ToContainTextAsync("24 containers");
        await Expect(page.Locator("#page-range")).ToHaveTextAsync("1–24 of 24, and 1 host or client address");
    }

    [BrowserFact]
    public async Task A_container_on_two_networks_counts_once_and_is_traced_on_the_shared_one()
    {
        _mesh.AttachTwice("web-1");
        IPage page = await browser.OpenAsync(_mesh);
        ILocator web = page.Locator("#container-list tr").Filter(new() { Has = page.GetByText("web-1", new() { Exact = true }) });

        await Expect(page.Locator("#facts")).ToContainTextAsync("24 containers");
        await Expect(page.Locator("#page-range")).ToHaveTextAsync("1–24 of 24");
        await Expect(page.Locator("#host-list td[data-heading='Containers']")).ToHaveTextAsync(["9", "9", "6"]);
        await Expect(web.Locator("td[data-heading='Network']")).ToHaveTextAsync("backend demo");
        await web.ClickAsync();
        await page.Locator("#container-list").GetByText("redis-19", new() { Exact = true }).ClickAsync();
        await Expect(page.Locator("#trace")).ToContainTextAsync("10.0.0.2");
        await Expect(page.Locator("#trace")).ToContainTextAsync("web-1 and redis-19 reach each other");
    }

    [BrowserFact]
    public async Task The_picture_shows_hosts_that_do_not_answer_and_ways_that_are_broken()
    {
        IPage page = await browser.OpenAsync(_mesh);

        await Expect(page.Locator("#ways")).ToHaveTextAsync("1 host is unreachable. 1 broken path between the other hosts");
        await Expect(page.Locator("#ring path.broken")).ToHaveAttributeAsync("d", new Regex("^M[^M]+$"));
        await Expect(page.Locator("#ring circle.dead title")).ToHaveTextAsync("docker-node2: unreachable");
    }

    [BrowserFact]
    public async Task The_containers_of_a_dead_host_are_marked()
    {
        IPage page = await browser.OpenAsync(_mesh);
        await page.Locator("#filter").FillAsync("host unreachable");

        await Expect(page.Locator("#container-list")).ToContainTextAsync("docker-node2");
        await Expect(page.Locator("#container-list")).ToContainTextAsync("host unreachable");
        await Expect(page.Locator("#container-list")).Not.ToContainTextAsync("docker-node1");
    }

    [BrowserFact]
    public async Task Two_clicks_follow_the_way_between_two_containers()
    {
        IPage page = await browser.OpenAsync(_mesh);
        ILocator trace = page.Locator("#trace");

        await Container("web-1").ClickAsync();
        await Container("redis-19").ClickAsync();
        await Expect(trace).ToContainTextAsync("web-1 and redis-19 reach each other");

        await Container("web-1").ClickAsync();
        await Container("cron-7").ClickAsync();
        await Expect(trace).ToContainTextAsync("UDP 7948 from docker-node1, which carries the containers' packets, does not arrive at docker-node3");
        await Expect(trace.Locator("code")).ToContainTextAsync("iptables -I INPUT -p udp -s 192.168.205.10 --dport 7948 -j ACCEPT");
        await page.Keyboard.PressAsync("Escape");
        await Expect(trace).ToBeHiddenAsync();

        ILocator Container(string name) => page.Locator("#container-list").GetByText(name, new() { Exact = true });
    }

    [BrowserFact]
    public async Task Everything_can_be_reached_by_the_keyboard()
    {
        IPage page = await browser.OpenAsync(_mesh);

        await page.GetByLabel("Find").FocusAsync();
        await page.Keyboard.TypeAsync("docker-node1 demo");
        await Expect(page.Locator("#page-range")).ToHaveTextAsync("1–3 of 3");
        await page.Keyboard.PressAsync("Tab");
        await Expect(page.Locator("#show-all")).ToBeFocusedAsync();
        await page.Keyboard.PressAsync("Tab");
        await page.Keyboard.PressAsync("Enter");
        await page.Keyboard.PressAsync("ArrowDown");
        await page.Keyboard.PressAsync("Enter");
        await Expect(page.Locator("#trace")).ToContainTextAsync("reach each other");
    }

    [BrowserFact]
    public async Task An_event_shows_as_it_happens()
    {
        IPage page = await browser.OpenAsync(_mesh);
        ILocator events = page.Locator("#event-list li");
        // Two hosts report the dead one, which is shown once.
        await Expect(events).ToHaveTextAsync([new Regex("docker-node2.*events of docker-node2 are missing"), new Regex("docker-node[13].*docker-node2 is unreachable")]);

        foreach (EventKind kind in Enum.GetValues<EventKind>())
        {
            Member host = (int)kind % 2 == 0 ? _mesh.Members[0] : _mesh.Deaf;
            _mesh.Happens(host, kind, $"this is {kind}");
            await Expect(events.First).ToContainTextAsync($"{host.Name}{(kind is EventKind.ProblemEnded or EventKind.ConflictEnded ? "Resolved: " : "")}this is {kind}");
        }
    }

    [BrowserFact]
    public async Task Services_hosts_ingress_ports_and_refusals_are_tables_with_headings()
    {
        IPage page = await browser.OpenAsync(_mesh);

        await Shows("Services", ["Service", "Networks", "Hosts", "Ready", "State"], 2,
            "shop",
            "demo",
            "docker-node1, docker-node2 and docker-node3",
            "2 of 3",
            "degraded: worker-4 is on docker-node2, which is unreachable "
                + "What to do: bring docker-node2 back, or start the service on another host");
        await Shows("Hosts", ["Host", "State", "Address", "Path", "Version", "Last seen", "Containers"], 0,
            "docker-node2", "unreachable", "192.168.205.11", "none", "0.1.0", "3 min ago", "9");
        await Shows("Ingress ports", ["Port", "Service", "State", "Containers"], 0,
            "8000/tcp",
            "shop",
            "works on 1 host on docker-node2 it cannot be checked, because the host is unreachable on docker-node3 it is taken by another program",
            "web-1 on docker-node1, worker-4 on docker-node2 (host unreachable) and cron-7 on docker-node3");
        await Shows("Policy refusals", ["From", "To", "Port", "Packets", "Network", "Host"], 0, "cron-7", "web-1", "tcp/5432", "1,200", "demo", "docker-node1");
        await Expect(page.Locator("#refusal-note")).ToHaveTextAsync("Within the last hour. No answer from docker-node2.");
        await Shows("Networks", ["Network", "Subnets", "State", "Containers"], 0, "backend", "10.1.0.0/24", "open", "8");
        await Expect(page.Locator("#service-list tr")).ToHaveCountAsync(3);

        await page.Locator("#service-list").GetByText("shop", new() { Exact = true }).ClickAsync();
        await Expect(page.Locator("#container-list th")).ToHaveTextAsync(["web-1", "worker-4", "cron-7"]);
        await Shows("Containers", ["Container", "Address", "Host", "Network", "Health", "Ports"], 0,
            "web-1", "10.0.0.2", "docker-node1", "demo", "healthy", "");

        async Task Shows(string name, string[] headings, int row, params string[] cells)
        {
            ILocator table = page.Locator($"table[aria-label='{name}']");
            await Expect(table.GetByRole(AriaRole.Columnheader)).ToHaveTextAsync(headings);
            await Expect(table.Locator("tbody tr").Nth(row).Locator("th, td")).ToHaveTextAsync(cells);
        }
    }

    [BrowserFact]
    public async Task The_busiest_containers_and_pairs_of_hosts_are_shown_with_what_is_unknown()
    {
        IPage page = await browser.OpenAsync(_mesh);

        await Expect(page.Locator("#container-traffic tr:first-child > *"))
            .ToHaveTextAsync(["web-1", "docker-node1", "1.5 MB/s", "32.0 kB/s"]);
        await Expect(page.Locator("#pair-traffic tr > *"))
            .ToHaveTextAsync(["docker-node3", "docker-node1", "1.5 MB/s"]);
        await Expect(page.Locator("#traffic-note")).ToContainTextAsync("the traffic of docker-node2 is unknown");
    }

    [BrowserFact]
    public async Task A_healthy_mesh_has_nothing_to_copy_and_nothing_in_red()
    {
        await using MadeUpMesh healthy = await MadeUpMesh.StartAsync(hosts: 3, containers: 9, isHealthy: true);
        IPage page = await browser.OpenAsync(healthy);

        await Expect(page.Locator("#verdict")).ToHaveTextAsync("No problems");
        await Expect(page.Locator("#host-list td[data-heading='Last seen']")).ToHaveTextAsync(["now", "now", "now"]);
        await Expect(page.Locator("#host-list td[data-heading='Path']"))
            .ToHaveTextAsync(["this host", "LAN, unencrypted, <1 ms", "relayed by docker-node2, WireGuard, 24 ms"]);
        await Expect(page.Locator("#ways")).ToHaveTextAsync("All 3 paths are open");
        await Expect(page.Locator("#ring path.encrypted")).ToHaveAttributeAsync("d", new Regex("^(M[^M]+){2}$"));
        await Expect(page.Locator("#ring path.open")).ToHaveAttributeAsync("d", new Regex("^M[^M]+$"));
        await Expect(page.Locator("#refusal-note")).ToHaveTextAsync("None within the last hour.");
        await Expect(page.Locator("td.broken, .command")).ToHaveCountAsync(0);
        await page.Context.CloseAsync();
    }

    [BrowserFact]
    public async Task A_host_that_cannot_ask_others_shows_its_own_events_and_says_what_it_does_not_know()
    {
        _mesh.StopAsking();
        IPage page = await browser.OpenAsync(_mesh);

        await Expect(page.Locator("#events-title")).ToHaveTextAsync("Events of this host");
        await Expect(page.Locator("#event-list li")).ToHaveTextAsync([new Regex("docker-node1.*docker-node2 is unreachable")]);
        await Expect(page.Locator("#refusal-note")).ToContainTextAsync("Unknown");
    }

    [BrowserFact]
    public async Task The_map_shows_watched_services_and_a_container_shows_its_rules_and_refusals()
    {
        string virtualIp = _mesh.AddVirtualIp("web-1");
        IPage page = await browser.OpenAsync(_mesh);
        await Expect(page.Locator("#map .allowed")).ToHaveCountAsync(4);
        await Expect(page.Locator("#map .refused")).ToHaveCountAsync(2);
        await Expect(page.Locator("#map")).ToContainTextAsync(MadeUpMesh.HostileName);
        await Expect(page.Locator("#map-note")).ToContainTextAsync("No answer from docker-node2.");

        await page.Locator("#map [title=db]").PressAsync("Enter");
        await Expect(page.Locator("#map path")).ToHaveCountAsync(2);
        await Expect(page.Locator("#map-list tr")).ToContainTextAsync(["12 packets refused", "12 connections allowed"]);

        await page.Locator("#container-list").GetByText("web-1", new() { Exact = true }).PressAsync("Enter");
        await Expect(page.Locator("#trace dd"))
            .ToContainTextAsync(["from:proxy", "api.example.com", "edge", virtualIp, "06/2026"]);
        await Expect(page.Locator("#trace")).ToContainTextAsync($"tcp/443 to {MadeUpMesh.HostileName}, 3 packets");
        await Expect(page.Locator("img")).ToHaveCountAsync(0);
    }

    [BrowserFact]
    public async Task A_name_is_never_taken_for_markup()
    {
        IPage page = await browser.OpenAsync(_mesh);
        await Expect(page.Locator("#event-list li")).ToHaveCountAsync(2);
        _mesh.Happens(_mesh.Deaf, EventKind.EndpointStarted, MadeUpMesh.HostileName);

        await Expect(page.Locator("#event-list li").First).ToContainTextAsync(MadeUpMesh.HostileName);
        await page.Locator("#container-list button").Filter(new() { HasText = MadeUpMesh.HostileName }).ClickAsync();
        await Expect(page.Locator("#trace")).ToContainTextAsync(MadeUpMesh.HostileName);
        await Expect(page.Locator("#container-traffic")).ToContainTextAsync(MadeUpMesh.HostileName);
        _mesh.Change(MadeUpMesh.HostileName, one => one with { Health = EndpointHealth.Unhealthy });
        await Expect(page.Locator("#service-list")).ToContainTextAsync(MadeUpMesh.HostileName);
        await Expect(page.Locator("#refusal-list")).ToContainTextAsync(MadeUpMesh.HostileName);
        await Expect(page.Locator("img")).ToHaveCountAsync(0);
        await Expect(page).ToHaveTitleAsync("(3) MeshNet");
    }

    [BrowserFact]
    public async Task A_network_shows_its_containers_and_who_owns_its_addresses()
    {
        IPage page = await browser.OpenAsync(_mesh);
        await Expect(page.Locator("#space")).ToBeHiddenAsync();

        await page.Locator("#network-list button").Filter(new() { HasText = "backend" }).ClickAsync();

        await Expect(page.Locator("#containers-title")).ToHaveTextAsync("Containers of backend");
        await Expect(page.Locator("#page-range")).ToHaveTextAsync("1–8 of 8");
        await Expect(page.Locator("#space-title")).ToHaveTextAsync("Who owns the addresses of backend");
        await Expect(page.Locator("#owner-list li").First).ToHaveTextAsync("docker-node1 128 addresses, 3 used, 1 recently released, 124 free");
        await Expect(page.Locator("#space div")).ToHaveCountAsync(4);
    }

    [BrowserFact]
    public async Task A_refresh_that_is_asked_for_during_a_slow_one_follows_it_at_once()
    {
        IPage page = await browser.OpenAsync(_mesh);

        // The first step takes three seconds, after which the next one would be due in a minute.
        await page.EvaluateAsync("""
            async () => {
              const { pause, repeat } = await import('./ui/daemon.js');
              let steps = 0;
              const soon = repeat(async () => {
                document.body.dataset.steps = ++steps;
                if (steps === 1) {
                  soon();
                  await pause(3000);
                }
              }, 60000);
            }
            """);

        await Expect(page.Locator("body")).ToHaveAttributeAsync("data-steps", new Regex("^(?!1$)"), new() { Timeout = 30_000 });
    }

    [BrowserFact]
    public async Task A_daemon_that_has_gone_is_told()
    {
        IPage page = await browser.OpenAsync(_mesh);
        await Expect(page.Locator("#connection")).ToHaveTextAsync("Live");

        await page.Context.SetOfflineAsync(true);

        await Expect(page.Locator("#connection")).ToContainTextAsync("the daemon is unreachable", new() { Timeout = 20_000 });
        await Expect(page.Locator("#verdict")).ToContainTextAsync("State unknown");
        await page.Context.SetOfflineAsync(false);
        await Expect(page.Locator("#verdict")).Not.ToContainTextAsync("State unknown", new() { Timeout = 20_000 });
    }
}
