using System.Runtime.CompilerServices;
using MeshNet.Actors.AdminCluster;
using MeshNet.Daemon.Control;

namespace MeshNet.Node.Tests.Api;

/// <summary>Hosts whose answers are the test's; null for one that is silent.</summary>
internal sealed class FakeHosts : IMeshHosts
{
    public SortedDictionary<string, HostAnswer?> Answers { get; } = new(StringComparer.Ordinal);

    public HostQuestion? Asked { get; private set; }

    public TimeSpan Timeout { get; private set; }

    public async IAsyncEnumerable<HostResult> AskAllAsync(
        HostQuestion question, TimeSpan timeout, [EnumeratorCancellation] CancellationToken cancellation)
    {
        foreach (string host in Answers.Keys)
        {
            yield return await AskAsync(host, question, timeout, cancellation);
        }
    }

    /// <summary>They publish nothing.</summary>
    public IDisposable WatchEvents(Action<JournalBatch> published) => new EventWatchers().Add(published);

    public Task<HostResult> AskAsync(string host, HostQuestion question, TimeSpan timeout, CancellationToken cancellation)
    {
        (Asked, Timeout) = (question, timeout);
        NodeId id = new((UInt128)(host[0] - 'a' + 1));
        Member member = new(id, host, new IPEndPoint(IPAddress.Loopback, 1), default, 0, MemberStatus.Alive);
        return Task.FromResult(new HostResult(member, Answers[host], Answers[host] is null ? $"{host} is silent" : null));
    }
}
