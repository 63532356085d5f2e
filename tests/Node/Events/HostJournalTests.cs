using Akka.Event;
using MeshNet.Contracts;
using MeshNet.Daemon.Events;
using MeshNet.Daemon.Journal;
using MeshNet.Node.Tests.Cli;
using MeshNet.Node.Tests.Storage;

namespace MeshNet.Node.Tests.Events;

/// <summary>Whatever happens to published batches, a reader gets each event of a host once, in order.</summary>
public sealed class HostJournalTests : IDisposable
{
    private static readonly Member Host = new(new NodeId(1), "node1", new IPEndPoint(IPAddress.Loopback, 1), default, 0, MemberStatus.Alive);

    private readonly TemporaryDirectory _directory = new();
    private readonly JournalHosts _hosts = new();
    private readonly EventJournal _journal;
    private readonly HostJournal _reader;

    public HostJournalTests()
    {
        _hosts.Journals[Host.Id] = _journal = new(_directory.Path, "its hostname", TimeProvider.System, NoLogger.Instance);
        _reader = new(_hosts, Host, () => "1h", _journal.Now);
    }

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task A_host_that_publishes_is_polled_only_at_the_start()
    {
        Assert.Empty(await ReadAsync(JournalBatch.Heartbeat(Host.Id, _journal.Last)));

        Assert.Equal(["node1: first"], await ReadAsync(Happens("first")));
        Assert.Empty(await ReadAsync(JournalBatch.Heartbeat(Host.Id, _journal.Last)));
        Assert.Equal(["node1: second"], await ReadAsync(Happens("second")));
        Assert.Equal(1, _hosts.Polls);
    }

    [Fact]
    public async Task A_heartbeat_reveals_that_the_last_batch_was_lost()
    {
        await ReadAsync(Happens("first"));
        Happens("lost");

        Assert.Equal(["node1: lost"], await ReadAsync(JournalBatch.Heartbeat(Host.Id, _journal.Last)));
    }

    [Fact]
    public async Task A_host_that_was_silent_is_complete_again_with_its_first_batch()
    {
        await ReadAsync(Happens("first"));
        JournalBatch delayed = Happens("delayed");
        _hosts.Journals.Clear();
        Assert.Equal(["node1: events of node1 are missing until it responds: it is off"], await ReadAsync(Happens("later")));
        _hosts.Journals[Host.Id] = _journal;

        Assert.Equal(["node1: delayed", "node1: later", "node1: events of node1 are complete again"], await ReadAsync(delayed));
    }

    [Fact]
    public async Task Lost_repeated_late_and_overlapping_batches_change_nothing()
    {
        Random random = new(30);
        List<JournalBatch> published = [];
        List<string> read = [];
        for (int step = 0; step < 300; step++)
        {
            ulong after = _journal.Last - (ulong)random.Next(Math.Min(step, 3));
            published.Add(Happens($"{step}"));
            published.Add(new JournalFeed(Host.Id, _journal).After(after));
            for (int arrivals = random.Next(3); arrivals > 0; arrivals--)
            {
                read.AddRange(await ReadAsync(published[^(1 + random.Next(Math.Min(published.Count, 8)))]));
            }
        }

        read.AddRange(await ReadAsync(JournalBatch.Heartbeat(Host.Id, _journal.Last)));
        Assert.Equal(Enumerable.Range(0, 300).Select(step => $"node1: {step}"), read);
    }

    private JournalBatch Happens(string text)
    {
        ulong before = _journal.Last;
        _journal.Add([new(EventKind.Repaired, "demo", text)]);
        return JournalBatch.Decode(new JournalFeed(Host.Id, _journal).After(before).Encode());
    }

    private async Task<string[]> ReadAsync(JournalBatch batch)
    {
        _reader.Offer(batch);
        ImmutableArray<EventRow> events = await _reader.NextAsync(default);
        return [.. events.Select(row => $"{row.Host}: {row.Text}")];
    }
}
