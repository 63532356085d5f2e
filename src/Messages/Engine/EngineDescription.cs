namespace MeshNet.Messages;

/// <param name="Version">For display, for example <c>28.5.2</c> or <c>Podman 5.8.2</c>.</param>
/// <param name="RootDirectory">The engine's data root, for example <c>/var/lib/docker</c>.</param>
public sealed record EngineDescription(string Version, string RootDirectory)
{
    /// <summary>Podman serves Docker's API but has no network plugins, so its containers attach by label.</summary>
    public const string Podman = "Podman";

    /// <summary>The program of each configured OCI runtime, by the runtime's name.</summary>
    public ImmutableSortedDictionary<string, string> Runtimes { get; init; } =
        ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>The IPv4 entries of <c>default-address-pools</c>; empty if the operator has set none.</summary>
    public ImmutableArray<AddressPool> AddressPools { get; init; } = [];

    /// <summary>Where Docker takes the IPv4 subnets of new bridges from, with its defaults.</summary>
    public ImmutableArray<Block> BridgePools => AddressPools.IsEmpty
        ? [Block.Of(IPNetwork.Parse("172.16.0.0/12")), Block.Of(IPNetwork.Parse("192.168.0.0/16"))]
        : [.. AddressPools.Select(pool => pool.Base)];

    public string Id { get; init; } = "";

    /// <summary>Where a <c>-p</c> without an address opens on a new bridge; null for all addresses.</summary>
    public IPAddress? DefaultBinding { get; init; }

    /// <summary>Differs for each run of dockerd; empty if it is not known.</summary>
    public string StartedAt { get; init; } = "";

    public bool IsPodman => Version.StartsWith(Podman, StringComparison.Ordinal);

    /// <summary>Docker's major version; null for Podman, and for a build without a number.</summary>
    public int? MajorVersion =>
        int.TryParse(Version.Split('.')[0], CultureInfo.InvariantCulture, out int major) ? major : null;

    /// <summary>It can lose a container's network at a failed start, and its ports after a live-restore.</summary>
    public bool HasFaultsOf29 => MajorVersion >= 29;

    /// <summary>Formats a version for use in a message.</summary>
    public static string Describe(string version) =>
        version.StartsWith(Podman, StringComparison.Ordinal) ? version : $"version {version}";

    /// <summary>
    /// The host path of /etc/resolv.conf for a container without a network; null if it has none. The engine reports it
    /// only while the container runs.
    /// </summary>
    public string? ResolverFile(string containerId) =>
        IsPodman ? null : $"{RootDirectory}/containers/{containerId}/resolv.conf";

    /// <summary>
    /// Whether the engine created this file for this container: Docker and Podman keep it in a directory named after
    /// the id. If the container mounts its /etc/resolv.conf, they report the mount's source instead, which may be the
    /// host's own file.
    /// </summary>
    public static bool IsOwnResolverFile(string path, string containerId) =>
        path.EndsWith($"/{containerId}/resolv.conf", StringComparison.Ordinal)
        || path.EndsWith($"/{containerId}/userdata/resolv.conf", StringComparison.Ordinal);
}
