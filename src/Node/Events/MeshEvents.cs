using System.Diagnostics;
using System.Runtime.CompilerServices;
using MeshNet.Node.Api;
using MeshNet.Node.Contracts;

namespace MeshNet.Node.Events;

/// <summary>
/// Merges the events of all hosts into one stream. Each host, including any that joins later, is polled every second for the events after the last one seen, so none is
/// lost.
/// </summary>
internal sealed class MeshEvents(IMeshControl control)
{
    private static readonly TimeSpan AskInterval = TimeSpan.FromSeconds(1);

    private readonly SortedDictionary<NodeId, HostJournal> _journals = [];
    private readonly SortedDictionary<NodeId, Task<ImmutableArray<EventRow>>> _asked = [];

    /// <summary>Yields past events in time order, then new ones host by host, and an empty batch every second.</summary>
    /// <param name="since">In <see cref="EventStart"/>'s format; null for now.</param>
    /// <exception cref="ControlException">The time is invalid, or this host cannot query others.</exception>
    public async IAsyncEnumerable<ImmutableArray<EventRow>> ReadAsync(string? since, [EnumeratorCancellation] CancellationToken cancellation)
    {
        long began = Stopwatch.GetTimestamp();
        TimeSpan before = since is null ? TimeSpan.Zero : control.Events.Age(since);
        await AskAsync(Age, cancellation).ConfigureAwait(false);
        ImmutableArray<EventRow>[] first = await Task.WhenAll(_asked.Values).ConfigureAwait(false);
        _asked.Clear();
        yield return [.. first.SelectMany(events => events).OrderBy(row => row.Time)];
        while (true)
        {
            Task next = Task.Delay(AskInterval, cancellation);
            await AskAsync(Age, cancellation).ConfigureAwait(false);
            while (_asked.Count > 0 && await Task.WhenAny([next, .. _asked.Values]).ConfigureAwait(false) is Task<ImmutableArray<EventRow>> answered)
            {
                _asked.Remove(_asked.First(asked => asked.Value == answered).Key);
                ImmutableArray<EventRow> events = await answered.ConfigureAwait(false);
                if (!events.IsEmpty)
                {
                    yield return events;
                }
            }

            await next.ConfigureAwait(false);
            yield return [];
        }

        string Age() => string.Create(CultureInfo.InvariantCulture, $"{Math.Ceiling((before + Stopwatch.GetElapsedTime(began)).TotalSeconds)}s");
    }

    /// <summary>Polls every host that has no request in flight.</summary>
    private async Task AskAsync(Func<string> age, CancellationToken cancellation)
    {
        MembershipView members = await control.MembersAsync(cancellation).ConfigureAwait(false);
        foreach (Member member in members.Members.Values.Where(member => member.Status != MemberStatus.Left && !_asked.ContainsKey(member.Id)))
        {
            if (!_journals.TryGetValue(member.Id, out HostJournal? journal))
            {
                _journals.Add(member.Id, journal = new HostJournal(control.Hosts, member, age, control.Events.Now));
            }

            _asked.Add(member.Id, journal.NextAsync(cancellation));
        }
    }
}
