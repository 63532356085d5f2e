using System.Collections.Concurrent;
using System.Text.Json;
using Akka.Event;
using MeshNet.Contracts;
using MeshNet.Contracts.Client;
using MeshNet.Docker.Api;
using MeshNet.Hosting.Service;
using MeshNet.Node.Tests.Storage;
using static MeshNet.Node.Tests.DockerApi.TestMesh;

namespace MeshNet.Node.Tests.DockerApi;

public sealed class DockerApiServerTests : IAsyncLifetime
{
    private static readonly EndpointView[] s_front =
    [
        Endpoint('a', "web1", tier: "one"), Endpoint('b', "web2", EndpointHealth.Healthy, "two"), Endpoint('c', "sick", EndpointHealth.Unhealthy),
        Endpoint('d', "frozen", EndpointHealth.Paused), Endpoint('e', "leaving", EndpointHealth.Stopping),
    ];

    private readonly TemporaryDirectory _directory = new();
    private readonly ConcurrentQueue<Exception> _defects = [];
    private readonly EarlyTimers _time = new();
    private readonly HttpClient _client;
    private DockerApiServer _server;
    private MeshView? _view = View(s_front, Endpoint('f', "db", network: 2));
    private Action<MeshView?>? _changed;

    public DockerApiServerTests()
    {
        _server = NewServer();
        _client = new(OwnSocket.Handler(SocketPath)) { BaseAddress = new("http://docker") };
    }

    private string SocketPath => Path.Combine(_directory.Path, "api", "docker.sock");

    public Task InitializeAsync() => _server.StartAsync();

    public async Task DisposeAsync()
    {
        _client.Dispose();
        await _server.DisposeAsync();
        _directory.Dispose();
        Assert.Empty(_defects);
    }

    [Theory]
    [InlineData("", "web1 web2 db")]
    [InlineData("all=1", "web1 web2 sick frozen db")]
    [InlineData("all=false&limit=0", "web1 web2 db")]
    [InlineData("limit=3", "web1 web2 sick")]
    [InlineData("""filters={"label":["traefik.enable"]}""", "web1 web2")]
    [InlineData("""filters={"label":{"traefik.enable=true":true,"traefik.tier=two":true}}""", "web2")]
    [InlineData("""filters={"label":["meshnet.host=here"]}""", "")]
    [InlineData("""filters={"name":["^/web1$","^d"]}""", "web1 db")]
    [InlineData("""filters={"name":["web"],"id":["bb"]}""", "web2")]
    [InlineData("""filters={"health":["unhealthy","none"],"status":["running"]}""", "web1 sick db")]
    [InlineData("""filters={"status":["paused"]}""", "frozen")]
    [InlineData("""filters={"network":["back"],"expose":["81"],"is-task":["false"]}""", "db")]
    [InlineData("""filters={"expose":["80/udp","82-90"]}""", "")]
    public async Task The_list_obeys_docker_s_parameters(string query, string names) => Assert.Equal(
        names, string.Join(' ', (await Get($"/v1.24/containers/json?{query}")).EnumerateArray().Select(container => container.GetProperty("Names")[0].GetString()![1..])));

    [Theory]
    [InlineData("", "front back")]
    [InlineData("""{"label":["zone=back"],"driver":["meshnet"],"dangling":["0"]}""", "back")]
    [InlineData("""{"name":{"ron":true},"type":["custom"],"scope":["local"]}""", "front")]
    [InlineData("""{"driver":["bridge"]}""", "")]
    public async Task The_list_of_networks_obeys_docker_s_filters(string filters, string names) =>
        Assert.Equal(names, string.Join(' ', (await Get($"/networks?filters={filters}")).EnumerateArray().Select(network => network.GetProperty("Name"))));

