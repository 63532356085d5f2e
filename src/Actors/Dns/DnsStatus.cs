namespace MeshNet.Actors.Dns;

/// <summary>Answer: <see cref="DnsStatus"/>.</summary>
public sealed record GetDnsStatus;

/// <summary>How well the names of this host's containers are served.</summary>
/// <param name="Sandboxes">In the order of their paths.</param>
public sealed record DnsStatus(NameCounts Counts, ImmutableArray<SandboxStatus> Sandboxes)
{
    /// <summary>What is wrong with all of them, in a sentence; null while all is well.</summary>
    public string? Error { get; init; }
}

/// <summary>The names of one sandbox.</summary>
/// <param name="Networks">In the order of their ids.</param>
/// <param name="Error">What is wrong, in a sentence; null while all is well.</param>
/// <param name="Repairs">How often its rules were gone and have been put back.</param>
public sealed record SandboxStatus(string Path, ImmutableArray<NetworkId> Networks, SandboxState State, string? Error, long Repairs);

/// <summary>Where the server of a sandbox is in its life.</summary>
public enum SandboxState
{
    /// <summary>None: the first view of the mesh is awaited, or the next attempt after a failure.</summary>
    Waiting,

    Starting,

    Serving,

    Stopping,
}
