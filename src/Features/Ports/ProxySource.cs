using MeshNet.Protocol.Ingress;

namespace MeshNet.Features.Ports;

/// <summary>
/// Decides which address a container sees of a proxied client. A local or private client comes from the container's
/// gateway, as at a published port. A public one must not pass a server's check for private addresses.
/// </summary>
internal static class ProxySource
{
    /// <exception cref="SocketException">The host lacks the proxy's address.</exception>
    public static void Choose(Socket socket, IPAddress client, IngressTarget target)
    {
        IPAddress address = client.IsIPv4MappedToIPv6 ? client.MapToIPv4() : client;
        bool isPrivate = IPAddress.IsLoopback(address) || address.IsIPv6LinkLocal || LocalUnderlay.IsPrivate(address);
        if (isPrivate || target.IsHere)
        {
            socket.Ttl = IngressMark.Ttl;
        }

        if (target.AdmitsClient)
        {
            socket.SetSocketOption(SocketOptionLevel.IP, SocketOptionName.TypeOfService, IngressMark.Admitted << 2);
        }

        if (!isPrivate && target.IsHere)
        {
            socket.Bind(new IPEndPoint(TransitAddresses.V4.Gateway, 0));
        }
    }
}
