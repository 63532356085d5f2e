using MeshNet.Features.Ingress;
using MeshNet.Linux.Namespaces;
using MeshNet.Protocol.Ingress;

namespace MeshNet.Features.GatewayBridge;

/// <summary>
/// Does docker-proxy's work for the ports that Docker leaves to MeshNet: keeps other programs from binding them, and
/// serves the clients that DNAT cannot, such as those over IPv6 to a container without it.
/// </summary>
internal sealed class PublishedListeners(NetworkNamespace host) : IDisposable
{
    /// <limit of="Containers" beyond="further ones are not reserved, and serve only the network's address families">
    /// Published ports of a container on a single-interface network
    /// </limit>
    private const int PortsMax = 64;

    private readonly Dictionary<(uint Address, PublishedPort Port), ProxyListener> _open = [];

    public void Follow(IEnumerable<GatewayLease> leases, KernelResult result)
    {
        (uint Address, PublishedPort Port)[] wanted =
        [
            .. from lease in leases
               where lease.IsOfEndpoint
               from port in lease.Ports.Where(one => one.Protocol != "sctp").Take(PortsMax)
               where !IsCoveredByIpv6(port, lease)
               select (lease.Address, port),
        ];
        foreach ((uint, PublishedPort) ended in _open.Keys.Except(wanted).ToArray())
        {
            _open[ended].Dispose();
            _open.Remove(ended);
        }

        foreach ((uint address, PublishedPort port) in wanted.Except(_open.Keys).ToArray())
        {
            IngressTarget target = new(Ipv4.ToAddress(address), port.ContainerPort, Members: 1, IsHere: false);
            IngressRoute route = new(port.Protocol, port.HostPort, [target]);
            try
            {
                _open[(address, port)] = ProxyListener.Open(host, route, port.HostPort, port.HostAddress);
            }
            catch (SocketException taken)
            {
                result.Failed(KernelObject.Port, $"{route.Ports}", $"cannot bind port {route.Ports}: {taken.Message}");
            }
        }
    }

    public void Dispose() => Follow([], new());

    /// <summary>A socket at [::] takes IPv4 too.</summary>
    private static bool IsCoveredByIpv6(PublishedPort port, GatewayLease lease) =>
        IPAddress.Any.Equals(port.HostAddress) && lease.Ports.Contains(port with { HostAddress = IPAddress.IPv6Any });
}
