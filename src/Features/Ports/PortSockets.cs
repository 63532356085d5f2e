using MeshNet.Linux.Namespaces;
using MeshNet.Protocol.Ingress;
using MeshNet.Protocol.Ports;

namespace MeshNet.Features.Ports;

/// <summary>One socket that reserves a port of a <see cref="PortClaim"/>.</summary>
internal sealed record PortSocket(PortUse Use, PortRange Range, IPAddress? Address, ushort Port);

/// <summary>
/// The sockets that keep Docker and other programs from MeshNet's ports, and proxy the clients that DNAT cannot serve.
/// Every error here is the rest of a sentence that starts with the port.
/// </summary>
internal sealed class PortSockets(NetworkNamespace host, ClientCheck clients)
{
    public const string InUse = "is in use by another program: see 'ss -lntup'";

    private readonly Dictionary<PortSocket, ProxyListener> _open = [];

    /// <returns>Null if none of these sockets has the port.</returns>
    public PortUse? UseOf(PublishedPort port) => _open.Keys
        .Where(one => one.Port == port.HostPort && one.Range.Protocol == port.Protocol)
        .Where(one => PortClaim.Overlap(one.Address, port.HostAddress))
        .Max(one => (PortUse?)one.Use);

    public HashSet<ushort> IngressPorts(Func<PortRange, bool> isWanted) =>
        [.. _open.Keys.Where(one => one.Use == PortUse.Ingress && isWanted(one.Range)).Select(one => one.Port)];

    /// <summary>Opens the socket unless it is open, and leads its new clients by the route.</summary>
    /// <returns>Null, or the error.</returns>
    public string? Bind(PortSocket socket, IngressRoute route)
    {
        if (_open.TryGetValue(socket, out ProxyListener? listener))
        {
            listener.Route = route;
            return null;
        }

        try
        {
            _open[socket] = ProxyListener.Open(host, route, socket.Port, socket.Address, clients);
            return null;
        }
        catch (SocketException missing) when (missing.SocketErrorCode == SocketError.AddressNotAvailable)
        {
            string origin = socket.Use == PortUse.Ingress ? "in meshnet.ingress.addresses but " : "";
            return $"cannot open at {socket.Address}, which is {origin}not an address of this host";
        }
        catch (SocketException taken) when (taken.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            return InUse;
        }
        catch (Exception refused) when (refused is SocketException or IOException)
        {
            return $"is not available: {refused.Message}";
        }
    }

    public void Close(Func<PortSocket, bool> isUnwanted)
    {
        foreach (PortSocket socket in _open.Keys.Where(isUnwanted).ToArray())
        {
            _open[socket].Dispose();
            _open.Remove(socket);
        }
    }

    /// <returns>Null if the port is free, or the error.</returns>
    public string? TestBind(PublishedPort port)
    {
        if (port.Protocol == "sctp")
        {
            return null;
        }

        try
        {
            ProxyListener.Bind(host, port.Protocol, port.HostAddress ?? IPAddress.Any, port.HostPort).Dispose();
            return null;
        }
        catch (SocketException exception)
        {
            return exception.SocketErrorCode switch
            {
                SocketError.AddressAlreadyInUse => "is in use on this host: see 'ss -lntup'",
                SocketError.AddressNotAvailable => "cannot be published: this host does not have the address",
                _ => $"is not available on this host: {exception.Message}",
            };
        }
    }
}
