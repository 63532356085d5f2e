namespace MeshNet.Actors.Dns;

/// <summary>Reply: <see cref="DnsStatus"/>.</summary>
public sealed record GetDnsStatus;

/// <summary>The state of DNS for this host's containers.</summary>
/// <param name="Sandboxes">In the order of their paths.</param>
public sealed record DnsStatus(NameCounts Counts, ImmutableArray<SandboxStatus> Sandboxes);

/// <summary>The DNS state of one sandbox.</summary>
/// <param name="Networks">In the order of their ids.</param>
/// <param name="Error">Null while it is healthy.</param>
public sealed record SandboxStatus(string Path, ImmutableArray<NetworkId> Networks, SandboxState State, string? Error);

/// <summary>The lifecycle state of a sandbox's DNS server.</summary>
public enum SandboxState
{
    /// <summary>No server: waiting for the first mesh view, or to retry after a failure.</summary>
    Waiting,

    Starting,

    Serving,

    Stopping,
}
