using System.CommandLine;
using Akka.Event;
using MeshNet.Daemon.Api;
using MeshNet.Daemon.Journal;
using MeshNet.Node.Tests.Api;
using MeshNet.Node.Tests.Events;
using MeshNet.Node.Tests.Storage;

namespace MeshNet.Node.Tests.Cli;

/// <summary><c>meshnet events --all</c>: the journals of all hosts as one, and a word where a part is missing.</summary>
public sealed class EventsOfAllTests : IAsyncLifetime, IDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly HandClock _clock = new();
    private readonly JournalHosts _hosts = new();
    private readonly FakeControl _control;
    private readonly LineWriter _output = new();
    private readonly CancellationTokenSource _interrupt = new();
    private ManagementServer? _server;
    private Task<int>? _running;

    public EventsOfAllTests() => _control = new FakeControl { Hosts = _hosts };

    private string SocketPath => Path.Combine(_directory.Path, "cli.sock");

    public async Task InitializeAsync()
    {
        Add(1);
        Add(2);
        _control.Journal = _hosts.Journals[new NodeId(1)];
        _server = await ManagementServer.StartAsync(SocketPath, null, _control, (_, _, _) => { });
    }

    public async Task DisposeAsync()
    {
        await _interrupt.CancelAsync();
        Assert.Equal(0, await _running!.WaitAsync(TimeSpan.FromSeconds(30)));
        await _server!.DisposeAsync();
    }

    public void Dispose()
    {
        _interrupt.Dispose();
        _output.Dispose();
        _directory.Dispose();
    }

    [Fact]
    public async Task What_was_comes_in_the_order_of_time_and_then_what_comes()
    {
        Happens(1, "first");
        Happens(2, "second");
        Happens(1, "third");
        Run("--since", "1h");
        Assert.Equal("2026-12-18T15:00:01.000Z node1           repaired          first", await _output.NextAsync());
        await Next("second", "third");

        Happens(2, "fourth");
        await Next("fourth");
    }

    [Fact]
    public async Task What_every_host_says_is_said_once()
    {
        Run("--since", "1h");
        Happens(1, "demo was created", EventKind.NetworkCreated);
        await Next("demo was created");
        Happens(2, "demo was created", EventKind.NetworkCreated);
        Happens(2, "other");
        await Next("other");
    }

    [Fact]
    public async Task A_silent_host_is_named_and_what_it_had_to_tell_comes_later()
    {
        Happens(2, "before");
        Run("--since", "1h");
        await Next("before");
        _hosts.Journals.TryRemove(new NodeId(2), out EventJournal? silent);
        await Next("events of node2 are missing until it responds: it is off");

        silent!.Add([new(EventKind.Repaired, "demo", "meanwhile")]);
        _hosts.Journals[new NodeId(2)] = silent;

        await Next("meanwhile", "events of node2 are complete again");
    }

    [Fact]
    public async Task A_host_that_joins_is_heard_too()
    {
        Happens(1, "before");
        Run("--since", "1h");
        await Next("before");

        Add(3);
        Happens(3, "hello");

        await Next("hello");
    }

    private void Add(int number)
    {
        string directory = Directory.CreateDirectory(Path.Combine(_directory.Path, $"{number}")).FullName;
        _hosts.Journals[new NodeId((UInt128)number)] = new EventJournal(directory, $"node{number}", _clock, NoLogger.Instance);
        _control.Add(number, MemberStatus.Alive, $"192.0.2.{number}:7947");
    }

    /// <summary>Each a second after the one before.</summary>
    private void Happens(int host, string text, EventKind kind = EventKind.Repaired)
    {
        _clock.Now += TimeSpan.FromSeconds(1);
        _hosts.Journals[new NodeId((UInt128)host)].Add([new(kind, "demo", text)]);
    }

    private async Task Next(params string[] texts)
    {
        foreach (string text in texts)
        {
            Assert.EndsWith($" {text}", await _output.NextAsync(), StringComparison.Ordinal);
        }
    }

    private void Run(params string[] options) => _running = CommandTree.Create().Parse(["events", "--all", .. options, "--socket", SocketPath])
        .InvokeAsync(new InvocationConfiguration { Output = _output, Error = TextWriter.Null }, _interrupt.Token);
}
