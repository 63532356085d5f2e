using MeshNet.Linux.Host;
using MeshNet.Linux.Interop;
using MeshNet.Linux.Namespaces;
using MeshNet.Protocol.Ingress;

namespace MeshNet.Node.Ingress;

/// <summary>
/// Binds a service's port on this host, so that no other program takes it, and proxies the connections that DNAT does not handle: from 127.0.0.1, from local
/// containers, over IPv6 without <see cref="IngressRoute.Ipv6Targets"/>, and to hosts of 0.2.0 that are tunnelled or have an IPv6 underlay.
/// These connections close when the daemon stops.
/// </summary>
internal sealed class ProxyListener : IDisposable
{
    private const int Backlog = 128;

    private readonly NetworkNamespace _host;
    private readonly Socket _socket;
    private volatile IngressRoute _route;

    private ProxyListener(NetworkNamespace host, Socket socket, IngressRoute route)
    {
        _host = host;
        _socket = socket;
        _route = route;
    }

    /// <summary>Where new connections go.</summary>
    public IngressRoute Route
    {
        get => _route;
        set => _route = value;
    }

    /// <param name="address">Null for all of this host's.</param>
    /// <exception cref="SocketException">The port is not free.</exception>
    public static ProxyListener Open(NetworkNamespace host, IngressRoute route, IPAddress? address = null)
    {
        bool isTcp = route.Protocol == "tcp";
        Socket socket = OpenSocket(host, isTcp ? SocketType.Stream : SocketType.Dgram);
        try
        {
            socket.Bind(new IPEndPoint(address ?? (socket.AddressFamily == AddressFamily.InterNetwork ? IPAddress.Any : IPAddress.IPv6Any), route.Port));
            ProxyListener listener = new(host, socket, route);
            if (isTcp)
            {
                socket.Listen(Backlog);
                Task.Run(listener.AcceptAsync).ObserveLoop("an ingress TCP listener");
            }
            else
            {
                Task.Run(new DatagramRelay(host, socket, () => listener.Route).RunAsync).ObserveLoop("an ingress UDP listener");
            }

            return listener;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    public void Dispose() => _socket.Dispose();

    /// <summary>Opens a dual-stack socket, or an IPv4 one if the kernel has no IPv6.</summary>
    private static Socket OpenSocket(NetworkNamespace host, SocketType type)
    {
        try
        {
            Socket socket = host.CreateSocket(AddressFamily.InterNetworkV6, type);
            socket.DualMode = true;
            return socket;
        }
        catch (SystemCallException)
        {
            return host.CreateSocket(AddressFamily.InterNetwork, type);
        }
    }

    private async Task AcceptAsync()
    {
        while (true)
        {
            Socket client;
            try
            {
                client = await _socket.AcceptAsync().ConfigureAwait(false);
            }
            catch (Exception ended) when (ended is ObjectDisposedException or SocketException { SocketErrorCode: SocketError.OperationAborted })
            {
                return;
            }
            catch (SocketException)
            {
                // The client has already disconnected, or file descriptors are temporarily exhausted.
                await Task.Delay(TimeSpan.FromMilliseconds(10)).ConfigureAwait(false);
                continue;
            }

            if (ConnectionLimit.TryEnter())
            {
                ProxyAsync(client).Observe("an ingress connection");
            }
            else
            {
                Refuse(client);
            }
        }
    }

    private async Task ProxyAsync(Socket client)
    {
        try
        {
            using Socket? server = await ConnectAsync().ConfigureAwait(false);
            if (server is null)
            {
                Refuse(client);
                return;
            }

            using (client)
            {
                await SocketRelay.RunAsync(client, server).ConfigureAwait(false);
            }
        }
        finally
        {
            ConnectionLimit.Leave();
        }
    }

    /// <summary>Resets the connection, so that the client fails immediately.</summary>
    private static void Refuse(Socket client)
    {
        client.LingerState = new LingerOption(enable: true, seconds: 0);
        client.Dispose();
    }

    /// <summary>Connects to a random target, trying the others on failure; null if none is reachable.</summary>
    private async Task<Socket?> ConnectAsync()
    {
        List<IngressTarget> left = [.. _route.Targets.SelectMany(target => Enumerable.Repeat(target, target.Members))];
        while (left.Count > 0)
        {
            IngressTarget target = left[Random.Shared.Next(left.Count)];
            if (await SocketRelay.ConnectAsync(_host, new(target.Address, target.Port)).ConfigureAwait(false) is { } socket)
            {
                return socket;
            }

            left.RemoveAll(other => other == target);
        }

        return null;
    }
}
