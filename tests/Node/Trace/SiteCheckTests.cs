using System.Text;
using MeshNet.Cli.Edges;
using MeshNet.Contracts;
using MeshNet.Diagnostics.Trace;

namespace MeshNet.Node.Tests.Trace;

/// <summary>What a trace says of a URL whose port it has reached.</summary>
public sealed class SiteCheckTests
{
    private static readonly TraceEnd s_host = new("1", "home", "home", IsHere: true);

    [Theory]
    [InlineData("http", "HTTP/1.1 200 OK", null, null)]
    [InlineData("http", "HTTP/1.1 301 Moved\r\nLocation: /login", null, "answers 301 Moved")]
    [InlineData("http", "HTTP/1.1 401 Unauthorized", null, "answers 401")]
    [InlineData("http", "HTTP/1.1 404 Not Found", "answers 404 Not Found", null)]
    [InlineData("http", "HTTP/1.1 502 Bad Gateway", "answers 502 Bad Gateway", null)]
    [InlineData("http", "SSH-2.0-OpenSSH", "gives no HTTP response", null)]
    [InlineData("https", "HTTP/1.1 200 OK", "fails in TLS", null)]
    public async Task Only_a_success_is_said_to_work(string scheme, string response, string? fault, string? doubt)
    {
        using TcpListener server = new(IPAddress.Loopback, 0);
        server.Start();
        TraceStep connected = TraceStep.Of("home", "connects", "", null) with { Address = $"{server.LocalEndpoint}" };

        Task<TraceReport> tracing =
            SiteCheck.AppendAsync(ReportOf(connected), new($"{scheme}://me:secret@shop.example/cart"), default);
        using Socket client = await server.AcceptSocketAsync();
        await client.ReceiveAsync(new byte[4096]);
        await client.SendAsync(Encoding.ASCII.GetBytes($"{response}\r\nContent-Length: 0\r\n\r\n"));
        TraceReport report = await tracing;

        Assert.Equal((fault is null, doubt is null), (report.Works, report.Unverified is null));
        Assert.Contains(fault ?? "", report.Fault?.What ?? "", StringComparison.Ordinal);
        Assert.Contains(doubt ?? "", report.Unverified ?? "", StringComparison.Ordinal);
        Assert.StartsWith($"{scheme}://shop.example/cart ", report.Steps[^1].Seen, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_url_whose_port_this_host_has_not_reached_is_not_requested()
    {
        TraceReport untested = ReportOf(TraceStep.Of("home", "connects", "80/tcp is not tested", null));

        TraceReport report = await SiteCheck.AppendAsync(untested, new("http://shop.example/"), default);

        Assert.Equal("http://shop.example/ was not requested", report.Unverified);
    }

    [Theory]
    [InlineData("http://shop.example/a", "cloud:80", "http://shop.example/a")]
    [InlineData("shop.example", "cloud:443", "https://shop.example/")]
    [InlineData("shop.example", "cloud:80", "http://shop.example/")]
    [InlineData("shop.example:443", "cloud:443", null)]
    [InlineData("443@cloud", "cloud:443", null)]
    [InlineData("443", "443", null)]
    [InlineData("ssh://shop.example:22", "cloud:22", null)]
    public void Only_a_url_or_a_bare_name_gets_a_request(string text, string target, string? url) =>
        Assert.Equal(url, SiteName.ToUrl(text, target)?.ToString());

    private static TraceReport ReportOf(TraceStep step) =>
        TraceRun.Report(new("demo", s_host, s_host), [step], [], null);
}
