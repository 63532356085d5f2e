using MeshNet.Protocol.Dns;

namespace MeshNet.Node.Dns;

/// <summary>The DNS server for the host's own programs. It listens on the loopback interface only, and refuses the names that are not the mesh's.</summary>
internal sealed class HostDnsServer : IDisposable
{
    private readonly CancellationTokenSource _stopping = new();
    private readonly Socket _socket = new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
    private readonly Socket _listener = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private readonly SandboxResolver _resolver;
    private readonly DatagramService _datagrams;
    private readonly Task _streams;

    /// <exception cref="IOException">The port is taken, or the kernel refused.</exception>
    public HostDnsServer(IPEndPoint address, NameTable table, SharedParts shared)
    {
        _resolver = new(shared.Settings, shared.Counters, table, engine: null, upstreams: null, () => Task.FromResult(("", "")), _stopping.Token);
        _datagrams = new(_socket, _resolver, shared.Counters, _stopping.Token);
        try
        {
            _socket.Bind(address);
            SandboxSockets.MakeRoomForBursts(_socket);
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
