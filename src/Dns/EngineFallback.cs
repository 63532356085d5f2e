using MeshNet.Protocol.Dns;

namespace MeshNet.Dns;

/// <summary>
/// Docker's resolver may forward nothing for a container whose gateway it does not know (CVE-2024-29018). Fallback
/// servers after it in resolv.conf let such a container resolve external names while the daemon is down
/// (docs/internals/design/dns.md). They also take the place of that resolver if the container's lookups must leave from
/// an exit.
/// </summary>
/// <param name="defaults">The servers of a container without <c>--dns</c>; null if Docker knows the gateway.</param>
internal sealed class EngineFallback(ImmutableArray<IPAddress>? defaults, ChosenServers chosen)
{
    private volatile DnsFallback[]? _listed = defaults is null ? [] : null;

    public ImmutableArray<DnsFallback> For(NameTable table)
    {
        if (table.Lookups is { GuardsEngine: true } rules)
        {
            return rules.ExitServers is null ? [] : ResolverFile.Fallbacks(chosen.ThroughExit(table));
        }

        ContainerDns container = table.Container;
        bool isNeeded = table.AllowsOutside && container.LocalNetworks.All(network => network.Internal);
        return isNeeded && defaults is { } others
            ? ResolverFile.Fallbacks(container.Servers.IsEmpty ? others : container.Servers)
            : [];
    }

    public bool IsStale(NameTable table) =>
        table.Container.IsResolverFileOwn && _listed?.SequenceEqual(For(table)) != true;

    /// <exception cref="IOException">The file cannot be written.</exception>
    public void Update(NameTable table)
    {
        if (IsStale(table))
        {
            Write(table.Container, For(table));
        }
    }

    public void Remove(NameTable table)
    {
        if (_listed is not [])
        {
            Write(table.Container, []);
        }
    }

    private void Write(ContainerDns container, ImmutableArray<DnsFallback> fallbacks)
    {
        if (container.IsResolverFileOwn)
        {
            ContainerResolverFile.Append(container.ResolverFile, fallbacks);
        }

        _listed = [.. fallbacks];
    }
}
