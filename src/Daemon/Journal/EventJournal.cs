using Akka.Event;
using MeshNet.Actors.Events;
using MeshNet.Contracts;

namespace MeshNet.Daemon.Journal;

/// <summary>
/// This host's recent events, in memory and in a file in the run directory. Readers poll at their own pace with no per-reader buffer, and one that falls behind gets a
/// gap marker. Thread-safe.
/// </summary>
public sealed class EventJournal : IEventJournal
{
    /// <summary>How many are kept: about a megabyte, and a day or more of an ordinary host.</summary>
    /// <limit of="Management" beyond="the oldest are dropped">Events in a host's journal</limit>
    public const int EventsMax = 4096;

    private const string FileName = "events";

    private readonly Lock _gate = new();
    private readonly string _host;
    private readonly TimeProvider _clock;
    private readonly ILoggingAdapter _log;
    private readonly EventFile _file;
    private readonly Queue<EventRow> _events;
    private TaskCompletionSource _grown = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private bool _isFileWritten = true;
    private ulong _last;

    /// <param name="host">This host's name.</param>
    /// <param name="clock">For event timestamps.</param>
    public EventJournal(string runDirectory, string host, TimeProvider clock, ILoggingAdapter log)
    {
        _host = host;
        _clock = clock;
        _log = log;
        _file = new(Path.Combine(runDirectory, FileName), EventsMax);
        _events = new(ReadFile());
        // An empty journal starts above any number that an earlier one can have reached, so that its readers see a gap.
        _last = _events.Count > 0 ? _events.Last().Number : (ulong)clock.GetUtcNow().ToUnixTimeMilliseconds();
    }

    public void Add(IReadOnlyCollection<MeshEvent> events)
    {
        TaskCompletionSource grown;
        lock (_gate)
        {
            DateTime now = Now();
            EventRow[] added = [.. events.Select(happened => new EventRow(
                ++_last, now, _host, EventJson.NameOf(happened.Kind), Printable.Shorten(happened.Subject), Printable.Shorten(happened.Text), happened.Correlation, happened.Code))];
            foreach (EventRow row in added)
            {
                _events.Enqueue(row);
            }

            while (_events.Count > EventsMax)
            {
                _events.Dequeue();
            }

            WriteFile(added);
            grown = _grown;
            _grown = new(TaskCreationOptions.RunContinuationsAsynchronously);
        }

        grown.SetResult();
    }

    /// <summary>The number of the newest event.</summary>
    public ulong Last
    {
        get
        {
            lock (_gate)
            {
                return _last;
            }
        }
    }

    /// <summary>The current event timestamp, truncated to milliseconds as in the log.</summary>
    public DateTime Now()
    {
        DateTime now = _clock.GetUtcNow().UtcDateTime;
        return now.AddTicks(-(now.Ticks % TimeSpan.TicksPerMillisecond));
    }

    /// <summary>The time elapsed since a start time; zero if that is in the future.</summary>
    /// <param name="since">In <see cref="EventStart"/>'s format.</param>
    /// <exception cref="ControlException">The time is invalid.</exception>
    public TimeSpan Age(string since)
    {
        DateTime now = Now();
        DateTime start = EventStart.Parse(since, now);
        return start < now ? now - start : TimeSpan.Zero;
    }

    /// <summary>All events, oldest first.</summary>
    public ImmutableArray<EventRow> All()
    {
        lock (_gate)
        {
            return [.. _events];
        }
    }

    /// <summary>The events since a time, oldest first.</summary>
    /// <param name="since">In <see cref="EventStart"/>'s format.</param>
    /// <exception cref="ControlException">The time is invalid.</exception>
    public ImmutableArray<EventRow> Since(string since)
    {
        DateTime start = EventStart.Parse(since, Now());
        lock (_gate)
        {
            return Read(row => row.Time >= start, isWhole: _events.Count < EventsMax || _events.Peek().Time < start);
        }
    }

    /// <summary>The events after the one with this number.</summary>
    public ImmutableArray<EventRow> After(ulong number)
    {
        lock (_gate)
        {
            // A higher number is from before a reboot, when the clock was ahead, so every event here is new.
            return number > _last
                ? Read(_ => true, isWhole: false)
                : Read(row => row.Number > number, isWhole: _events.Count == 0 || _events.Peek().Number <= number + 1);
        }
    }

    /// <summary>Completes when an event newer than this number exists, or on timeout.</summary>
    public async Task WaitAsync(ulong number, TimeSpan timeout, CancellationToken cancellation)
    {
        Task grown;
        lock (_gate)
        {
            grown = _last == number ? _grown.Task : Task.CompletedTask;
        }

        try
        {
            await grown.WaitAsync(timeout, _clock, cancellation);
        }
        catch (TimeoutException)
        {
            // A timeout only means that there are no new events.
        }
    }

    private ImmutableArray<EventRow> Read(Func<EventRow, bool> wanted, bool isWhole)
    {
        ImmutableArray<EventRow> events = [.. _events.Where(wanted)];
        return isWhole || events.IsEmpty
            ? events
            : events.Insert(0, events[0] with
            {
                Number = events[0].Number - 1,
                Kind = EventJson.NameOf(EventKind.EventsMissing),
                Subject = "",
                Correlation = "",
                Text = "earlier events are no longer in this host's journal",
            });
    }

    private ImmutableArray<EventRow> ReadFile()
    {
        try
        {
            (ImmutableArray<EventRow> events, int damaged) = _file.Read();
            if (damaged > 0)
            {
                _log.Warning("{0} events from before this start cannot be read and are left out", damaged);
            }

            return events;
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            _log.Warning("the events from before this start cannot be read: {0}", refused.Message);
            return [];
        }
    }

    private void WriteFile(EventRow[] added)
    {
        try
        {
            _file.Write(added, _events);
            _isFileWritten = true;
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            if (_isFileWritten)
            {
                _log.Warning("events cannot be written to the run directory, and will be lost when the daemon stops: {0}", refused.Message);
            }

            _isFileWritten = false;
        }
    }
}
