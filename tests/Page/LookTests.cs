using Deque.AxeCore.Commons;
using Microsoft.Playwright;

namespace MeshNet.Page.Tests;

/// <summary>The page on a desk and on a phone, by day and by night. What it looked like stays with the results of the run.</summary>
public sealed class LookTests(Browser browser) : IClassFixture<Browser>
{
    private const int Desk = 1280;
    private const int Phone = 390;

    /// <summary>Every rule runs, but only violations are described and leave the browser: doing that for each element that passed is most of axe's work.</summary>
    private const string Violations =
        """
        async () => (await axe.run({ resultTypes: ['violations'] })).violations.map(({ help, nodes }) => `${help}: ${nodes.map(node => node.html).join(', ')}`)
        """;

    private static readonly string s_pictures =
        Environment.GetEnvironmentVariable("MESHNET_TESTS_PICTURES") is { Length: > 0 } directory ? directory : Path.Combine(AppContext.BaseDirectory, "pictures");

    [BrowserFact]
    public Task Three_hosts_look_well_everywhere() => Look(
        "3-hosts", MadeUpMesh.StartAsync(hosts: 3, containers: 24), (Desk, ColorScheme.Light), (Desk, ColorScheme.Dark), (Phone, ColorScheme.Light), (Phone, ColorScheme.Dark));

    [BrowserFact]
    public Task The_page_is_laid_out_correctly_with_200_hosts() =>
        Look("200-hosts", MadeUpMesh.StartAsync(hosts: 200, containers: 5000), (Desk, ColorScheme.Light), (Phone, ColorScheme.Dark));

    [BrowserFact]
    public Task The_page_is_laid_out_correctly_for_a_healthy_mesh() => Look("healthy", MadeUpMesh.StartAsync(hosts: 3, containers: 9, isHealthy: true), (Desk, ColorScheme.Light));

    /// <summary>The page is loaded once: width and colour scheme only change its styles.</summary>
    private async Task Look(string name, Task<MadeUpMesh> starting, params (int Width, ColorScheme Scheme)[] looks)
    {
        await using MadeUpMesh mesh = await starting;
        IPage page = await browser.OpenAsync(mesh);
        // By keyboard: probe results keep arriving, and can move a row between the press and the release of a mouse button.
        await page.Locator("#host-list button").First.PressAsync("Enter");
        await page.Locator("#network-list button").First.PressAsync("Enter");
        await Assertions.Expect(page.Locator("#network-details")).ToBeVisibleAsync();
        await page.Locator("#container-list button").First.PressAsync("Enter");
        // A hidden page stops refreshing, and no longer competes with axe.
        await page.EvaluateAsync("void Object.defineProperty(document, 'hidden', { value: true })");
        await page.EvaluateAsync(new BundledAxeScriptProvider().GetScript());
        foreach ((int width, ColorScheme scheme) in looks)
        {
            await page.SetViewportSizeAsync(width, 900);
            await page.EmulateMediaAsync(new() { ColorScheme = scheme });
            await page.EvaluateAsync("scrollTo(0, 0)");
            string picture = $"{name}-{width}-{scheme}".ToLowerInvariant();
            await page.ScreenshotAsync(new() { Path = Path.Combine(s_pictures, $"{picture}.png"), FullPage = true });

            Assert.Empty((await page.EvaluateAsync<string[]>(Violations)).Select(violation => $"{picture}: {violation}"));
            Assert.Equal(width, await page.EvaluateAsync<int>("document.documentElement.scrollWidth"));
        }

        await page.Context.CloseAsync();
    }
}
