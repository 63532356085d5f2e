using System.CommandLine;
using Akka.Event;
using MeshNet.Daemon.Api;
using MeshNet.Daemon.Journal;
using MeshNet.Node.Tests.Api;
using MeshNet.Node.Tests.Storage;

namespace MeshNet.Node.Tests.Cli;

/// <summary><c>meshnet events</c> against the daemon's own HTTP server.</summary>
public sealed class EventsCommandTests : IAsyncLifetime, IDisposable
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private readonly TemporaryDirectory _directory = new();
    private readonly FakeControl _control = new();
    private readonly LineWriter _output = new();
    private readonly LineWriter _error = new();
    private readonly CancellationTokenSource _interrupt = new();
    private ManagementServer? _server;

    private string SocketPath => Path.Combine(_directory.Path, "cli.sock");

    public async Task InitializeAsync()
    {
        _control.Journal = Open();
        await StartAsync();
    }

    public async Task DisposeAsync() => await _server!.DisposeAsync();

    public void Dispose()
    {
        _interrupt.Dispose();
        _output.Dispose();
        _error.Dispose();
        _directory.Dispose();
    }

    [Fact]
    public async Task The_command_shows_past_and_new_events_until_it_is_interrupted()
    {
        Happens("one");
        Task<int> running = Run("events", "--since", "1h");
        Assert.Matches(@"^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z repaired          one$", await _output.NextAsync());

        Happens("two");
        Assert.EndsWith(" two", await _output.NextAsync(), StringComparison.Ordinal);

        await _interrupt.CancelAsync();
        Assert.Equal(0, await running.WaitAsync(Timeout));
        Assert.Equal("", _error.ToString());
    }

    [Fact]
    public async Task For_programs_each_event_is_a_line_of_json()
    {
        Happens("it said \"no\"");
        Task<int> running = Run("events", "--since", "1h", "--json");

        Assert.Matches(
            """^{"Number":\d+,"Time":"[^"]+Z","Host":"node1","Kind":"repaired","Subject":"demo","Text":"it said \\"no\\"","Correlation":""}$""", await _output.NextAsync());
        await _interrupt.CancelAsync();
        await running.WaitAsync(Timeout);
    }

    [Fact]
    public async Task When_the_daemon_restarts_nothing_is_lost_and_nothing_comes_twice()
    {
        Happens("one");
        Task<int> running = Run("events", "--since", "1h");
        Assert.EndsWith(" one", await _output.NextAsync(), StringComparison.Ordinal);

        await _server!.DisposeAsync();
        Assert.StartsWith("meshnet: events will resume when the daemon is reachable again: the meshnet daemon is not running", await _error.NextAsync(), StringComparison.Ordinal);
        _control.Journal = Open();
        Happens("two");
        await StartAsync();

        Assert.EndsWith(" two", await _output.NextAsync(), StringComparison.Ordinal);
        await _interrupt.CancelAsync();
        Assert.Equal(0, await running.WaitAsync(Timeout));
    }

    [Fact]
    public async Task A_time_that_is_none_is_an_error_and_not_an_endless_wait()
    {
        Assert.Equal(1, await Run("events", "--since", "yesterday").WaitAsync(Timeout));

        Assert.StartsWith("meshnet: 'yesterday' is not a valid start time: ", _error.ToString(), StringComparison.Ordinal);
    }

    private async Task StartAsync() => _server = await ManagementServer.StartAsync(SocketPath, null, _control, (_, _, _) => { });

    private EventJournal Open() => new(_directory.Path, "node1", TimeProvider.System, NoLogger.Instance);

    private void Happens(string text) => _control.Events.Add([new(EventKind.Repaired, "demo", text)]);

    private Task<int> Run(params string[] command) => CommandTree.Create().Parse([.. command, "--socket", SocketPath])
        .InvokeAsync(new InvocationConfiguration { Output = _output, Error = _error }, _interrupt.Token);
}
