using System.Text.RegularExpressions;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace MeshNet.Page.Tests;

/// <summary>A page that stays open over a healthy mesh, while something goes wrong.</summary>
public sealed class FreshnessTests(Browser browser) : IClassFixture<Browser>, IAsyncLifetime
{
    /// <summary>Counts the elements that show the colour which a live page has for "good".</summary>
    private const string CountGreen = """
        () => [...document.querySelectorAll('body *')].filter(one => {
          const { color, fill, stroke, borderLeftColor } = getComputedStyle(one);
          return [color, fill, stroke, borderLeftColor].includes('rgb(26, 115, 64)');
        }).length
        """;

    private MadeUpMesh _mesh = null!;
    private IPage _page = null!;

    private ILocator Verdict => _page.Locator("#verdict");

    private ILocator Paths => _page.Locator("#ways");

    public async Task InitializeAsync()
    {
        _mesh = await MadeUpMesh.StartAsync(hosts: 3, containers: 12, isHealthy: true);
        if (Browser.Program is not null)
        {
            _page = await browser.OpenAsync(_mesh);
            await Expect(Paths).ToHaveTextAsync("All 3 paths are open");
        }
    }

    public async Task DisposeAsync()
    {
        await browser.ClosePagesAsync();
        await _mesh.DisposeAsync();
    }

    [BrowserFact]
    public async Task A_frozen_daemon_is_told_within_ten_seconds_and_the_page_recovers()
    {
        await _page.RouteAsync("**/meshnet/**", _ => { });

        await Expect(_page.Locator("#connection"))
            .ToHaveTextAsync(new Regex(@"^As of \d\d:\d\d:\d\d: .* not answered"), new() { Timeout = 10_000 });
        await NothingIsKnown();

        await _page.UnrouteAllAsync();
        await Expect(Verdict).ToHaveTextAsync("No problems");
    }

    [BrowserFact]
    public async Task A_stopped_daemon_leaves_nothing_green()
    {
        Assert.NotEqual(0, await _page.EvaluateAsync<int>(CountGreen));

        await _page.Context.SetOfflineAsync(true);

        await NothingIsKnown();
    }

    [BrowserFact]
    public async Task An_answer_that_never_comes_holds_up_no_other()
    {
        await _page.RouteAsync("**/survey/problems", _ => { });
        await _page.WaitForRequestAsync("**/survey/problems");

        _mesh.Change("web-1", _ => null);

        await Expect(_page.Locator("#facts")).ToContainTextAsync("11 containers");
        await Expect(Verdict).ToContainTextAsync("State unknown");
        await _page.UnrouteAllAsync();
        await Expect(Verdict).ToHaveTextAsync("No problems");
    }

    /// <summary>Without a sign of change, a path is probed again only after a minute.</summary>
    [BrowserFact]
    public async Task A_cut_path_shows_as_soon_as_one_of_its_hosts_knows()
    {
        _mesh.SetPath(isCut: true);
        await Expect(Paths).ToHaveTextAsync("1 broken path", new() { Timeout = 10_000 });
        _mesh.SetPath(isCut: false);
        await Expect(Paths).ToHaveTextAsync("All 3 paths are open", new() { Timeout = 10_000 });

        _mesh.IsFarPathCut = true;
        await Expect(Paths).ToHaveTextAsync("1 broken path", new() { Timeout = 20_000 });
    }

    [BrowserFact]
    public async Task A_service_without_a_healthy_container_has_its_cause_and_a_remedy()
    {
        ILocator state = _page.Locator("#service-list tr").Filter(new() { HasText = "billing" }).Locator("td").Last;
        _mesh.Change("web-1", one => one with { Labels = one.Labels.With(ContainerLabels.Joins, "billing") });
        _mesh.Change("web-1", one => one with { Health = EndpointHealth.Paused });
        await Expect(state).ToHaveTextAsync(
            "idle: web-1 on docker-node1 is paused What to do: on docker-node1, run 'docker unpause web-1'");
        await Expect(Verdict).ToHaveTextAsync("No problems");

        _mesh.Change("web-1", one => one with { Health = EndpointHealth.Unhealthy });
        await Expect(Verdict).ToHaveTextAsync("1 problem");
        await Expect(_page.Locator("#problem-list"))
            .ToContainTextAsync("billing in network demo has no healthy container: web-1 on docker-node1 is unhealthy");
        await Expect(_page.Locator("#problem-list")).ToContainTextAsync("on docker-node1, run 'docker logs web-1'");
        await Expect(state).ToContainTextAsync("failed: web-1 on docker-node1 is unhealthy");

        _mesh.Change("web-1", one => one with { Labels = default });
        await Expect(_page.Locator("#problem-list")).ToContainTextAsync("container web-1 on docker-node1 is unhealthy");
    }

    [BrowserFact]
    public async Task A_path_that_drops_only_encrypted_networks_is_broken()
    {
        _mesh.IsWireGuardBlocked = true;

        await Expect(Paths).ToHaveTextAsync("2 broken paths");
        await Expect(_page.Locator("#problem-list")).ToContainTextAsync("Packets of encrypted networks from");

        _mesh.IsWireGuardBlocked = false;
        await Expect(Paths).ToHaveTextAsync("All 3 paths are open");
    }

