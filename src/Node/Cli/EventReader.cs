using System.Diagnostics;
using System.Net.ServerSentEvents;
using System.Text.Json;
using MeshNet.Node.Api;
using MeshNet.Node.Contracts;

namespace MeshNet.Node.Cli;

/// <summary>Reads the daemon's events, and when the daemon ends goes on behind the last one as soon as it is back.</summary>
/// <param name="all">The events of all hosts.</param>
/// <param name="since">Where to begin, as the daemon reads it; null for now.</param>
/// <param name="error">Is told of interruptions.</param>
internal sealed class EventReader(DaemonClient daemon, bool all, string? since, TextWriter error)
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    /// <summary>By host, the number of the last event.</summary>
    private readonly SortedDictionary<string, ulong> _seen = new(StringComparer.Ordinal);

    private long? _connected;
    private string _lastId = "";

    /// <summary>Hands over one event after the other until it is cancelled.</summary>
    /// <exception cref="CliException">The daemon does not run at the start, or refuses.</exception>
    public async Task ReadAsync(Func<EventRow, Task> take, CancellationToken cancellation)
    {
        string told = "";
        while (true)
        {
            try
            {
                await ReadToEndAsync(take, cancellation).ConfigureAwait(false);
                told = "";
            }
            catch (CliException away) when (_connected is not null)
            {
                if (away.Message != told)
                {
                    await error.WriteLineAsync($"meshnet: events go on when the daemon answers again: {away.Message}").ConfigureAwait(false);
                }

                told = away.Message;
            }

            await Task.Delay(RetryInterval, cancellation).ConfigureAwait(false);
        }
    }

    private async Task ReadToEndAsync(Func<EventRow, Task> take, CancellationToken cancellation)
    {
        using HttpRequestMessage request = new(HttpMethod.Get, EventRoutes.PathSince(all, Start()));
        request.Headers.Accept.ParseAdd(EventRoutes.StreamType);
        if (_lastId.Length > 0)
        {
            request.Headers.Add(EventRoutes.LastEventId, _lastId);
        }

        using Stream stream = await daemon.OpenAsync(request, cancellation).ConfigureAwait(false);
        _connected ??= Stopwatch.GetTimestamp();
        SseParser<EventRow> parser = SseParser.Create(stream, (_, data) => JsonSerializer.Deserialize(data, EventJson.Lines.EventRow)!);
        try
        {
            await foreach (SseItem<EventRow> item in parser.EnumerateAsync(cancellation).ConfigureAwait(false))
            {
                if (IsNew(item.Data))
                {
                    await take(item.Data).ConfigureAwait(false);
                }
            }
        }
        catch (HttpIOException)
        {
            // The daemon was killed, which ends its answer like any other end.
        }
        finally
        {
            _lastId = parser.LastEventId;
        }
    }

    /// <summary>A stream of one host goes on behind the last event by itself; one of all hosts is asked for everything since the beginning again.</summary>
    private string? Start() => all && _connected is { } connected
        ? string.Create(CultureInfo.InvariantCulture, $"{Math.Ceiling(Stopwatch.GetElapsedTime(connected).TotalSeconds) + 1}s")
        : since;

    private bool IsNew(EventRow row)
    {
        // What is said about a journal has no number, and after a gap the numbers may begin anew.
        bool isOld = all && row.Number > 0 && row.Kind != EventJson.NameOf(EventKind.EventsMissing)
            && _seen.TryGetValue(row.Host, out ulong last) && row.Number <= last;
        if (!isOld && row.Number > 0)
        {
            _seen[row.Host] = row.Number;
        }

        return !isOld;
    }
}
