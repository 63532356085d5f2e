using System.Collections.Concurrent;
using System.Diagnostics;
using System.Runtime.CompilerServices;
using MeshNet.Contracts;
using MeshNet.Daemon.Control;
using MeshNet.Daemon.Journal;

namespace MeshNet.Daemon.Events;

/// <summary>Merges the events of all hosts, including any that joins later, into one stream. Each host has a <see cref="HostJournal"/>.</summary>
internal sealed class MeshEvents(IMeshControl control)
{
    /// <summary>How often the member list is read.</summary>
    private static readonly TimeSpan MembersInterval = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<NodeId, HostJournal> _journals = [];
    private readonly SortedDictionary<NodeId, Task<ImmutableArray<EventRow>>> _reading = [];
    private SortedSet<NodeId> _members = [];

    /// <summary>Yields past events in time order, then new ones host by host, and an empty batch every second.</summary>
    /// <param name="since">In <see cref="EventStart"/>'s format; null for now.</param>
    /// <exception cref="ControlException">The time is invalid, or this host cannot query others.</exception>
    public async IAsyncEnumerable<ImmutableArray<EventRow>> ReadAsync(string? since, [EnumeratorCancellation] CancellationToken cancellation)
    {
        long began = Stopwatch.GetTimestamp();
        TimeSpan before = since is null ? TimeSpan.Zero : control.Events.Age(since);
        using CancellationTokenSource end = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        await ReadMembersAsync(Age, end.Token);
        using IDisposable watching = control.Hosts.WatchEvents(batch => _journals.GetValueOrDefault(batch.Host)?.Offer(batch));
        ImmutableArray<EventRow>[] first = await Task.WhenAll(_members.Select(host => _journals[host].NextAsync(end.Token)));
        yield return [.. first.SelectMany(events => events).OrderBy(row => row.Time)];
        try
        {
            while (true)
            {
                Task tick = Task.Delay(MembersInterval, end.Token);
                foreach (NodeId host in _members.Except(_reading.Keys).ToArray())
                {
                    Read(host, end.Token);
                }

                while (await Task.WhenAny([tick, .. _reading.Values]) is Task<ImmutableArray<EventRow>> done)
                {
                    ImmutableArray<EventRow> events = await done;
                    NodeId host = _reading.First(reading => reading.Value == done).Key;
                    _reading.Remove(host);
                    Read(host, end.Token);
                    if (!events.IsEmpty)
                    {
                        yield return events;
                    }
                }

                await tick;
                await ReadMembersAsync(Age, end.Token);
                yield return [];
            }
        }
        finally
        {
            // The stream has ended with the first failure. The other hosts' reads fail for the same reason, or are cancelled here.
            await end.CancelAsync();
            await Task.WhenAll(_reading.Values.Cast<Task>()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        string Age() => string.Create(CultureInfo.InvariantCulture, $"{Math.Ceiling((before + Stopwatch.GetElapsedTime(began)).TotalSeconds)}s");
    }

    private void Read(NodeId host, CancellationToken cancellation)
    {
        if (_members.Contains(host))
        {
            _reading.Add(host, _journals[host].NextAsync(cancellation));
        }
    }

    private async Task ReadMembersAsync(Func<string> age, CancellationToken cancellation)
    {
        MembershipView view = await control.MembersAsync(cancellation);
        _members = [.. view.Members.Values.Where(member => member.Status != MemberStatus.Left).Select(member => member.Id)];
        foreach (NodeId host in _members.Where(host => !_journals.ContainsKey(host)))
        {
            _journals[host] = new HostJournal(control.Hosts, view.Members[host], age, control.Events.Now);
        }
    }
}
