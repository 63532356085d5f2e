using System.Diagnostics;
using System.Net.ServerSentEvents;
using System.Text.Json;
using MeshNet.Contracts;
using MeshNet.Contracts.Client;

namespace MeshNet.Cli.Diagnostics;

/// <summary>Streams the daemon's events, and resumes after the last one when the daemon restarts.</summary>
/// <param name="all">Whether to read the events of all hosts.</param>
/// <param name="since">The start time, in the daemon's syntax; null for now.</param>
/// <param name="error">Receives warnings about interruptions.</param>
internal sealed class EventReader(DaemonClient daemon, bool all, string? since, TextWriter error)
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    /// <summary>By host name, the last event. Its time counts too, because two hosts with one name number their events separately.</summary>
    private readonly SortedDictionary<string, EventRow> _seen = new(StringComparer.Ordinal);

    private long? _connected;
    private string _lastId = "";

    /// <summary>Passes each event to <paramref name="take"/> until cancelled.</summary>
    /// <exception cref="CliException">The daemon is not running at first, or rejects the request.</exception>
    public async Task ReadAsync(Func<EventRow, Task> take, CancellationToken cancellation)
    {
        string lastWarning = "";
        while (true)
        {
            try
            {
                await ReadToEndAsync(take, cancellation);
                lastWarning = "";
            }
            catch (CliException failure) when (_connected is not null)
            {
                if (failure.Message != lastWarning)
                {
                    await error.WriteLineAsync(
                        $"meshnet: events will resume when the daemon is reachable again: {failure.Message}",
                        cancellation);
                }

                lastWarning = failure.Message;
            }

            await Task.Delay(RetryInterval, cancellation);
        }
    }

    private async Task ReadToEndAsync(Func<EventRow, Task> take, CancellationToken cancellation)
    {
        using HttpRequestMessage request = new(HttpMethod.Get, EventRequests.PathSince(all, Start()));
        request.Headers.Accept.ParseAdd(EventRequests.StreamType);
        if (_lastId.Length > 0)
        {
            request.Headers.Add(EventRequests.LastEventId, _lastId);
        }

        using Stream stream = await daemon.OpenAsync(request, cancellation);
        _connected ??= Stopwatch.GetTimestamp();
        SseParser<EventRow> parser = SseParser.Create(stream, (_, data) => JsonSerializer.Deserialize(data, EventJson.Lines.EventRow)!);
        try
        {
            await foreach (SseItem<EventRow> item in parser.EnumerateAsync(cancellation))
            {
                if (IsNew(item.Data))
                {
                    await take(item.Data);
                }
            }
        }
        catch (HttpIOException)
        {
            // The daemon was killed; treat it as a normal end of the stream.
        }
        finally
        {
            _lastId = parser.LastEventId;
        }
    }

    /// <summary>A single host's stream resumes by Last-Event-ID; the all-hosts stream is replayed from the first connection.</summary>
    private string? Start() => all && _connected is { } connected
        ? string.Create(CultureInfo.InvariantCulture, $"{Math.Ceiling(Stopwatch.GetElapsedTime(connected).TotalSeconds) + 1}s")
        : since;

    private bool IsNew(EventRow row)
    {
        // Notices about a journal have no number, and numbers may restart after a gap.
        bool isOld = all && row.Number > 0 && row.Kind != EventJson.NameOf(EventKind.EventsMissing)
            && _seen.TryGetValue(row.Host, out EventRow? last) && row.Number <= last.Number && row.Time <= last.Time;
        if (!isOld && row.Number > 0)
        {
            _seen[row.Host] = row;
        }

        return !isOld;
    }
}
