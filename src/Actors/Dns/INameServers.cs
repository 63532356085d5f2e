using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Dns;

namespace MeshNet.Actors.Dns;

/// <summary>DNS servers inside this host's sandboxes, one for each.</summary>
public interface INameServers : IBlockingAdapter
{
    /// <summary>Totals of all servers since the daemon started.</summary>
    NameCounts Counts { get; }

    /// <summary>Reports each sandbox in which a check has missed a server's rules. It replaces an earlier watch.</summary>
    /// <param name="drifted">Called with the sandbox's path, from any thread; must not block.</param>
    void WatchRules(Action<string> drifted);

    /// <summary>Reports the outside names that some sandboxes resolve. It replaces an earlier watch.</summary>
    /// <param name="observers">By the sandbox's path.</param>
    void WatchLookups(IReadOnlyDictionary<string, LookupObserver> observers);

    /// <summary>Whether Docker has created the sandbox yet.</summary>
    bool HasAppeared(string sandboxPath);

    /// <summary>Waits for the sandbox, with a timeout, then serves DNS in it, adopting what a previous daemon left.</summary>
    /// <exception cref="SandboxGoneException">The sandbox did not appear, or ended meanwhile.</exception>
    /// <exception cref="IOException">The kernel returned an error.</exception>
    Task<INameServer> StartAsync(NameSandbox sandbox, NameTable table, CancellationToken cancellation);
}

/// <summary>The DNS server of one sandbox. Disposing closes it and undoes its changes to the sandbox.</summary>
public interface INameServer : IAsyncDisposable
{
    /// <summary>Why the container's queries are not answered; null while they are.</summary>
    string? Error { get; }

    /// <summary>A server in the container's resolv.conf that gets its queries instead of this one; null if there is none.</summary>
    IPAddress? Bypass { get; }

    /// <summary>Completes when the sandbox is gone; faults when the server has failed and closed. Does neither after a dispose.</summary>
    Task Ended { get; }

    /// <summary>The next query is answered from this table.</summary>
    void Publish(NameTable table);

    /// <summary>Restores the rules that are missing in the sandbox, and installs these virtual IPs. One call at a time.</summary>
    Task<SandboxRepairs> ApplyAsync(ImmutableArray<VirtualIp> virtualIps);

    /// <summary>Closes it for a successor. Until that one starts, other resolvers answer, but cannot return NXDOMAIN.</summary>
    Task SuspendAsync();
}

/// <summary>What could not be installed in a sandbox, and what was installed again because something else had removed it.</summary>
public sealed record SandboxRepairs(KernelResult Dns, KernelResult VirtualIps);

/// <summary>Counters of this host's DNS servers since the daemon started.</summary>
/// <param name="Queries">All received.</param>
/// <param name="Answered">Answered from the mesh's records.</param>
/// <param name="Forwarded">Answered by Docker's resolver or an upstream server.</param>
/// <param name="Failed">No upstream replied, the query was malformed, or the response could not be sent.</param>
/// <param name="Refused">Over the limit on concurrent queries or connections.</param>
public sealed record NameCounts(long Queries, long Answered, long Forwarded, long Failed, long Refused);

/// <summary>There is no such network namespace (any more).</summary>
public sealed class SandboxGoneException : Exception
{
    public SandboxGoneException(string message) : base(message)
    {
    }
}
