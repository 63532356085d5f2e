namespace MeshNet.Actors.Plugin;

/// <summary>How the plugin answers Docker.</summary>
public sealed record PluginOptions
{
    /// <summary>
    /// <c>gateway = meshnet</c>: plugin containers get their way out from our own gateway bridge instead of docker_gwbridge. Saves
    /// about 100 ms of each start; Docker does not know the published ports then.
    /// </summary>
    public bool OwnGateway { get; init; }

    /// <summary>The gateway bridge carries IPv6: there, as by IPv4, containers have their way out.</summary>
    public bool HasIpv6Egress { get; init; }

    /// <summary>How long to wait for one answer from another actor.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(9);

    /// <summary>How long a join waits for the engine to tell the container's name. Without it the name follows with the start.</summary>
    public TimeSpan LookUp { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// How long containers that may be starting have to show that they are not: the engine answers within 3 ms or not before the start is over.
    /// </summary>
    public TimeSpan LockProbe { get; init; } = TimeSpan.FromMilliseconds(50);

    /// <summary>How many joins may be under way at once.</summary>
    public int JoinsMax { get; init; } = 512;

    /// <summary>How many calls wait while the daemon starts.</summary>
    public int WaitingMax { get; init; } = 1024;
}
