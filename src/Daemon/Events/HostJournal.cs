using System.Diagnostics;
using System.Text.Json;
using System.Threading.Channels;
using MeshNet.Actors.AdminCluster;
using MeshNet.Contracts;
using MeshNet.Daemon.Control;
using MeshNet.Daemon.Journal;

namespace MeshNet.Daemon.Events;

/// <summary>
/// A read cursor on another host's journal. It advances by the batches that the host publishes. After a gap in their numbers, and while none arrive, it polls the journal,
/// so no event is lost or repeated.
/// </summary>
/// <param name="age">The start as a duration in <see cref="EventStart"/>'s format, which is immune to clock skew between hosts.</param>
/// <param name="now">Timestamps the events about the journal itself.</param>
internal sealed class HostJournal(IMeshHosts hosts, Member host, Func<string> age, Func<DateTime> now)
{
    /// <summary>Limit on batches that wait for a slow reader. The events of dropped ones come from the journal.</summary>
    private const int BatchesMax = 64;

    /// <summary>Per request. A host that takes longer is asked again.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    /// <summary>A host that publishes nothing for this long is polled.</summary>
    private static readonly TimeSpan HeartbeatTimeout = EventSubscriberActor.RenewInterval + PollInterval;

    private readonly Channel<JournalBatch> _batches = Channel.CreateBounded<JournalBatch>(new BoundedChannelOptions(BatchesMax) { FullMode = BoundedChannelFullMode.DropOldest });
    private ulong? _last;
    private bool _isSilent;
    private TimeSpan _pollDue;

    private static TimeSpan Clock => Stopwatch.GetElapsedTime(0);

    /// <summary>Queues a batch that the host published. Thread-safe.</summary>
    public void Offer(JournalBatch batch) => _batches.Writer.TryWrite(batch);

    /// <summary>Waits for a batch or the next poll, and returns the new events. Adds one event when the host stops responding, and another once it has caught up.</summary>
    public async Task<ImmutableArray<EventRow>> NextAsync(CancellationToken cancellation)
    {
        JournalBatch? batch = await ReceiveAsync(cancellation);
        if (batch is not null && !_isSilent && _last is { } last && batch.After <= last)
        {
            return Take(batch, last);
        }

        ImmutableArray<EventRow> events = await PollAsync(cancellation);
        // If the journal has nothing since the start, all that preceded the batch is older.
        _last ??= _isSilent ? null : batch?.After;
        _pollDue = Clock + (batch is null || _isSilent ? PollInterval : HeartbeatTimeout);
        return events;
    }

    /// <returns>Null when a poll is due.</returns>
    private async Task<JournalBatch?> ReceiveAsync(CancellationToken cancellation)
    {
        if (_batches.Reader.TryRead(out JournalBatch? queued))
        {
            return queued;
        }

        TimeSpan left = _pollDue - Clock;
        using CancellationTokenSource due = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        due.CancelAfter(left > TimeSpan.Zero ? left : TimeSpan.Zero);
        try
        {
            return await _batches.Reader.ReadAsync(due.Token);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return null;
        }
    }

    private ImmutableArray<EventRow> Take(JournalBatch batch, ulong last)
    {
        // A poll has overtaken the batch, or the host has rebooted with its clock set back. The next poll tells which.
        if (batch.Last < last)
        {
            return [];
        }

        _last = batch.Last;
        _pollDue = Clock + HeartbeatTimeout;
        return batch.Last == last ? [] : [.. Decode(batch.Events).Where(row => row.Number > last)];
    }

    private async Task<ImmutableArray<EventRow>> PollAsync(CancellationToken cancellation)
    {
        string start = _last is { } last ? string.Create(CultureInfo.InvariantCulture, $"after={last}") : $"since={age()}";
        HostResult result = await AskAsync(HostQuestion.Get($"/meshnet/events?{start}"), cancellation);
        bool wasSilent = _isSilent;
        _isSilent = result.Answer is not { Status: (int)HttpStatusCode.OK };
        if (_isSilent)
        {
            string reason = result.Error ?? JsonSerializer.Deserialize(result.Answer!.Body.Span, ModelJson.Default.Failure)!.Error;
            return wasSilent ? [] : [About(EventKind.EventsMissing, $"events of {host.Name} are missing until it responds: {reason}")];
        }

        ImmutableArray<EventRow> events = [.. Decode(result.Answer!.Body)];
        _last = events.IsEmpty ? _last : events[^1].Number;
        return wasSilent ? events.Add(About(EventKind.EventsComplete, $"events of {host.Name} are complete again")) : events;
    }

    /// <summary>The host's name in the mesh may differ from its own hostname.</summary>
    private IEnumerable<EventRow> Decode(ReadOnlyMemory<byte> json) =>
        JsonSerializer.Deserialize(json.Span, ModelJson.Default.EventRowArray)!.Select(row => row with { Host = host.Name });

    private async Task<HostResult> AskAsync(HostQuestion question, CancellationToken cancellation)
    {
        try
        {
            return await hosts.AskAsync(host.Id.ToString(), question, Timeout, cancellation);
        }
        catch (ControlException gone) when (gone.Status == (int)HttpStatusCode.NotFound)
        {
            // The host has left the mesh since the member list was read.
            return new(host, null, gone.Message);
        }
    }

    private EventRow About(EventKind kind, string text) => new(0, now(), host.Name, EventJson.NameOf(kind), host.Name, text);
}
