using Akka.Event;
using MeshNet.Contracts;
using MeshNet.Daemon.Journal;
using MeshNet.Node.Tests.Storage;

namespace MeshNet.Node.Tests.Events;

/// <summary>The journal outlives the daemon, is bounded, and never hides that something is missing.</summary>
public sealed class EventJournalTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly HandClock _clock = new();

    private string FilePath => Path.Combine(_directory.Path, "events");

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void Events_are_numbered_without_gaps_also_across_a_restart()
    {
        EventJournal journal = Open();
        Add(journal, "one", "two");
        ulong first = journal.All()[0].Number;

        EventJournal again = Open();
        Add(again, "three");

        Assert.Equal(["one", "two", "three"], Texts(again.All()));
        Assert.Equal([first, first + 1, first + 2], again.All().Select(row => row.Number));
        Assert.Equal(
            new EventRow(first, _clock.Now.UtcDateTime, "node1", "repaired", "demo", "one"),
            again.All()[0]);
    }

    [Fact]
    public void A_reader_goes_on_where_it_was()
    {
        EventJournal journal = Open();
        Add(journal, "one", "two", "three");
        ulong first = journal.All()[0].Number;

        Assert.Equal(["two", "three"], Texts(journal.After(first)));
        Assert.Empty(journal.After(journal.Last));
    }

    [Fact]
    public void A_reader_who_comes_too_late_learns_that_something_is_missing()
    {
        EventJournal journal = Open();
        Add(journal, "one", "two");
        ulong first = journal.All()[0].Number;
        Add(journal, [.. Enumerable.Repeat("more", EventJournal.EventsMax)]);

        ImmutableArray<EventRow> late = journal.After(first);
        Assert.Equal(["events-missing", "repaired"], late.Take(2).Select(row => row.Kind));
        Assert.Equal(EventJournal.EventsMax + 1, late.Length);
        Assert.Equal("more", journal.After(first + 1)[0].Text);
        Assert.Equal("events-missing", journal.Since("1h")[0].Kind);
    }

    [Fact]
    public void A_reader_of_a_journal_that_went_with_its_boot_gets_all_of_the_new_one_and_learns_of_the_gap()
    {
        EventJournal before = Open();
        Add(before, "one");
        File.Delete(FilePath);
        _clock.Now += TimeSpan.FromMinutes(1);
        EventJournal after = Open();
        Add(after, "two");

        Assert.Equal(["events-missing", "repaired"], after.After(before.Last).Select(row => row.Kind));

        // The clock was set back with the boot.
        Assert.Equal(["events-missing", "repaired"], before.After(after.Last).Select(row => row.Kind));
    }

    [Fact]
    public void The_file_stays_bounded_and_keeps_the_newest()
    {
        EventJournal journal = Open();
        for (int i = 0; i < 30; i++)
        {
            Add(journal, [.. Enumerable.Repeat($"event {i}", 1000)]);
        }

        Assert.InRange(File.ReadLines(FilePath).Count(), EventJournal.EventsMax, 2 * EventJournal.EventsMax);
        Assert.Equal(journal.All().AsEnumerable(), Open().All());
    }

    [Fact]
    public void Half_a_line_of_a_killed_daemon_costs_that_line_only()
    {
        Add(Open(), "one", "two");
        File.AppendAllText(FilePath, """{"Number":17""");

        EventJournal again = Open();
        Add(again, "three");

        Assert.Equal(["one", "two", "three"], Texts(again.All()));
        Assert.Equal(["one", "two", "three"], Texts(Open().All()));
    }

    [Fact]
    public void Where_no_file_can_be_written_events_are_in_memory_and_in_the_file_as_soon_as_it_can()
    {
        EventJournal journal = Open();
        Directory.CreateDirectory(FilePath + ".new");
        Add(journal, "one");
        Assert.Equal(["one"], Texts(journal.All()));
        Assert.False(File.Exists(FilePath));

        Directory.Delete(FilePath + ".new");
        Add(journal, "two");
        Assert.Equal(["one", "two"], Texts(Open().All()));
    }

    [Theory]
    [InlineData("90s", "2", "3")]
    [InlineData("2m", "1", "2", "3")]
    [InlineData("1h", "0", "1", "2", "3")]
    [InlineData("9999999d", "0", "1", "2", "3")]
    [InlineData("2026-12-18T15:02:00Z", "2", "3")]
    [InlineData("2026-12-18T16:02:00.001+01:00", "3")]
    [InlineData("2026-12-18T15:03:01Z")]
    public void The_journal_is_read_from_a_time_on(string since, params string[] expected)
    {
        EventJournal journal = Open();
        for (int minute = 0; minute <= 3; minute++)
        {
            Add(journal, minute.ToString(CultureInfo.InvariantCulture));
            _clock.Now += TimeSpan.FromMinutes(minute == 3 ? 0 : 1);
        }

        Assert.Equal(expected, Texts(journal.Since(since)));
    }

    [Theory]
    [InlineData("")]
    [InlineData("10")]
    [InlineData("m")]
    [InlineData("-5m")]
    [InlineData("1000000000d")]
    [InlineData("yesterday")]
    [InlineData("2026-12-18")]
    [InlineData("2026-12-18T15:02:00")]
    [InlineData("2026-13-18T15:02:00Z")]
    [InlineData("18/12/2026 15:02:00Z")]
    public void What_is_no_time_is_refused_with_what_would_be_one(string since)
    {
        ControlException refused = Assert.Throws<ControlException>(() => Open().Since(since));

        Assert.Equal(400, refused.Status);
        Assert.Contains("give a duration, as in 90s, 10m", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Waiting_ends_with_the_next_event()
    {
        EventJournal journal = Open();
        Task waiting = journal.WaitAsync(journal.Last, TimeSpan.FromHours(1), default);
        Assert.False(waiting.IsCompleted);

        Add(journal, "one");

        await waiting.WaitAsync(TimeSpan.FromSeconds(30));
    }

    private static void Add(EventJournal journal, params string[] texts) =>
        journal.Add([.. texts.Select(text => new MeshEvent(EventKind.Repaired, "demo", text))]);

    private static IEnumerable<string> Texts(ImmutableArray<EventRow> events) => events.Select(row => row.Text);

    private EventJournal Open() => new(_directory.Path, "node1", _clock, NoLogger.Instance);
}
