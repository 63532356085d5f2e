using MeshNet.Linux.Namespaces;

namespace MeshNet.Linux.GatewayBridge;

/// <summary>Checks whether a host port is free by binding to it.</summary>
public static class HostPorts
{
    /// <returns>Null if the port is free; otherwise the rest of a sentence that starts with the port.</returns>
    public static string? Error(NetworkNamespace host, PublishedPort port)
    {
        if (port.Protocol == "sctp")
        {
            return null;
        }

        using Socket socket = host.CreateSocket(
            port.HostAddress?.AddressFamily ?? AddressFamily.InterNetwork, port.Protocol == "tcp" ? SocketType.Stream : SocketType.Dgram);
        try
        {
            socket.Bind(new IPEndPoint(port.HostAddress ?? IPAddress.Any, port.HostPort));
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
