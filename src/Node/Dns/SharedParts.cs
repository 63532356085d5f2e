using MeshNet.Linux.Host;

namespace MeshNet.Node.Dns;

/// <summary>What the name servers of all sandboxes have in common.</summary>
/// <param name="Connections">Bounds their TCP connections together.</param>
/// <param name="Handover">Null: sockets end with their server.</param>
internal sealed record SharedParts(
    NameServerSettings Settings, NameCounters Counters, IForwarder Upstreams, ConcurrencyLimit Connections, DatagramLoop Loop, SocketHandover? Handover = null);
