using System.Collections.Concurrent;
using System.Text.Json;
using System.Web;
using MeshNet.Actors.AdminCluster;
using MeshNet.Contracts;
using MeshNet.Daemon.Control;
using MeshNet.Daemon.Journal;

namespace MeshNet.Node.Tests.Cli;

/// <summary>Hosts that only have a journal. One without is silent. Like hosts of earlier versions, they publish nothing.</summary>
internal sealed class JournalHosts : IMeshHosts
{
    private int _polls;
    private int _watches;

    public int Polls => _polls;

    public int Watches => _watches;

    public ConcurrentDictionary<NodeId, EventJournal> Journals { get; } = [];

    public IAsyncEnumerable<HostResult> AskAllAsync(HostQuestion question, TimeSpan timeout, CancellationToken cancellation) =>
        throw new NotSupportedException();

    public IDisposable WatchEvents(Action<JournalBatch> published)
    {
        Interlocked.Increment(ref _watches);
        return new EventWatchers().Add(published);
    }

    public Task<HostResult> AskAsync(string host, HostQuestion question, TimeSpan timeout, CancellationToken cancellation)
    {
        Interlocked.Increment(ref _polls);
        NodeId id = NodeId.Parse(host);
        Member member = new(id, host, new IPEndPoint(IPAddress.Loopback, 1), default, 0, MemberStatus.Alive);
        if (!Journals.TryGetValue(id, out EventJournal? journal))
        {
            return Task.FromResult(new HostResult(member, null, "it is off"));
        }

        System.Collections.Specialized.NameValueCollection query = HttpUtility.ParseQueryString(question.Path.Split('?')[1]);
        ImmutableArray<EventRow> events = query["after"] is { } after
            ? journal.After(ulong.Parse(after, CultureInfo.InvariantCulture))
            : journal.Since(query["since"]!);
        return Task.FromResult(new HostResult(member, new HostAnswer(200, JsonSerializer.SerializeToUtf8Bytes([.. events], ModelJson.Default.EventRowArray)), null));
    }
}
