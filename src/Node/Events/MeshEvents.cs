using System.Diagnostics;
using System.Runtime.CompilerServices;
using MeshNet.Node.Api;
using MeshNet.Node.Contracts;

namespace MeshNet.Node.Events;

/// <summary>
/// The events of all hosts as one stream. Each host is asked every second for what its journal has after the last event seen, so nothing gets
/// lost on the way, and hosts that join are asked too.
/// </summary>
internal sealed class MeshEvents(IMeshControl control)
{
    private static readonly TimeSpan AskInterval = TimeSpan.FromSeconds(1);

    private readonly SortedDictionary<NodeId, HostJournal> _journals = [];
    private readonly SortedDictionary<NodeId, Task<ImmutableArray<EventRow>>> _asked = [];

    /// <summary>First what was, by time; then what comes, host by host. An empty part comes every second.</summary>
    /// <param name="since">As <see cref="EventStart"/> reads it; null for now.</param>
    /// <exception cref="ControlException">It is no time, or this host can ask no others.</exception>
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

    /// <summary>Asks every host that is not still thinking.</summary>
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
