using MeshNet.Linux.Namespaces;

namespace MeshNet.Linux.Paths;

/// <summary>Keeps an <see cref="EchoSocket"/> open in the tunnel's namespace, from the first ping on. The far kernel answers without its daemon. Thread-safe.</summary>
public sealed class TunnelPings : IDisposable
{
    private readonly Lock _lock = new();
    private NetworkNamespace? _inside;
    private EchoSocket? _socket;
    private IPAddress? _source;

    /// <summary>Raised from any thread, with the number of a ping that was answered.</summary>
    public event Action<uint>? Answered;

    /// <summary>Never blocks.</summary>
    /// <param name="packetBytes">The packet size, including the IP header; 0 for the smallest.</param>
    /// <returns>False if it could not be sent: there is no tunnel, or no peer with an endpoint has that address.</returns>
    /// <exception cref="IOException">No socket can be opened.</exception>
    public bool Send(IPAddress source, IPAddress to, uint number, int packetBytes = 0)
    {
        lock (_lock)
        {
            if (_inside is not null && (!source.Equals(_source) || _socket!.Receiving.IsCompleted))
            {
                Close();
                (_socket, _source) = (new(_inside, to, source, answered => Answered?.Invoke(answered)), source);
            }

            return _socket?.Send(to, packetBytes, number) == true;
        }
    }

    public void Dispose() => Use(null);

    /// <param name="inside">Null closes the socket, which would keep its namespace alive.</param>
    internal void Use(NetworkNamespace? inside)
    {
        lock (_lock)
        {
            if (_inside != inside)
            {
                Close();
                _inside = inside;
            }
        }
    }

    private void Close()
    {
        _socket?.Dispose();
        (_socket, _source) = (null, null);
    }
}
