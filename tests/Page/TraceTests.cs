using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace MeshNet.Page.Tests;

/// <summary>The panel that traces the path between two containers of a healthy mesh.</summary>
public sealed class TraceTests(Browser browser) : IClassFixture<Browser>, IAsyncLifetime
{
    private MadeUpMesh _mesh = null!;
    private IPage _page = null!;

    private ILocator Result => _page.Locator("#trace-result");

    public async Task InitializeAsync() =>
        _mesh = await MadeUpMesh.StartAsync(hosts: 3, containers: 24, isHealthy: true);

    public async Task DisposeAsync()
    {
        await browser.ClosePagesAsync();
        await _mesh.DisposeAsync();
    }

    [BrowserFact]
    public async Task The_chosen_network_is_traced_and_named()
    {
        _mesh.AttachTwice("web-1", "cron-7");
        _mesh.IsWireGuardBlocked = true;
        _page = await browser.OpenAsync(_mesh);

        await _page.Locator("#network-list").GetByText("demo").PressAsync("Enter");
        await Container("web-1").PressAsync("Enter");
        await _page.WaitForResponseAsync("**/meshnet/endpoints");
        await Container("cron-7").PressAsync("Enter");
        await Expect(Result).ToContainTextAsync("web-1 to cron-7 on network demo; the fault is on");

        await _page.Locator("#network-list").GetByText("backend").PressAsync("Enter");
        await Expect(Result.Locator(".well")).ToContainTextAsync("reach each other on network backend");
    }

    [BrowserFact]
    public async Task A_verdict_is_renewed_when_the_path_is_cut_or_healed_and_is_marked_when_it_is_old()
    {
        await Trace();

        _mesh.IsWireGuardBlocked = true;
        await Expect(Result).ToContainTextAsync("the fault is on");

        // A trace that was under way can find the cut before the page has heard of the problem.
        await Expect(_page.Locator("#problem-list")).ToContainTextAsync("although gossip gets through");
        _mesh.IsWireGuardBlocked = false;
        await Expect(Result).ToContainTextAsync("reach each other");

        await Expect(Result).ToContainTextAsync("this result is old");
        await _page.GetByRole(AriaRole.Button, new() { Name = "Trace again" }).ClickAsync();
        await Expect(Result).Not.ToContainTextAsync("this result is old");
        await Expect(Result).ToContainTextAsync("reach each other");
    }

    [BrowserFact]
    public async Task A_port_can_be_chosen_and_the_verdict_names_it()
    {
        await Trace();
        await Expect(Result).ToContainTextAsync("No port was tested");

        await Choose("80");
        await Expect(Result).ToContainTextAsync("web-1 to cron-7 at port 80/tcp on network demo; the fault is on");
        await Choose("443");
        await Expect(Result.Locator(".well")).ToHaveTextAsync("web-1 reaches cron-7 at port 443/tcp on network demo.");
        await Choose("../http");
        await Expect(Result).ToContainTextAsync("'../http' is not a port");

        async Task Choose(string port)
        {
            await _page.Locator("#trace-port").FillAsync(port);
            await _page.Keyboard.PressAsync("Enter");
        }
    }

    [BrowserFact]
    public async Task On_a_small_phone_the_panel_does_not_cover_what_is_found()
    {
        _page = await browser.OpenAsync(_mesh, hasKey: false);
        await _page.SetViewportSizeAsync(360, 640);
        await Container("web-1").ClickAsync();

        // As low as the box can be while it is not covered itself.
        await _page.GetByLabel("Find").EvaluateAsync("box => box.scrollIntoView({ block: 'end' })");
        await _page.GetByLabel("Find").FillAsync("cron-7");

        // Playwright's own click would scroll first.
        LocatorBoundingBoxResult box = (await Container("cron-7").BoundingBoxAsync())!;
        await _page.Mouse.ClickAsync(box.X + (box.Width / 2), box.Y + (box.Height / 2));
        await Expect(Result).ToContainTextAsync("web-1 and cron-7 reach each other");
    }

    private ILocator Container(string name) => _page.Locator("#container-list").GetByText(name, new() { Exact = true });

    private async Task Trace()
    {
        _page = await browser.OpenAsync(_mesh);
        await Container("web-1").PressAsync("Enter");
        await Container("cron-7").PressAsync("Enter");
        await Expect(Result).ToContainTextAsync("reach each other on network demo");
    }
}
