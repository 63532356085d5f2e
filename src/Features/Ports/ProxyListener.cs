using System.Threading.RateLimiting;
using MeshNet.Linux.Conntrack;
using MeshNet.Linux.Host;
using MeshNet.Linux.Ingress;
using MeshNet.Linux.Interop;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Nftables;
using MeshNet.Protocol.Ingress;

namespace MeshNet.Features.Ports;

/// <summary>
/// Binds a service's port on this host, so that no other program takes it, and proxies the connections that DNAT does not handle: from 127.0.0.1, from local
/// containers, over IPv6 without <see cref="IngressRoute.Ipv6Targets"/>, and to a host's own port on an IPv6 underlay.
/// These connections close when the daemon stops.
/// </summary>
internal sealed class ProxyListener : IDisposable
{
    private const int Backlog = 128;

    /// <summary>Allows for a lost SYN, which is retransmitted after a second.</summary>
    private static readonly TimeSpan s_connectTimeout = TimeSpan.FromSeconds(2.5);

    private readonly NetworkNamespace _host;
    private readonly Socket _socket;
    private readonly ushort _port;
    private readonly ClientCheck _clients;

    /// <summary>Conntrack has the original port if a whole range is redirected here; null otherwise.</summary>
    private readonly ConntrackOperations? _connections;
    private volatile IngressRoute _route;

    private ProxyListener(NetworkNamespace host, Socket socket, IngressRoute route, ushort port, ClientCheck clients)
    {
        _clients = clients;
        _host = host;
        _socket = socket;
        _route = route;
        _port = port;
        _connections = RangeRules.IsLarge(route) ? ConntrackOperations.Open(host) : null;
    }

    /// <summary>Where new connections go.</summary>
    public IngressRoute Route
    {
        get => _route;
        set => _route = value;
    }

