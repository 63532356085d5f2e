using MeshNet.Linux.Namespaces;

namespace MeshNet.Linux.Paths;

/// <summary>Keeps an <see cref="EchoSocket"/> for each of the host's addresses in the tunnel's namespace. The far kernel answers without its daemon. Thread-safe.</summary>
public sealed class TunnelPings : IDisposable
{
    private readonly Lock _lock = new();
    private readonly Dictionary<IPAddress, EchoSocket> _sockets = [];
    private (NetworkNamespace Namespace, TunnelAddresses Own)? _inside;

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
            if (_inside is { } inside && _sockets.GetValueOrDefault(source) is not { Receiving.IsCompleted: false })
            {
                _sockets.GetValueOrDefault(source)?.Dispose();
                _sockets[source] = new(inside.Namespace, to, source, answered => Answered?.Invoke(answered));
            }

            return _sockets.GetValueOrDefault(source)?.Send(to, packetBytes, number) == true;
        }
    }

    public void Dispose() => Use(null);

    /// <param name="inside">Null closes the sockets, which would keep their namespace alive.</param>
    internal void Use((NetworkNamespace, TunnelAddresses)? inside)
    {
        lock (_lock)
        {
            if (_inside != inside)
            {
                _sockets.Values.ToList().ForEach(socket => socket.Dispose());
                _sockets.Clear();
                _inside = inside;
            }
        }
    }
}
