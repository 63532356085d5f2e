using Microsoft.Playwright;

namespace MeshNet.Page.Tests;

/// <summary>Debian's Chromium without a window, for all tests of a class.</summary>
public sealed class Browser : IAsyncLifetime
{
    /// <summary>As long as Playwright waits for an action. Its 5 s for an assertion would test the machine's speed.</summary>
    private const int AssertionTimeoutMilliseconds = 30_000;

    private IPlaywright? _playwright;
    private IBrowser? _chromium;

    /// <summary>Null where there is none.</summary>
    public static string? Program { get; } = (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':')
        .Select(directory => Path.Combine(directory, "chromium"))
        .FirstOrDefault(File.Exists);

    public async Task InitializeAsync()
    {
        if (Program is not null)
        {
            Assertions.SetDefaultExpectTimeout(AssertionTimeoutMilliseconds);
            _playwright = await Playwright.CreateAsync();
            _chromium = await _playwright.Chromium.LaunchAsync(new() { ExecutablePath = Program });
        }
    }

    public async Task DisposeAsync()
    {
        await (_chromium?.DisposeAsync() ?? ValueTask.CompletedTask);
        _playwright?.Dispose();
    }

    /// <summary>A page left open keeps refreshing while later tests run.</summary>
    internal Task ClosePagesAsync() => Task.WhenAll((_chromium?.Contexts ?? []).ToArray().Select(context => context.CloseAsync()));

    /// <summary>Opens the page of a mesh, and waits until it has shown everything once.</summary>
    internal async Task<IPage> OpenAsync(MadeUpMesh mesh, bool hasKey = true)
    {
        IBrowserContext context = await _chromium!.NewContextAsync(new()
        {
            ViewportSize = new() { Width = 1280, Height = 900 },
            Permissions = ["clipboard-read", "clipboard-write"],
        });
        IPage page = await context.NewPageAsync();
        string link = await mesh.LinkAsync();
        await page.GotoAsync(hasKey ? link : link.Split('#')[0]);
        // The first page of a run waits for the server's code to be compiled, beside other tests.
        await Assertions.Expect(page.Locator("#connection")).ToHaveTextAsync("Live", new() { Timeout = 60_000 });
        return page;
    }
}

/// <summary>A test that needs a browser, which <c>tests/run</c> installs if it may.</summary>
public sealed class BrowserFactAttribute : FactAttribute
{
    public BrowserFactAttribute() => Skip = Browser.Program is null ? "chromium is not installed: apt-get install chromium" : null;
}
