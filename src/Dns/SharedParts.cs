using System.Threading.RateLimiting;
using MeshNet.Actors.Dns;
using MeshNet.Hosting.Service;
using MeshNet.Linux.Host;

namespace MeshNet.Dns;

/// <summary>State shared by the DNS servers of all sandboxes.</summary>
/// <param name="Connections">Limits their total TCP connections.</param>
/// <param name="Handover">Null if sockets are closed with their server.</param>
public sealed record SharedParts(
    NameServerSettings Settings, NameCounters Counters, UpstreamForwarder Upstreams, RateLimiter Connections, DatagramLoop Loop,
    SocketHandover? Handover = null)
{
    /// <summary>Called with the path of a sandbox in which rules are missing.</summary>
    public Action<string>? Drifted { get; set; }

    /// <summary>Who is told of a sandbox's outside lookups, by its path.</summary>
    public IReadOnlyDictionary<string, LookupObserver>? Observers { get; set; }
}