    /// <param name="address">Null for all of this host's.</param>
    /// <exception cref="SocketException">The port is not free.</exception>
    public static ProxyListener Open(
        NetworkNamespace host, IngressRoute route, ushort port, IPAddress? address, ClientCheck clients)
    {
        bool isTcp = route.Protocol == "tcp";
        Socket socket = Bind(host, route.Protocol, address, port);
        try
        {
            if (isTcp)
            {
                socket.Listen(Backlog);
            }

            ProxyListener listener = new(host, socket, route, port, clients);
            if (isTcp)
            {
                Task.Run(listener.AcceptAsync).ObserveLoop("an ingress TCP listener");
            }
            else
            {
                Task.Run(new DatagramRelay(host, socket, listener.FindTargets).RunAsync)
                    .ObserveLoop("an ingress UDP listener");
            }

            return listener;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <inheritdoc cref="Open"/>
    public static Socket Bind(NetworkNamespace host, string protocol, IPAddress? address, ushort port)
    {
        SocketType type = protocol == "tcp" ? SocketType.Stream : SocketType.Dgram;
        Socket socket = OpenSocket(host, type, takesIpv4: !IPAddress.IPv6Any.Equals(address));
        try
        {
            IPAddress any = socket.AddressFamily == AddressFamily.InterNetwork ? IPAddress.Any : IPAddress.IPv6Any;
            socket.Bind(new IPEndPoint(address ?? any, port));
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    public void Dispose()
    {
        _socket.Dispose();
        _connections?.Dispose();
    }

    private ImmutableArray<IngressTarget> FindTargets(IPEndPoint client, IPAddress local)
    {
        // Another host's clients get here only while the ruleset is flushed. They may be for another container, and the
        // reply would leave in clear.
        if (TransitAddresses.V4.Hosts.Contains(local) || TransitAddresses.V6.Hosts.Contains(local))
        {
            return [];
        }

        IngressRoute route = _route;
        ProtocolType protocol = route.Protocol == "tcp" ? ProtocolType.Tcp : ProtocolType.Udp;
        try
        {
            ushort port = _connections?.FindOriginalPort(protocol, client, new(local, _port)) ?? _port;

            // The operator's own rules may redirect a port from outside the range.
            port = route.Ports.Contains(route.Protocol, port) ? port : _port;
            return [.. route.TargetsOf(port).Select(target => _clients.Mark(target, route, client.Address, local))];
        }
        catch (Exception unknown) when (unknown is IOException or ObjectDisposedException)
        {
            // The client is refused, because a guess could lead it to another port.
            return [];
        }
    }

    /// <summary>Opens an IPv6 socket, or an IPv4 one if the kernel has no IPv6.</summary>
    private static Socket OpenSocket(NetworkNamespace host, SocketType type, bool takesIpv4)
    {
        try
        {
            Socket socket = host.CreateSocket(AddressFamily.InterNetworkV6, type);
            socket.DualMode = takesIpv4;
            if (type == SocketType.Dgram)
            {
                // .NET does not ask for a datagram's destination by itself if the socket is bound to an IPv4 address.
                socket.SetSocketOption(SocketOptionLevel.IPv6, SocketOptionName.PacketInformation, true);
            }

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
                client = await _socket.AcceptAsync();
            }
            catch (Exception ended) when (ended is ObjectDisposedException or SocketException { SocketErrorCode: SocketError.OperationAborted })
            {
                return;
            }
            catch (SocketException)
            {
                // The client has already disconnected, or file descriptors are temporarily exhausted.
                await Task.Delay(TimeSpan.FromMilliseconds(10));
                continue;
            }

            ProxyAsync(client).Observe("an ingress connection");
        }
    }

    private async Task ProxyAsync(Socket client)
    {
        using RateLimitLease slot = ConnectionLimit.Slots.AttemptAcquire();
        using Socket? server = slot.IsAcquired ? await ConnectAsync(client) : null;
        if (server is null)
        {
            Refuse(client);
            return;
        }

        using (client)
        {
            await SocketRelay.RunAsync(client, server);
        }
    }

    /// <summary>Resets the connection, so that the client fails immediately.</summary>
    private static void Refuse(Socket client)
    {
        client.LingerState = new LingerOption(enable: true, seconds: 0);
        client.Dispose();
    }

    /// <summary>Does what <see cref="ConnectionRetry"/> does for DNAT. Null if no target answers.</summary>
    private async Task<Socket?> ConnectAsync(Socket client)
    {
        bool mayRetry = _route.MayRetry;
        Socket? server = await ConnectToAnyAsync(client, isFirstRound: true);
        for (int retry = 0; server is null && mayRetry && retry < ConnectionRetry.RetriesMax; retry++)
        {
            await Task.Delay(ConnectionRetry.Interval);
            server = await ConnectToAnyAsync(client, isFirstRound: false);
        }

        return server;
    }

    /// <summary>Connects to a random target, trying the others on failure; null if none is reachable.</summary>
    /// <param name="isFirstRound">A slow target is then passed over, if there are others.</param>
    private async Task<Socket?> ConnectToAnyAsync(Socket client, bool isFirstRound)
    {
        IPEndPoint source = (IPEndPoint)client.RemoteEndPoint!;
        ImmutableArray<IngressTarget> targets = FindTargets(source, ((IPEndPoint)client.LocalEndPoint!).Address);
        List<IngressTarget> left = [.. targets.SelectMany(target => Enumerable.Repeat(target, target.Members))];
        bool isHurried = isFirstRound && targets.Length > 1 && _route.MayRetry;
        TimeSpan timeout = isHurried ? ConnectionRetry.Interval : s_connectTimeout;
        while (left.Count > 0)
        {
            IngressTarget target = left[Random.Shared.Next(left.Count)];
            if (await SocketRelay.ConnectAsync(_host, source.Address, target, timeout) is { } socket)
            {
                return socket;
            }

            left.RemoveAll(other => other == target);
        }

        return null;
    }
}
