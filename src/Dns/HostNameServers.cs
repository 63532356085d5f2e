using MeshNet.Protocol.Dns;

namespace MeshNet.Dns;

/// <summary>The upstream DNS servers: from the settings, otherwise from the host's current resolv.conf.</summary>
public sealed class HostNameServers(NameServerSettings settings)
{
    public const int Port = 53;

    private volatile IReadOnlyList<IPEndPoint> _given = settings.Upstreams;

    /// <summary>Those that a container can query itself, also if the host asks them through systemd-resolved.</summary>
    public static IEnumerable<IPAddress> ForContainers(NameServerSettings settings) =>
        new[] { settings.HostResolverFile, "/run/systemd/resolve/resolv.conf" }
            .SelectMany(file => new HostNameServers(new() { HostResolverFile = file }).Current())
            .Select(server => server.Address)
            .Where(server => !IPAddress.IsLoopback(server))
            .Distinct();

    public void Use(IReadOnlyList<IPEndPoint> servers) => _given = servers;

    /// <summary>Empty if none is configured and the file is missing.</summary>
    public IReadOnlyList<IPEndPoint> Current()
    {
        if (_given is { Count: > 0 } given)
        {
            return given;
        }

        try
        {
            // Read for each query: DHCP clients and VPNs change the file, its symlink or the symlink's target at any time, and no one timestamp shows all three.
            return [.. ResolverFile.NameServers(File.ReadAllText(settings.HostResolverFile)).Select(server => new IPEndPoint(server, Port))];
        }
        catch (IOException missing) when (missing is FileNotFoundException or DirectoryNotFoundException)
        {
            return [];
        }
    }
}
