using System.Collections.Concurrent;
using System.Text.Json;
using System.Web;
using MeshNet.Node.Api;
using MeshNet.Node.Contracts;
using MeshNet.Node.Events;

namespace MeshNet.Node.Tests.Cli;

/// <summary>Hosts that only have a journal. One without is silent.</summary>
internal sealed class JournalHosts : IMeshHosts
{
    public ConcurrentDictionary<NodeId, EventJournal> Journals { get; } = [];

    public IAsyncEnumerable<HostResult> AskAllAsync(HostQuestion question, TimeSpan timeout, CancellationToken cancellation) =>
        throw new NotSupportedException();

    public Task<HostResult> AskAsync(string host, HostQuestion question, TimeSpan timeout, CancellationToken cancellation)
    {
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
