using MeshNet.Lab.Tests;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace MeshNet.Page.Tests;

/// <summary>200 hosts and 5,000 containers. What takes a browser long is to draw them, so it draws only some.</summary>
public sealed class LargeMeshTests(Browser browser) : IClassFixture<Browser>
{
    private const int DrawnMax = 50;

    [BrowserFact]
    public async Task Any_of_5000_containers_is_found_while_its_name_is_typed()
    {
        await using MadeUpMesh mesh = await MadeUpMesh.StartAsync(hosts: 200, containers: 5000);
        IPage page = await browser.OpenAsync(mesh);

        // Until the next frame is on the screen.
        Typed[] typed = await page.EvaluateAsync<Typed[]>(
            """
            async () => {
              const filter = document.getElementById('filter');
              const typed = [];
              for (const text of ['w', 'we', 'web', 'web-', 'web-4', 'web-49', 'web-499', 'web-49', 'web-4', '']) {
                const began = performance.now();
                filter.value = text;
                filter.dispatchEvent(new Event('input'));
                await new Promise(resolve => requestAnimationFrame(() => setTimeout(resolve)));
                const drawn = document.querySelectorAll('#container-list button').length;
                typed.push({ Milliseconds: performance.now() - began, Drawn: drawn });
              }
              return typed;
            }
            """);
        double median = typed.Select(wrappedKey => wrappedKey.Milliseconds).Order().ElementAt(typed.Length / 2);

        Figures.Print($"the page finds one of 5,000 containers in {Figures.Milliseconds(TimeSpan.FromMilliseconds(median))}");
        Assert.All(typed, wrappedKey => Assert.InRange(wrappedKey.Drawn, 1, DrawnMax));
        await page.GetByLabel("Find").FillAsync("web-4993");
        await Expect(page.Locator("#page-range")).ToHaveTextAsync("1–1 of 1");
    }

    [BrowserFact]
    public async Task The_map_has_each_of_50_services_and_narrows_to_one()
    {
        await using MadeUpMesh mesh = await MadeUpMesh.StartAsync(hosts: 4, containers: 24);
        IPage page = await browser.OpenAsync(mesh);

        // Beside the shop's three, each is both a client and a server.
        await Expect(page.Locator("#map [title^=app]")).ToHaveCountAsync(2 * 47);
        await page.Locator("#map [title=app2]").First.PressAsync("Enter");

        await Expect(page.Locator("#map path")).ToHaveCountAsync(3);
    }

    /// <summary>What one more letter led to.</summary>
    private sealed class Typed
    {
        public double Milliseconds { get; set; }

        public int Drawn { get; set; }
    }
}