    [Theory]
    [InlineData("POST", "/v1.47/containers/web1/kill", 403, "POST /containers/web1/kill is not allowed")]
    [InlineData("DELETE", "/containers/json", 403, "read-only")]
    [InlineData("GET", "/containers/web1/logs", 403, "read-only")]
    [InlineData("GET", "/info", 403, "read-only")]
    [InlineData("GET", "/containers/leaving/json", 404, "No such container: leaving")]
    [InlineData("GET", """/containers/json?filters={"colour":["red"]}""", 400, "invalid filter 'colour'")]
    [InlineData("GET", """/networks?filters={"health":["none"]}""", 400, "invalid filter 'health'")]
    [InlineData("GET", """/events?filters={"colour":["red"]}""", 400, "invalid filter 'colour'")]
    [InlineData("GET", """/containers/json?filters={"status":["up"]}""", 400, "invalid filter 'status=up'")]
    [InlineData("GET", """/containers/json?filters={"name":["("]}""", 400, "a regular expression")]
    [InlineData("GET", """/containers/json?filters={"label":"a"}""", 400, "write filters as JSON")]
    [InlineData("GET", "/containers/json?limit=few", 400, "invalid limit")]
    [InlineData("GET", "/events?since=yesterday", 400, "Unix seconds")]
    public async Task A_refusal_says_why(string method, string path, int status, string message)
    {
        using HttpRequestMessage request = new(new(method), path);
        using HttpResponseMessage response = await _client.SendAsync(request);
        Assert.Equal(status, (int)response.StatusCode);
        Assert.Contains(message, JsonElement.Parse(await response.Content.ReadAsStringAsync()).GetProperty("message").GetString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("web2")]
    [InlineData("web2.there")]
    [InlineData("bbb")]
    public async Task Inspect_has_address_ports_health_and_labels(string reference)
    {
        JsonElement container = await Get($"/containers/{reference}/json");
        JsonElement settings = container.GetProperty("NetworkSettings");
        Assert.Equal("10.0.1.98", settings.GetProperty("Networks").GetProperty("front").GetProperty("IPAddress").GetString());
        Assert.Equal("""{"80/tcp":null,"81/tcp":null}""", $"{settings.GetProperty("Ports")}");
        Assert.Equal("""{"Status":"running","Running":true,"Paused":false,"Health":{"Status":"healthy"}}""", $"{container.GetProperty("State")}");
        Assert.Equal("""{"meshnet.host":"there","traefik.enable":"true","traefik.tier":"two"}""", $"{container.GetProperty("Config").GetProperty("Labels")}");
    }

    [Fact]
    public async Task A_name_that_several_hosts_use_means_this_host_s_container()
    {
        _view = View([Endpoint('a', "web"), Endpoint('b', "web") with { Owner = Here }, Endpoint('c', "db"), Endpoint('d', "db")]);
        Assert.Equal(new string('b', 64), (await Get("/containers/web/json")).GetProperty("Id").GetString());
        Assert.Equal(HttpStatusCode.BadRequest, (await Assert.ThrowsAsync<HttpRequestException>(() => Get("/containers/db/json"))).StatusCode);
    }

    [Fact]
    public async Task A_long_list_arrives_whole_with_the_ports_up_to_their_limit()
    {
        _view = View([.. "abcd".Select(letter => Endpoint(letter, $"{letter}")).Select(one => one with { Record = one.Record with { Ports = [new("udp", 1, 65535)] } })]);
        Assert.Equal([1024, 1024, 1024, 1024], (await Get("/containers/json")).EnumerateArray().Select(container => container.GetProperty("Ports").GetArrayLength()));
    }

    [Fact]
    public async Task Ping_and_version_need_no_mesh_and_a_list_is_an_error_without_one()
    {
        _view = null;
        using HttpRequestMessage ping = new(HttpMethod.Head, "/_ping");
        using HttpResponseMessage response = await _client.SendAsync(ping);

        Assert.Equal((await Get("/version")).GetProperty("ApiVersion").GetString(), response.EnsureSuccessStatusCode().Headers.GetValues("Api-Version").Single());
        Assert.Equal("OK", await _client.GetStringAsync("/v1.41/_ping"));
        Assert.Equal(HttpStatusCode.ServiceUnavailable, (await Assert.ThrowsAsync<HttpRequestException>(() => Get("/containers/json"))).StatusCode);
    }

    [Fact]
    public async Task Events_are_filtered_replayed_on_request_and_end_with_the_mesh()
    {
        const string Events = """/events?filters={"type":{"container":true},"event":{"die":true,"health_status":true},"container":{"web":true}}""";
        using StreamReader live = new(await _client.GetStreamAsync(Events));
        _changed!(View([s_front[1] with { Record = s_front[1].Record with { Health = EndpointHealth.Unhealthy } }]));

        string[] lines = [(await live.ReadLineAsync())!, (await live.ReadLineAsync())!];
        Assert.Equal(["die", "health_status: unhealthy"], lines.Select(line => JsonElement.Parse(line).GetProperty("Action").GetString()));
        long until = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() + 1;
        Assert.Equal($"{lines[0]}\n{lines[1]}\n", await _client.GetStringAsync($"{Events}&since=1&until={until / 1000}.{until % 1000:000}"));

        _changed(null);
        Assert.Null(await live.ReadLineAsync());
        Assert.Equal(3, (await Get("/containers/json")).GetArrayLength());
    }

    [Fact]
    public async Task An_event_stream_outlasts_an_hour_without_events()
    {
        using StreamReader live = new(await _client.GetStreamAsync("/events"));

        (await _time.First.Task)();
        _changed!(View([]));

        Assert.NotNull(await live.ReadLineAsync());
    }

    [Fact]
    public async Task A_client_that_reads_no_events_holds_nobody_up_and_its_stream_ends()
    {
        using StreamReader stalled = new(await _client.GetStreamAsync("/events"));
        const int Changes = 2 * CatalogFeed.EventsMax;
        MeshView[] views = [View([]), View([Endpoint('a', "web", tier: new('x', 4000))])];
        for (int change = 0; change < Changes; change++)
        {
            _changed!(views[change % 2]);
        }

        Assert.Equal(1, (await Get("/containers/json")).GetArrayLength());
        Assert.InRange((await stalled.ReadToEndAsync()).Count(character => character == '\n'), 0, Changes);
    }

    [Fact]
    public async Task A_restart_keeps_the_directory_and_replaces_what_docker_made_in_the_socket_s_place()
    {
        string directory = Path.GetDirectoryName(SocketPath)!;
        Assert.Equal("750 660", $"{Convert.ToString((int)File.GetUnixFileMode(directory), 8)} {Convert.ToString((int)File.GetUnixFileMode(SocketPath), 8)}");
        await File.WriteAllTextAsync(Path.Combine(directory, "witness"), "");
        await using DockerApiServer second = NewServer();
        Assert.Contains("another process is listening", (await Assert.ThrowsAsync<ControlException>(second.StartAsync)).Message, StringComparison.Ordinal);

        await _server.DisposeAsync();
        Directory.CreateDirectory(SocketPath);
        _server = NewServer();
        await _server.StartAsync();

        Assert.Equal("OK", await _client.GetStringAsync("/_ping"));
        Assert.True(File.Exists(Path.Combine(directory, "witness")));
    }

    [Fact]
    public async Task A_call_between_two_daemons_waits_for_the_second()
    {
        await _server.DisposeAsync();
        string notify = Path.Combine(_directory.Path, "notify");
        using Socket manager = new(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        manager.Bind(new UnixDomainSocketEndPoint(notify));
        using SocketHandover first = new(new(_ => notify, NoLogger.Instance), [], TimeProvider.System);
        _server = NewServer(first);
        await _server.StartAsync();
        await _server.DisposeAsync();

        Task<string> waiting = _client.GetStringAsync("/containers/json");
        (string state, int[] stored) = Dns.RestartTests.Receive(manager);
        using SocketHandover second = new(new(_ => notify, NoLogger.Instance), [(stored[0], state.Split("FDNAME=")[1])], TimeProvider.System);
        _server = NewServer(second);
        await _server.StartAsync();

        Assert.Contains("web1", await waiting, StringComparison.Ordinal);
    }

    private DockerApiServer NewServer(SocketHandover? handover = null) => new(SocketPath, new(Watch, _time), _defects.Enqueue, handover);

    private void Watch(Action<MeshView?> changed)
    {
        _changed = changed;
        changed(_view ?? throw ControlException.NotInMesh());
    }

    private async Task<JsonElement> Get(string path) => JsonElement.Parse(await _client.GetStringAsync(path));

    private sealed class EarlyTimers : TimeProvider
    {
        /// <summary>Fires the first timer before its time.</summary>
        public TaskCompletionSource<Action> First { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            First.TrySetResult(() => callback(state));
            return base.CreateTimer(callback, state, dueTime, period);
        }
    }
}
