using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Dns;

namespace MeshNet.Dns;

/// <summary>What becomes of the DNS servers that a container had before we served it.</summary>
/// <param name="Redirected">Those that it keeps querying because we cannot write its resolv.conf: their queries are redirected to us.</param>
/// <param name="Fallbacks">Those that we replace in its resolv.conf. A query that names one of them, such as <c>dig @server</c>, reaches it.</param>
/// <param name="Mounted">Those in a mounted resolv.conf that it can query itself. A loopback address there means the host's.</param>
/// <param name="OfEngine">dockerd's default for <c>--dns</c>, if it applies to this container.</param>
internal sealed record SandboxServers(
    ImmutableArray<IPAddress> Redirected, ImmutableArray<DnsFallback> Fallbacks, ImmutableArray<IPAddress> Mounted, ImmutableArray<IPAddress> OfEngine)
{
    /// <summary>Whether one of them can answer while the daemon is down.</summary>
    public bool HasFallback => Redirected.Concat(Fallbacks.Select(fallback => fallback.Server)).Any(server => !IPAddress.IsLoopback(server));

    /// <exception cref="IOException">The container's resolv.conf cannot be read.</exception>
    public static SandboxServers Read(NameSandbox sandbox, NameServerSettings settings)
    {
        IReadOnlyList<IPAddress> listed = sandbox.ResolverFile is { } file ? ContainerResolverFile.OtherServers(file) : [];
        ImmutableArray<IPAddress> ofEngine = DockerdDns.Read(settings);
        // Podman's containers, and those of a dockerd that has not been restarted since its configuration changed, list other servers.
        ofEngine = sandbox.EngineResolver || ofEngine.Intersect(listed).Any() ? ofEngine : [];
        if (sandbox is { ResolverFile: not null, IsResolverFileForeign: false })
        {
            return new([], ResolverFile.Fallbacks(listed), [], ofEngine);
        }

        // The C library queries the loopback if the file is missing or lists no server. Podman creates none for a container without a network.
        IEnumerable<IPAddress> queried = sandbox.EngineResolver || listed.Count > 0 ? listed : [IPAddress.Loopback];
        return new(
            [.. queried.Where(server => server.AddressFamily == AddressFamily.InterNetwork)], [], [.. listed.Where(server => !IPAddress.IsLoopback(server))], ofEngine);
    }

    /// <summary>The same proxy addresses, which are in the container's resolv.conf, leading to other servers.</summary>
    public ImmutableArray<DnsFallback> FallbacksTo(ImmutableArray<IPAddress> others)
    {
        ImmutableArray<DnsFallback> usable = ResolverFile.Fallbacks(others);
        return usable.IsEmpty
            ? Fallbacks
            : [.. Fallbacks.Select((one, index) => one with { Server = usable[index % usable.Length].Server })];
    }

    /// <summary>The first server in the container's resolv.conf whose queries do not reach us. One on the loopback may forward to us.</summary>
    public IPAddress? FindBypass(string resolverFile) => ContainerResolverFile.CurrentServers(resolverFile)
        .Where((server, index) => index == 0 || (!Redirected.IsEmpty && server.AddressFamily == AddressFamily.InterNetworkV6))
        .FirstOrDefault(server => !IPAddress.IsLoopback(server) && !Redirected.Contains(server));
}
