using MeshNet.Linux.Conntrack;
using MeshNet.Linux.Firewall;
using MeshNet.Protocol.Ports;

namespace MeshNet.Features.Ports;

/// <summary>
/// Deletes the conntrack entries of ports that change their owner or their containers. NAT is decided once for a flow,
/// and a UDP client that keeps sending is one flow, so it would otherwise never reach the new container.
/// </summary>
/// <param name="inherited">What the previous daemon's rules are known to do.</param>
internal sealed class PortFlows(GatewayHost host, PortTable inherited)
{
    /// <summary>Resyncs are 5 s apart, so these cover the two minutes for which the proxy remembers a client.</summary>
    private const int RechecksPerChange = 24;

    private int _rechecks;

    /// <summary>The table that the kernel's rules and flows follow.</summary>
    public PortTable Table { get; private set; } = inherited;

    /// <summary>Call when the rules are in place, or a deleted flow would return under the old ones.</summary>
    /// <exception cref="IOException">The kernel refused. The next call tries again.</exception>
    public void Follow(PortTable table)
    {
        PortClaim[] changed = table.ChangedSince(Table);
        if (changed.Length > 0)
        {
            HashSet<IPAddress> own = OwnAddresses();
            using ConntrackOperations flows = ConntrackOperations.Open(host.Namespace);
            flows.Delete(
                from flow in flows.List(IsPortOf(changed), AddressFamily.Unspecified)
                where own.Contains(flow.Destination) || IPAddress.IsLoopback(flow.Destination)
                where table.IsStale(Table, NameOf(flow.Protocol), flow.Destination, flow.Port, flow.Responder)
                select flow);
        }

        Table = table;
        _rechecks = changed.Any(ForwardsUdpOverIpv6) ? RechecksPerChange : _rechecks;
    }

    /// <summary>
    /// If the proxy replies just after a flow's entry was deleted, the kernel tracks a new flow from the port to the
    /// client. The client's datagrams then count as replies, which skip DNAT, and the client would stay with the proxy.
    /// </summary>
    public void DeleteProxyReplies()
    {
        PortClaim[] claims = [.. Table.Claims.Where(ForwardsUdpOverIpv6)];
        if (_rechecks == 0 || claims.Length == 0)
        {
            return;
        }

        _rechecks--;
        HashSet<IPAddress> own = OwnAddresses();
        using ConntrackOperations flows = ConntrackOperations.Open(host.Namespace);
        flows.Delete(flows.List(IsPortOf(claims), AddressFamily.InterNetworkV6, bySourcePort: true)
            .Where(flow => own.Contains(flow.Source)));
    }

    private static bool ForwardsUdpOverIpv6(PortClaim claim) => claim is { Use: PortUse.Ingress, Ports.Protocol: "udp" }
        && claim.Responders.Any(address => address.AddressFamily == AddressFamily.InterNetworkV6);

    private static Func<byte, ushort, bool> IsPortOf(PortClaim[] claims)
    {
        HashSet<(string, ushort)> ports =
        [
            .. from claim in claims
               from port in claim.Ports.Each().Except(claim.Except)
               select (claim.Ports.Protocol, port),
        ];
        return (protocol, port) => ports.Contains((NameOf(protocol), port));
    }

    private static string NameOf(byte protocol) => protocol switch
    {
        6 => "tcp",
        17 => "udp",
        132 => "sctp",
        _ => "",
    };

    private HashSet<IPAddress> OwnAddresses() => [.. host.Netlink.Addresses.List().Select(own => own.Address)];
}
