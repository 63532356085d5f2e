using MeshNet.Linux.Host;
using MeshNet.Linux.Namespaces;
using MeshNet.Protocol.Dns;

namespace MeshNet.Dns;

/// <summary>A DNS server outside of containers: for the host's own programs, or for its WireGuard clients.</summary>
public sealed class HostDnsServer : IDisposable
{
    private readonly CancellationTokenSource _stopping = new();
    private readonly Socket _socket;
    private readonly Socket _listener;
    private readonly SandboxResolver _resolver;
    private readonly DatagramService _datagrams;
    private readonly Task _streams;

    /// <param name="clients">The clients' namespace. Null for the host's server, which refuses the names that are not the mesh's.</param>
    /// <exception cref="IOException">The port is taken, or the kernel refused.</exception>
    public HostDnsServer(IPEndPoint address, NameTable table, SharedParts shared, NetworkNamespace? clients = null)
    {
        _socket = clients?.CreateSocket(AddressFamily.InterNetwork, SocketType.Dgram) ?? new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        _listener = clients?.CreateSocket(AddressFamily.InterNetwork, SocketType.Stream) ?? new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        _resolver = new(shared.Settings, shared.Counters, table, engine: null, clients is null ? null : shared.Upstreams, () => Task.FromResult(("", "")), _stopping.Token);
        _datagrams = new(_socket, _resolver, shared.Counters, _stopping.Token);
        try
        {
            _socket.Bind(address);
            _socket.MakeRoomForBursts();
            _listener.Bind(address);
            _listener.Listen();
            _datagrams.Begin(shared.Loop);
        }
        catch (Exception failure) when (failure is SocketException or IOException)
        {
            Dispose();
            throw new IOException($"listen on {address}: {failure.Message}", failure);
        }

        _streams = new StreamService(_listener, _resolver, shared.Settings, shared.Counters, shared.Connections, _stopping.Token).RunAsync();
    }

    /// <summary>Why a socket has stopped working; null while both work.</summary>
    public string? Error => (_datagrams.Ended.Exception ?? _streams.Exception)?.GetBaseException().Message;

    public void Publish(NameTable table) => _resolver.Publish(table);

    public void Dispose()
    {
        _stopping.Cancel();
        _datagrams.Dispose();
        _socket.Dispose();
        _listener.Dispose();
        _stopping.Dispose();
    }
}
