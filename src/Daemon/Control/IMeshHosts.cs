using MeshNet.Contracts;

namespace MeshNet.Daemon.Control;

/// <summary>Calls the management API of the mesh's hosts.</summary>
/// <exception cref="ControlException">Thrown by any method if this host is in no mesh or its admin cluster is off.</exception>
public interface IMeshHosts
{
    /// <summary>Asks every host of the mesh at once, this one included.</summary>
    /// <param name="question">A request that <c>AskableRoutes</c> lists.</param>
    /// <param name="timeout">How long to wait for each host.</param>
    /// <returns>One result per host, in order of arrival.</returns>
    IAsyncEnumerable<HostResult> AskAllAsync(HostQuestion question, TimeSpan timeout, CancellationToken cancellation);

    /// <summary>Asks one host.</summary>
    /// <param name="host">The host's name, id or id prefix.</param>
    /// <exception cref="ControlException">Also: there is no such host.</exception>
    Task<HostResult> AskAsync(string host, HostQuestion question, TimeSpan timeout, CancellationToken cancellation);

    /// <summary>Has the hosts publish their new events until the result is disposed of. Batches can be lost.</summary>
    /// <param name="published">Must not block.</param>
    IDisposable WatchEvents(Action<JournalBatch> published);
}

/// <summary>The result of a request to one host.</summary>
/// <param name="Answer">Null if the host did not respond.</param>
/// <param name="Error">Why there is no response.</param>
public sealed record HostResult(Member Host, HostAnswer? Answer, string? Error);
