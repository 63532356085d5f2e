using System.Text;
using MeshNet.Contracts.Client;
using MeshNet.Daemon.Api;
using MeshNet.Node.Tests.Storage;

namespace MeshNet.Node.Tests.Api;

/// <summary>The routes that ask other hosts.</summary>
public sealed class HostsRoutesTests : IAsyncLifetime
{
    private readonly TemporaryDirectory _directory = new();
    private readonly FakeHosts _hosts = new();
    private HttpClient _client = new();
    private ManagementServer? _server;

    public async Task InitializeAsync()
    {
        string path = Path.Combine(_directory.Path, "cli.sock");
        _server = await ManagementServer.StartAsync(path, null, new FakeControl { Hosts = _hosts }, (_, _, _) => { });
        _client = new(OwnSocket.Handler(path)) { BaseAddress = new Uri("http://meshnet") };
    }

    public async Task DisposeAsync()
    {
        _client.Dispose();
        await _server!.DisposeAsync();
        _directory.Dispose();
    }

    [Fact]
    public async Task Each_host_has_a_line_with_its_answer_or_why_there_is_none()
    {
        _hosts.Answers["a"] = new HostAnswer(200, "{\n  \"State\": \"ready\"\n}"u8.ToArray());
        _hosts.Answers["b"] = null;
        _hosts.Answers["c"] = new HostAnswer(200, "<html>"u8.ToArray());

        string[] lines = (await _client.GetStringAsync("/meshnet/all/networks/x%20y?timeout=1.5s&network=a%26b")).Split('\n');

        Assert.Equal("""{"Host":"a","Node":"00000000000000000000000000000001","Status":200,"Answer":{"State":"ready"}}""", lines[0]);
        Assert.Equal("""{"Host":"b","Node":"00000000000000000000000000000002","Error":"b is silent"}""", lines[1]);
        Assert.Contains("its response is not JSON", lines[2], StringComparison.Ordinal);
        Assert.Equal("", lines[3]);
        Assert.Equal(("GET", "/meshnet/networks/x%20y?network=a%26b", TimeSpan.FromSeconds(1.5)), (_hosts.Asked!.Method, _hosts.Asked.Path, _hosts.Timeout));
    }

    [Fact]
    public async Task One_host_answers_as_its_own_socket_does()
    {
        _hosts.Answers["a"] = new HostAnswer(409, """{"Error":"not now"}"""u8.ToArray());

        using HttpResponseMessage response = await _client.PostAsync("/meshnet/hosts/a/log-level", new StringContent("{}", Encoding.UTF8, "application/json"));

        Assert.Equal(HttpStatusCode.Conflict, response.StatusCode);
        Assert.Equal("""{"Error":"not now"}""", await response.Content.ReadAsStringAsync());
        Assert.Equal(("POST", "/meshnet/log-level", "{}"), (_hosts.Asked!.Method, _hosts.Asked.Path, Encoding.UTF8.GetString(_hosts.Asked.Body.Span)));
    }

    [Theory]
    [InlineData("/meshnet/hosts/b/status", HttpStatusCode.GatewayTimeout, "b is silent")]
    [InlineData("/meshnet/all/status?timeout=0s", HttpStatusCode.BadRequest, "the timeout '0s' is out of range")]
    [InlineData("/meshnet/all/status?timeout=2h", HttpStatusCode.BadRequest, "up to 60s")]
    [InlineData("/meshnet/all/status?timeout=soon", HttpStatusCode.BadRequest, "soon")]
    public async Task What_cannot_be_done_is_said(string path, HttpStatusCode status, string sentence)
    {
        _hosts.Answers["b"] = null;

        using HttpResponseMessage response = await _client.GetAsync(path);

        Assert.Equal(status, response.StatusCode);
        Assert.Contains(sentence, await response.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }
}
