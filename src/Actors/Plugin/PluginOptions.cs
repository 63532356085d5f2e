namespace MeshNet.Actors.Plugin;

/// <summary>How the plugin answers Docker.</summary>
public sealed record PluginOptions
{
    /// <summary>A call that queues behind others, as in a boot, waits this many timeouts at most.</summary>
    public const int TimeoutsMax = 6;

    private const int RequestsPerTimeout = 10;

    /// <summary>
    /// <c>gateway = meshnet</c>: plugin containers use MeshNet's gateway bridge for egress instead of docker_gwbridge. Saves about 100 ms per start, but Docker does not
    /// see the published ports.
    /// </summary>
    public bool OwnGateway { get; init; }

    /// <summary>The gateway bridge provides IPv6 egress as well as IPv4.</summary>
    public bool HasIpv6Egress { get; init; }

    /// <summary>The timeout of one request to another actor.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(9);

    /// <summary>How long a join waits for the container's name from Docker. After a timeout, the start event supplies it.</summary>
    public TimeSpan LookUp { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>The inspection timeout that identifies a starting container: Docker replies within 3 ms, or not until the start is over.</summary>
    public TimeSpan LockProbe { get; init; } = TimeSpan.FromMilliseconds(50);

    /// <summary>How long an address request waits for a busy engine to list its new containers.</summary>
    public TimeSpan StartProbe { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>How many joins may be under way at once.</summary>
    public int JoinsMax { get; init; } = 512;

    /// <summary>How many calls wait while the daemon starts.</summary>
    public int WaitingMax { get; init; } = 1024;

    /// <summary>For a request that shares each actor's time with so many others.</summary>
    public PluginOptions Behind(int requests) =>
        this with { Timeout = Timeout * Math.Min(1 + (requests / RequestsPerTimeout), TimeoutsMax) };
}
