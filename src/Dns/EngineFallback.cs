using MeshNet.Linux.Dns;
using MeshNet.Protocol.Dns;

namespace MeshNet.Dns;

/// <summary>
/// Docker's resolver may forward nothing for a container whose gateway it does not know (CVE-2024-29018). Fallback
/// servers after it in resolv.conf let such a container resolve external names while the daemon is down (ADR 41).
/// </summary>
/// <param name="defaults">The servers of a container without <c>--dns</c>.</param>
internal sealed class EngineFallback(ImmutableArray<IPAddress> defaults)
{
    private volatile DnsFallback[]? _listed;

    public ImmutableArray<DnsFallback> For(NameTable table)
    {
        ContainerDns container = table.Container;
        bool isNeeded = table.AllowsOutside && container.LocalNetworks.All(network => network.Internal);
        ImmutableArray<IPAddress> servers = container.Servers.IsEmpty ? defaults : container.Servers;
        return isNeeded ? ResolverFile.Fallbacks(servers) : [];
    }

    public bool IsStale(NameTable table) =>
        table.Container.IsResolverFileOwn && _listed?.SequenceEqual(For(table)) != true;

    /// <exception cref="IOException">The rules or the file cannot be written.</exception>
    public void Update(NameTable table, SandboxRules rules)
    {
        if (!IsStale(table))
        {
            return;
        }

        ImmutableArray<DnsFallback> fallbacks = For(table);
        rules.Use(fallbacks);
        Write(table.Container, fallbacks);
    }

    public void Remove(NameTable table) => Write(table.Container, []);

    private void Write(ContainerDns container, ImmutableArray<DnsFallback> fallbacks)
    {
        if (container.IsResolverFileOwn)
        {
            ContainerResolverFile.Append(container.ResolverFile, fallbacks);
        }

        _listed = [.. fallbacks];
    }
}
