namespace MeshNet.Node.Api;

/// <summary>The hosts of the mesh, each of which can be asked what its own management API knows.</summary>
/// <exception cref="ControlException">From every method: this host is in no mesh, or its admin cluster is switched off.</exception>
public interface IMeshHosts
{
    /// <summary>Asks every host of the mesh at once, this one included.</summary>
    /// <param name="question">A request that <see cref="AdminCluster.AskableRoutes"/> lists.</param>
    /// <param name="timeout">After this time a host counts as silent.</param>
    /// <returns>One result for each host, in the order in which they come.</returns>
    IAsyncEnumerable<HostResult> AskAllAsync(HostQuestion question, TimeSpan timeout, CancellationToken cancellation);

    /// <summary>Asks one host.</summary>
    /// <param name="host">Its name, or its id or the beginning of it.</param>
    /// <exception cref="ControlException">Also: there is no such host.</exception>
    Task<HostResult> AskAsync(string host, HostQuestion question, TimeSpan timeout, CancellationToken cancellation);
}

/// <summary>What came of asking one host.</summary>
/// <param name="Answer">Null when there is none.</param>
/// <param name="Error">Then: why, as a sentence.</param>
public sealed record HostResult(Member Host, HostAnswer? Answer, string? Error);
