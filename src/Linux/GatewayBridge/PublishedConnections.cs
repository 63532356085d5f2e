using MeshNet.Linux.Conntrack;
using MeshNet.Linux.Firewall;

namespace MeshNet.Linux.GatewayBridge;

/// <summary>
/// Deletes the conntrack entries of a port that is published, withdrawn or moved to another container. NAT is decided once per flow, and a UDP client that
/// keeps sending from one port is one flow, so it would otherwise never reach the new container.
/// </summary>
public sealed class PublishedConnections(GatewayHost host)
{
    private ImmutableHashSet<(PublishedPort Port, uint Address)> _known = [];

    /// <summary>Starts from the ports that the previous daemon had published.</summary>
    public void Inherit(IEnumerable<GatewayLease> leases) => _known = PortsOf(leases);

    /// <summary>Called when the rules are in place. After a failure the next call tries again.</summary>
    /// <returns>The number of conntrack entries deleted.</returns>
    public int Follow(IEnumerable<GatewayLease> leases)
    {
        ImmutableHashSet<(PublishedPort Port, uint Address)> present = PortsOf(leases);
        PublishedPort[] moved = [.. present.SymmetricExcept(_known).Select(pair => pair.Port).Distinct()];
        int forgotten = moved.Length == 0 ? 0 : Forget(moved);
        _known = present;
        return forgotten;
    }

    /// <summary>Deletes only flows addressed to this host, not outgoing ones to the same port on another host.</summary>
    private int Forget(PublishedPort[] moved)
    {
        HashSet<IPAddress> own = [.. host.Netlink.Addresses.List().Select(address => address.Address)];
        using ConntrackOperations table = ConntrackOperations.Open(host.Namespace);
        return table.Delete(table.List((protocol, number) => moved.Any(port => IsOf(port, protocol, number))).Where(entry =>
            (own.Contains(entry.Destination) || IPAddress.IsLoopback(entry.Destination))
            && moved.Any(port => IsOf(port, entry.Protocol, entry.Port) && IsAt(port, entry.Destination))));
    }

    private static bool IsOf(PublishedPort port, byte protocol, ushort number) => port.HostPort == number && ProtocolOf(port) == protocol;

    private static bool IsAt(PublishedPort port, IPAddress address) =>
        port.IsOnAll || port.HostAddress!.Equals(address);

    private static byte ProtocolOf(PublishedPort port) => port.Protocol switch
    {
        "tcp" => 6,
        "udp" => 17,
        _ => 132,
    };

    private static ImmutableHashSet<(PublishedPort Port, uint Address)> PortsOf(IEnumerable<GatewayLease> leases) =>
        [.. leases.SelectMany(lease => lease.Ports.Select(port => (port, lease.Address)))];
}
