namespace MeshNet.Contracts;

/// <summary>Takes a host, or some of its containers, out of rotation or back into it.</summary>
public sealed record DrainRequest
{
    /// <summary>Their names or ids; none for the whole host.</summary>
    public ImmutableArray<string> Containers { get; init => field = value.IsDefault ? [] : value; } = [];

    /// <summary>The host is about to shut down, and resumes by itself when it is back.</summary>
    public bool Shutdown { get; init; }
}

/// <summary>What is drained on a host, and what is still connected to it.</summary>
/// <param name="Drain">As in <see cref="NodeRow.Drain"/>.</param>
/// <param name="Containers">The running containers that are drained, by themselves or with the host.</param>
/// <param name="IngressConnections">The open TCP connections that this host's ingress passes to other hosts.</param>
/// <param name="CacheSeconds">How long clients may go on using what they have looked up; 0 if there is none.</param>
/// <param name="OlderHosts">The hosts whose version knows no drain, and whose clients so ignore it.</param>
public sealed record DrainStatus(
    string Host,
    string Drain,
    ImmutableArray<DrainedContainerRow> Containers,
    int IngressConnections,
    double CacheSeconds,
    ImmutableArray<string> OlderHosts)
{
    public const string ByOperator = "operator";
    public const string ForShutdown = "shutdown";

    /// <summary>The value of <see cref="NodeRow.Drain"/>.</summary>
    public static string WordOf(HostDrain drain) => drain switch
    {
        { ForShutdown: true } => ForShutdown,
        { ByOperator: true } => ByOperator,
        _ => "",
    };
}

/// <summary>A container that is drained.</summary>
/// <param name="NeededFor">The services that have no other container for its requests, so it still gets those.</param>
/// <param name="Connections">Its clients' open TCP connections; null if it is needed, or they are unknown.</param>
public sealed record DrainedContainerRow(string Id, string Name, ImmutableArray<string> NeededFor, int? Connections);

/// <summary>Whether a container of this host can take requests.</summary>
/// <param name="State">"ready", "waiting" or "stopped".</param>
/// <param name="Reason">What was checked or is missing, as the rest of a sentence that begins with its name.</param>
/// <param name="Restarts">How often its restart policy has applied.</param>
/// <param name="Data">The path in the container at which it keeps data; empty if it has none or is a replica.</param>
public sealed record ReadinessRow(string Id, string Name, string State, string Reason, long Restarts, string Data)
{
    public const string Ready = "ready";
    public const string Waiting = "waiting";
    public const string Stopped = "stopped";

    /// <summary>It has an address on a mesh network.</summary>
    public bool IsOnMesh { get; init; }

    /// <summary>If it runs and names no port: the TCP ports at which it listens. Otherwise null.</summary>
    public ImmutableArray<int>? UnnamedPorts { get; init; }
}