    [BrowserFact]
    public async Task A_broken_path_that_no_host_has_reported_is_probed_again_soon()
    {
        int probes = 0;
        await using MadeUpMesh blocked = await MadeUpMesh.StartAsync(hosts: 3, containers: 12, isHealthy: true);
        blocked.IsWireGuardBlocked = true;
        _page = await browser.OpenAsync(blocked);
        await _page.RouteAsync("**/survey/problems", route => route.FulfillAsync(new() { Body = "[]" }));
        await _page.ReloadAsync();

        // A page that has just been opened probes each of the three hosts up to twice, whatever it finds.
        await _page.WaitForResponseAsync(
            response => response.Url.Contains("/survey/ways/", StringComparison.Ordinal) && ++probes == 7);
        await Expect(Paths).ToHaveTextAsync("2 broken paths");

        blocked.IsWireGuardBlocked = false;
        await Expect(Paths).ToHaveTextAsync("All 3 paths are open");
    }

    [BrowserFact]
    public async Task A_silent_host_is_never_counted_below_no_problems()
    {
        await _page.EvaluateAsync("""
            new MutationObserver(() => {
              window.isContradicted ||= /No problems.*2 of 3 hosts/s.test(problems.textContent);
            }).observe(problems, { subtree: true, childList: true })
            """);

        _mesh.Suspect(2);

        await Expect(_page.Locator("#facts")).ToContainTextAsync("2 of 3 hosts reachable");
        await Expect(_page.Locator("#problem-list")).ToContainTextAsync("No answer from docker-node3");
        Assert.False(await _page.EvaluateAsync<bool>("window.isContradicted"));
    }

    [BrowserFact]
    public async Task A_host_that_cannot_be_asked_is_not_called_unreachable()
    {
        _mesh.IsLastUnaskable = true;

        await Expect(_page.Locator("#ingress-list")).ToContainTextAsync("because the host cannot be asked");
        await Expect(_page.Locator("#problem-list")).ToContainTextAsync("docker-node3 cannot be queried");
        await Expect(_page.Locator("main")).Not.ToContainTextAsync("unreachable");
    }

    [BrowserFact]
    public async Task A_network_that_is_chosen_while_the_daemon_is_down_shows_no_other_ones_addresses()
    {
        List<string> errors = [];
        _page.PageError += (_, error) => errors.Add(error);
        await _page.Locator("#network-list").GetByText("backend").PressAsync("Enter");
        await Expect(_page.Locator("#space-title")).ToContainTextAsync("backend");
        await _page.Context.SetOfflineAsync(true);

        await _page.Locator("#network-list").GetByText("demo").PressAsync("Enter");

        await Expect(_page.Locator("#network-note")).ToContainTextAsync("unknown: the daemon is unreachable");
        await Expect(_page.Locator("#network-details")).ToBeHiddenAsync();
        Assert.Empty(errors);
        await _page.Context.SetOfflineAsync(false);
        await Expect(_page.Locator("#space-title")).ToContainTextAsync("demo");
    }

    [BrowserFact]
    public async Task The_focus_stays_on_a_hosts_buttons_while_the_hosts_are_redrawn()
    {
        ILocator row = _page.Locator("#host-list").GetByText("docker-node3", new() { Exact = true });
        await row.PressAsync("Enter");
        _mesh.SetPath(isCut: true);
        await Expect(Paths).ToHaveTextAsync("1 broken path");
        await Expect(row).ToBeFocusedAsync();

        ILocator details = _page.GetByRole(AriaRole.Button, new() { Name = "Show its containers" });
        await details.FocusAsync();
        _mesh.SetPath(isCut: false);
        await Expect(Paths).ToHaveTextAsync("All 3 paths are open");
        await Expect(details).ToBeFocusedAsync();
    }

    [BrowserFact]
    public async Task The_panel_follows_its_container()
    {
        ILocator panel = _page.Locator("#trace");
        await _page.Locator("#container-list").GetByText("web-1", new() { Exact = true }).PressAsync("Enter");
        await Expect(panel).ToContainTextAsync("10.0.0.2 on demo · healthy");

        _mesh.Change("web-1", one => one with { ContainerId = new('f', 64), Health = EndpointHealth.Starting });
        _mesh.Happens(_mesh.Members[0], EventKind.EndpointChanged, "web-1 was recreated");
        await Expect(panel).ToContainTextAsync("10.0.0.2 on demo · starting");

        _mesh.Change("web-1", _ => null);
        _mesh.Happens(_mesh.Members[0], EventKind.EndpointEnded, "web-1 has ended");
        await Expect(panel).ToContainTextAsync("web-1 on docker-node1 has stopped");
    }

    [BrowserFact]
    public async Task The_filter_of_a_network_can_be_cleared_and_ends_with_the_network()
    {
        ILocator backend = _page.Locator("#network-list button").Filter(new() { HasText = "backend" });
        ILocator range = _page.Locator("#page-range");
        await backend.PressAsync("Enter");
        await Expect(range).ToHaveTextAsync("1–4 of 4");
        await _page.GetByRole(AriaRole.Button, new() { Name = "Show all" }).PressAsync("Enter");
        await Expect(range).ToHaveTextAsync("1–12 of 12");

        await backend.PressAsync("Enter");
        await Expect(range).ToHaveTextAsync("1–4 of 4");
        _mesh.ChangeNetworks(network => network.Record.Name == "backend" ? null : network);

        await Expect(range).ToHaveTextAsync("1–8 of 8");
        await Expect(_page.Locator("#containers-title")).ToHaveTextAsync("Containers");
    }

    private async Task NothingIsKnown()
    {
        await Expect(_page.Locator("#host-list td[data-heading='State']"))
            .ToHaveTextAsync(["unknown", "unknown", "unknown"]);
        await Expect(Verdict).ToContainTextAsync("State unknown");
        await Expect(Paths).ToContainTextAsync("unknown");
        Assert.Equal(0, await _page.EvaluateAsync<int>(CountGreen));
    }
}
