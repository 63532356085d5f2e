using System.Text.RegularExpressions;
using MeshNet.Daemon.Api;
using MeshNet.Node.Tests.Api;

namespace MeshNet.Node.Tests.WebPage;

/// <summary>How the page's files are served, and what they may have in them. tests/Page shows what it does.</summary>
public sealed class PageRoutesTests : IAsyncLifetime
{
    private const int FileBytesMax = 12 * 1024;

    private Served _served = null!;

    public static TheoryData<string> Files =>
        [.. typeof(ManagementServer).Assembly.GetManifestResourceNames().Where(name => name.StartsWith("page/", StringComparison.Ordinal)).Select(name => name["page/".Length..])];

    public async Task InitializeAsync() => _served = await Served.StartAsync(settings => settings with { BasePath = "/hosts/one" });

    public async Task DisposeAsync() => await _served.DisposeAsync();

    [Fact]
    public async Task The_page_takes_nothing_from_elsewhere_and_is_sent_once()
    {
        using HttpResponseMessage page = await Get("/hosts/one/meshnet/ui");
        Assert.Equal("text/html", page.Content.Headers.ContentType!.MediaType);
        Assert.StartsWith("default-src 'self';", page.Headers.GetValues("Content-Security-Policy").Single(), StringComparison.Ordinal);

        using HttpResponseMessage again = await Get("/hosts/one/meshnet/ui", page.Headers.ETag!.ToString());
        Assert.Equal(HttpStatusCode.NotModified, again.StatusCode);
        using HttpResponseMessage other = await Get("/hosts/one/meshnet/ui/main.js", page.Headers.ETag!.ToString());
        Assert.Equal((HttpStatusCode.OK, "text/javascript"), (other.StatusCode, other.Content.Headers.ContentType!.MediaType));
    }

    [Fact]
    public async Task A_slash_too_many_leads_to_the_page_behind_a_proxy_as_well()
    {
        using HttpResponseMessage page = await Get("/hosts/one/meshnet/ui/");
        Assert.Equal(new Uri(_served.Url, "/hosts/one/meshnet/ui"), page.RequestMessage!.RequestUri);
        using HttpResponseMessage missing = await Get("/hosts/one/meshnet/ui/PageRoutes.cs");
        Assert.Equal(HttpStatusCode.NotFound, missing.StatusCode);
    }

    [Theory]
    [MemberData(nameof(Files))]
    public async Task A_file_holds_one_idea_and_only_text_of_its_own(string name)
    {
        using HttpResponseMessage file = await Get($"/hosts/one/meshnet/ui/{name}");
        string text = await file.Content.ReadAsStringAsync();

        Assert.InRange(text.Length, 1, FileBytesMax);
        Assert.DoesNotMatch(new Regex(@"innerHTML|outerHTML|insertAdjacentHTML|document\.write|\beval\(|(?<!xmlns=""|NS\(')https?://"), text);
    }

    private async Task<HttpResponseMessage> Get(string path, string? known = null)
    {
        using HttpRequestMessage request = new(HttpMethod.Get, path);
        if (known is not null)
        {
            request.Headers.Add("If-None-Match", known);
        }

        return await _served.Connect().SendAsync(request);
    }
}
