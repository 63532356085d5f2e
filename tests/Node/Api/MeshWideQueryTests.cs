using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using MeshNet.Contracts;
using MeshNet.Daemon.Api;
using MeshNet.Node.Tests.Storage;

namespace MeshNet.Node.Tests.Api;

/// <summary>What the page asks all hosts, over TCP and without a token.</summary>
public sealed class MeshWideQueryTests : IAsyncLifetime
{
    private readonly TemporaryDirectory _directory = new();
    private readonly FakeHosts _hosts = new();
    private readonly HttpClient _client = new();
    private FakeControl _control = null!;
    private ManagementServer? _server;

    public async Task InitializeAsync()
    {
        _control = new() { Hosts = _hosts };
        _control.Add(1, MemberStatus.Alive, "192.0.2.1:7947");
        _server = await ManagementServer.StartAsync(
            Path.Combine(_directory.Path, "cli.sock"),
            new(new IPEndPoint(IPAddress.Loopback, 0), IsReadOnly: true, Token: null),
            _control,
            (_, _, _) => { });
        _client.BaseAddress = new Uri(_server.Urls.Single(url => url.Contains("127.0.0.1", StringComparison.Ordinal)));
    }

    public async Task DisposeAsync()
    {
        _client.Dispose();
        await _server!.DisposeAsync();
        _directory.Dispose();
    }

    [Fact]
    public async Task What_many_hosts_say_is_said_once_and_first()
    {
        _hosts.Answers["a"] = Status("the disk is full", "c does not answer");
        _hosts.Answers["b"] = Status("c does not answer");
        _hosts.Answers["c"] = null;
        _hosts.Answers["d"] = new HostAnswer(200, "<html>"u8.ToArray());
        _hosts.Answers["e"] = new HostAnswer(503, """{"Error":"e is busy"}"""u8.ToArray());

        ProblemRow[] problems = await Get("/meshnet/survey/problems", ModelJson.Default.ProblemRowArray);

        Assert.Equal(
            ["c does not answer: a b", "c is silent: c", "e is busy: e", "the disk is full: a"],
            problems.Where(problem => !problem.Hosts.Contains("d")).Select(problem => $"{problem.Text}: {string.Join(' ', problem.Hosts)}"));
        Assert.StartsWith("its response cannot be read", problems.Single(problem => problem.Hosts.Contains("d")).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_host_tries_its_ways_once_for_many_readers()
    {
        PathRow way = new("02", true, true, true, true, false, 0, 1);
        _hosts.Answers["a"] = new HostAnswer(200, JsonSerializer.SerializeToUtf8Bytes([way], ModelJson.Default.PathRowArray));
        Assert.Equal([way], await Get("/meshnet/survey/ways/a", ModelJson.Default.PathRowArray));
        Assert.Equal("/meshnet/paths", _hosts.Asked!.Path);

        _hosts.Answers["a"] = null;
        _hosts.Answers["b"] = null;

        Assert.Equal([way], await Get("/meshnet/survey/ways/a", ModelJson.Default.PathRowArray));
        Assert.Empty(await Get("/meshnet/survey/ways/b", ModelJson.Default.PathRowArray));
    }

    [Fact]
    public async Task A_trace_says_what_is_wrong_or_who_says_nothing()
    {
        _hosts.Answers["node1"] = new HostAnswer(503, """{"Error":"the kernel refuses"}"""u8.ToArray());

        TraceReport report = await Get("/meshnet/survey/trace/web/db", ModelJson.Default.TraceReport);

        Assert.False(report.Works || report.Ends.To.NodeDead);
        Assert.Equal("node1 did not report its state: the kernel refuses", report.Fault!.What);
        Assert.Equal(report.Fault.What, report.Steps.Last().Fault!.What);
        using HttpResponseMessage unknown = await _client.GetAsync(new Uri("/meshnet/survey/trace/web/nobody", UriKind.Relative));
        Assert.Equal(HttpStatusCode.NotFound, unknown.StatusCode);
    }

    [Fact]
    public async Task The_ends_of_a_trace_are_marked_when_their_host_counts_as_dead()
    {
        _hosts.Answers["node1"] = null;
        _control.Set(1, MemberStatus.Dead);

        TraceReport report = await Get("/meshnet/survey/trace/web/db", ModelJson.Default.TraceReport);

        Assert.True(report.Ends.From.NodeDead && report.Ends.To.NodeDead);
    }

    [Fact]
    public async Task A_range_is_refused_as_a_sender_in_the_words_that_were_typed()
    {
        Uri route = new("/meshnet/survey/trace/203.0.113.0%2F24/web", UriKind.Relative);

        using HttpResponseMessage answer = await _client.GetAsync(route);

        Assert.Contains("203.0.113.0/24 is a range", await answer.Content.ReadAsStringAsync());
    }

    private static HostAnswer Status(params string[] problems)
    {
        StatusReport status = new("0.1", "ready", "", "", "", "", 0, 0, 0, 0, "", [.. problems], [], ImmutableSortedDictionary<string, long>.Empty)
        {
            ProblemDetails = [.. problems.Select(ProblemDetail.OfText)],
        };
        return new(200, JsonSerializer.SerializeToUtf8Bytes(status, ModelJson.Default.StatusReport));
    }

    private async Task<T> Get<T>(string path, JsonTypeInfo<T> type) => (await _client.GetFromJsonAsync(new Uri(path, UriKind.Relative), type))!;
}
