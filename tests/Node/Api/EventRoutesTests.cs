using System.Text.Json;
using Akka.Event;
using MeshNet.Daemon.Api;
using MeshNet.Daemon.Journal;
using MeshNet.Node.Tests.Storage;

namespace MeshNet.Node.Tests.Api;

/// <summary>The journal over HTTP, for clients that are not ours.</summary>
public sealed class EventRoutesTests : IAsyncLifetime, IDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly FakeControl _control = new();
    private readonly HttpClient _client = new();
    private ManagementServer? _server;

    public async Task InitializeAsync()
    {
        _control.Journal = new EventJournal(_directory.Path, "node1", TimeProvider.System, NoLogger.Instance);
        _server = await ManagementServer.StartAsync(
            Path.Combine(_directory.Path, "cli.sock"), new(new IPEndPoint(IPAddress.Loopback, 0), IsReadOnly: true, Token: null), _control, (_, _, _) => { });
        _client.BaseAddress = new Uri(_server.Urls.Single(url => url.Contains("127.0.0.1", StringComparison.Ordinal)));
        _control.Events.Add([new(EventKind.NetworkCreated, "demo", "one"), new(EventKind.NetworkRemoved, "demo", "two")]);
    }

    public async Task DisposeAsync() => await _server!.DisposeAsync();

    public void Dispose()
    {
        _client.Dispose();
        _directory.Dispose();
    }

    [Fact]
    public async Task As_json_it_is_a_list_of_all_or_of_what_was_asked_for()
    {
        Assert.Equal(["one", "two"], await Texts("/meshnet/events"));
        Assert.Equal(["one", "two"], await Texts("/meshnet/events?since=1h"));
        Assert.Equal(["two"], await Texts($"/meshnet/events?after={_control.Events.Last - 1}"));
        Assert.Empty(await Texts($"/meshnet/events?after={_control.Events.Last}"));
    }

    [Theory]
    [InlineData("?since=soon", "'soon' is not a valid start time")]
    [InlineData("?since=9999-01-01T00:00:00Z", "is in the future")]
    [InlineData("?after=one", "'one' is not an event number")]
    [InlineData("?after=-1", "'-1' is not an event number")]
    [InlineData("?until=now", "takes no parameter 'until'")]
    public async Task What_cannot_be_read_is_refused(string query, string says)
    {
        using HttpResponseMessage response = await _client.GetAsync(new Uri($"/meshnet/events{query}", UriKind.Relative));

        Assert.Equal(HttpStatusCode.BadRequest, response.StatusCode);
        Assert.Contains(says, await response.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task As_a_stream_it_begins_now_or_behind_the_last_event_that_the_reader_had()
    {
        using StreamReader live = await Stream(lastId: "");
        Assert.Equal([$"id: {_control.Events.Last}", ""], await Lines(live, 2));
        using StreamReader resumed = await Stream($"{_control.Events.Last - 1}");
        string[] two = await Lines(resumed, 4);
        Assert.Equal([$"id: {_control.Events.Last}", "event: network-removed", ""], [two[0], two[1], two[3]]);
        Assert.StartsWith("data: {", two[2], StringComparison.Ordinal);

        _control.Events.Add([new(EventKind.Refused, "NetworkDriver.Join", "three")]);

        Assert.Equal($"id: {_control.Events.Last}", (await Lines(live, 4))[0]);
        Assert.Contains("three", (await Lines(resumed, 4))[2], StringComparison.Ordinal);
    }

    private async Task<StreamReader> Stream(string lastId)
    {
        using HttpRequestMessage request = new(HttpMethod.Get, "/meshnet/events") { Headers = { { "Accept", "text/event-stream" } } };
        if (lastId.Length > 0)
        {
            request.Headers.Add("Last-Event-ID", lastId);
        }

        HttpResponseMessage response = await _client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        Assert.Equal("text/event-stream", response.Content.Headers.ContentType!.MediaType);
        return new StreamReader(await response.Content.ReadAsStreamAsync());
    }

    private static async Task<string[]> Lines(StreamReader stream, int count)
    {
        using CancellationTokenSource timeout = new(TimeSpan.FromSeconds(30));
        string[] lines = new string[count];
        for (int i = 0; i < count; i++)
        {
            lines[i] = (await stream.ReadLineAsync(timeout.Token))!;
        }

        return lines;
    }

    private async Task<string[]> Texts(string path)
    {
        using JsonDocument events = JsonDocument.Parse(await _client.GetStringAsync(new Uri(path, UriKind.Relative)));
        return [.. events.RootElement.EnumerateArray().Select(row => row.GetProperty("Text").GetString()!)];
    }
}
