using MeshNet.Protocol.Dns;

namespace MeshNet.Node.Dns;

/// <summary>The upstream DNS servers: from the settings, otherwise from the host's current resolv.conf.</summary>
internal sealed class HostNameServers(NameServerSettings settings)
{
    private const int Port = 53;

    private readonly Lock _lock = new();
    private volatile IReadOnlyList<IPEndPoint> _given = settings.Upstreams;
    private DateTime _readAt;
    private IReadOnlyList<IPEndPoint> _servers = [];

    public void Use(IReadOnlyList<IPEndPoint> servers) => _given = servers;

    /// <summary>Empty if none is configured and the file is missing.</summary>
    public IReadOnlyList<IPEndPoint> Current()
    {
        if (_given is { Count: > 0 } given)
        {
            return given;
        }

        lock (_lock)
        {
            // DHCP clients and VPNs rewrite the file at any time. A missing file has a fixed timestamp, so removal is detected too.
            DateTime writtenAt = File.GetLastWriteTimeUtc(settings.HostResolverFile);
            if (writtenAt != _readAt)
            {
                string text = File.Exists(settings.HostResolverFile) ? File.ReadAllText(settings.HostResolverFile) : "";
                _servers = [.. ResolverFile.NameServers(text).Select(server => new IPEndPoint(server, Port))];
                _readAt = writtenAt;
            }

            return _servers;
        }
    }
}
