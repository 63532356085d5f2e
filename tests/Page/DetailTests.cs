using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace MeshNet.Page.Tests;

/// <summary>What the page says of containers and networks, and to whom.</summary>
public sealed class DetailTests(Browser browser) : IClassFixture<Browser>
{
    /// <summary>The IPv4 addresses that are drawn on more than one line.</summary>
    private const string BrokenAddresses = """
        () => {
          const broken = [];
          const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
          while (texts.nextNode()) {
            for (const found of texts.currentNode.data.matchAll(/\d+(\.\d+){3}([/:]\d+)?/g)) {
              const range = new Range();
              range.setStart(texts.currentNode, found.index);
              range.setEnd(texts.currentNode, found.index + found[0].length);
              if (new Set([...range.getClientRects()].map(box => box.top)).size > 1) {
                broken.push(found[0]);
              }
            }
          }
          return broken;
        }
        """;

    [BrowserFact]
    public async Task Ports_are_shown_and_searched()
    {
        await using MadeUpMesh mesh = await MadeUpMesh.StartAsync(hosts: 3, containers: 40);
        mesh.Change("web-1", one => one with { Labels = one.Labels.With(ContainerLabels.Published, "8080/tcp") });
        mesh.Change("redis-3", one => one with { Ports = [new("tcp", 8000, 8100)] });
        mesh.Change("cron-7", one => one with { Ingress = [new("udp", 8080, 80)] });
        IPage page = await browser.OpenAsync(mesh);

        await page.GetByLabel("Find").FillAsync("8080");

        await Expect(page.Locator("#container-list td[data-heading='Ports']"))
            .ToHaveTextAsync(["8080/tcp (published)", "ingress 8080 → 80/udp", "8000-8100/tcp"]);
        await page.Context.CloseAsync();
    }

    [BrowserFact]
    public async Task Each_mapping_has_its_address_and_a_search_finds_what_a_person_means()
    {
        const string Mappings = "0.0.0.0 3000/tcp 80,0.0.0.0 18443/tcp 443,127.0.0.1 15432/tcp 5432";
        await using MadeUpMesh mesh = await MadeUpMesh.StartAsync(hosts: 3, containers: 24, isHealthy: true);
        string virtualIp = mesh.AddVirtualIp("grafana");
        mesh.Change("cron-7", one => one with { ContainerId = $"abc80def{new string('0', 56)}" });
        mesh.Change("redis-3", one => one with { Ports = [new("tcp", 8080, 8080), new("tcp", 3000, 3000)] });
        mesh.Change("web-1", one => one with
        {
            Aliases = ["grafana"],
            Ports = [new("tcp", 443, 443), new("tcp", 5432, 5432), new("udp", 53, 53)],
            Labels = default(ContainerLabels).With(ContainerLabels.Mappings, Mappings)
                .With(ContainerLabels.Published, "3000/tcp,15432/tcp,18443/tcp")
                .With(ContainerLabels.ComposeProject, "store").With(ContainerLabels.ComposeService, "grafana"),
        });
        IPage page = await browser.OpenAsync(mesh);
        ILocator found = page.Locator("#container-list th");

        string[] words = ["80", "3000:80", "127.0.0.1:15432", "53/udp", "grafana.store", "grafana.demo", virtualIp];
        foreach (string word in words)
        {
            await page.GetByLabel("Find").FillAsync(word);
            await Expect(found).ToHaveTextAsync(["web-1"]);
        }

        await Expect(page.Locator("#container-list td[data-heading='Ports']"))
            .ToHaveTextAsync("0.0.0.0:3000 → 80/tcp 0.0.0.0:18443 → 443/tcp 127.0.0.1:15432 → 5432/tcp 53/udp");
        await page.GetByLabel("Find").FillAsync("abc80def");
        await Expect(found).ToHaveTextAsync(["cron-7"]);
        await page.Locator("#service-list").GetByText("store/grafana").ClickAsync();
        await Expect(found).ToHaveTextAsync(["web-1"]);
        await page.Context.CloseAsync();
    }

    [BrowserFact]
    public async Task Addresses_stay_whole_on_a_phone_whichever_way_it_is_held()
    {
        await using MadeUpMesh mesh = await MadeUpMesh.StartAsync(hosts: 3, containers: 24);
        mesh.Change("web-1", one => one with { Name = string.Concat(Enumerable.Repeat("longname", 20)) });
        IPage page = await browser.OpenAsync(mesh);

        foreach (int width in new[] { 320, 390, 844 })
        {
            await page.SetViewportSizeAsync(width, 900);
            Assert.Empty(await page.EvaluateAsync<string[]>(BrokenAddresses));
            Assert.Equal(width, await page.EvaluateAsync<int>("document.documentElement.scrollWidth"));
        }

        await page.Context.CloseAsync();
    }

    [BrowserFact]
    public async Task An_encrypted_network_is_marked()
    {
        await using MadeUpMesh mesh = await MadeUpMesh.StartAsync(hosts: 3, containers: 3);
        mesh.ChangeNetworks(one => one.Record.Name != "demo" ? one : one with
        {
            Record = one.Record with { Options = one.Record.Options.Add("encrypted", "") },
        });
        IPage page = await browser.OpenAsync(mesh);

        await Expect(page.Locator("#network-list td[data-heading='State']"))
            .ToHaveTextAsync(["open", "open, encrypted", "open", ""]);
        await page.Context.CloseAsync();
    }

    [BrowserFact]
    public async Task The_page_stays_at_127_0_0_1_when_the_api_has_another_address()
    {
        await using MadeUpMesh mesh = await MadeUpMesh.StartAsync(hosts: 3, containers: 3, listen: "127.0.0.2");

        IPage page = await browser.OpenAsync(mesh);

        Assert.StartsWith("http://127.0.0.1:", page.Url, StringComparison.Ordinal);
        await page.Context.CloseAsync();
    }

    [BrowserFact]
    public async Task Connections_and_lookups_show_only_with_the_link_and_until_it_is_renewed()
    {
        await using MadeUpMesh mesh = await MadeUpMesh.StartAsync(hosts: 3, containers: 24);
        IPage page = await browser.OpenAsync(mesh, hasKey: false);
        await IsLocked();

        await page.GotoAsync(await mesh.LinkAsync());
        await Expect(page.Locator("#map")).ToContainTextAsync("api.example.com");
        await Expect(page.Locator("#refusal-list")).ToContainTextAsync("tcp/5432");
        Assert.DoesNotContain("key", page.Url, StringComparison.Ordinal);

        await mesh.LinkAsync("--renew");
        await IsLocked();
        await page.Context.CloseAsync();

        async Task IsLocked()
        {
            await Expect(page.Locator("#map-note")).ToContainTextAsync("sudo meshnet page");
            await Expect(page.Locator("#refusal-note")).ToContainTextAsync("sudo meshnet page");
            await Expect(page.Locator("body")).Not.ToContainTextAsync("api.example.com");
            await Expect(page.Locator("#refusal-list tr")).ToHaveCountAsync(0);
        }
    }
}
