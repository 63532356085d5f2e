using MeshNet.Contracts;

namespace MeshNet.Hosting.Configuration;

public static class ListenAddress
{
    /// <summary>The wildcard address of the advertised address's family, unless the settings name an address.</summary>
    public static IPEndPoint Of(MeshNetSettings current, IPEndPoint reached)
    {
        IPAddress listen = current.Packets.Listen.Address;
        if (listen.AddressFamily != reached.AddressFamily)
        {
            bool isAny = listen.Equals(IPAddress.Any) || listen.Equals(IPAddress.IPv6Any);
            listen = !isAny ? throw ControlException.BadRequest(
                    $"meshnet.listen-address is {listen}, but this host is reached at {reached.Address}: both must be IPv4, or both IPv6")
                : reached.AddressFamily == AddressFamily.InterNetworkV6 ? IPAddress.IPv6Any
                : IPAddress.Any;
        }

        return new IPEndPoint(listen, reached.Port);
    }
}
