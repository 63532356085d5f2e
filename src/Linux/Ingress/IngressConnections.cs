using MeshNet.Linux.Conntrack;
using MeshNet.Linux.Firewall;
using MeshNet.Protocol.Ingress;

namespace MeshNet.Linux.Ingress;

/// <summary>
/// Deletes the conntrack entries of UDP flows whose target container or host no longer serves the port. A client that keeps sending is one flow, and would
/// otherwise never reach another target.
/// </summary>
public sealed class IngressConnections(GatewayHost host)
{
    private const byte Udp = 17;

    /// <summary>Resyncs are 5 s apart, so these cover the two minutes after which the proxy forgets an idle client.</summary>
    private const int RechecksPerChange = 24;

    private ImmutableArray<IngressRoute> _known = [];
    private int _rechecks;

    /// <summary>Call after the rules are in place, or a deleted flow would be recreated under the old rules.</summary>
    public void Follow(ImmutableArray<IngressRoute> routes)
    {
        ImmutableArray<IngressRoute> present = [.. routes.Where(route => route.Protocol == "udp")];
        if (present.SequenceEqual(_known))
        {
            if (_rechecks > 0)
            {
                _rechecks--;
                DeleteProxyReplies();
            }

            return;
        }

        Delete(present, AddressFamily.InterNetwork, route => route.Targets);
        if (_known.Concat(present).Any(route => !route.Ipv6Targets.IsEmpty))
        {
            Delete(present, AddressFamily.InterNetworkV6, route => route.Ipv6Targets);
        }

        _known = present;
        _rechecks = present.Any(IsForwardedOverIpv6) ? RechecksPerChange : 0;
    }

    private static IEnumerable<ushort> PortsOf(IngressRoute route) => route.Ports.Each().Except(route.Taken);

    private static bool IsForwardedOverIpv6(IngressRoute route) => route is { Exclusion: null, Ipv6Targets.IsEmpty: false };

    /// <summary>
    /// If the proxy replies just after a flow's entry was deleted, the kernel tracks a new flow from the port to the client. The client's datagrams then count as
    /// replies, which skip DNAT, and the client would stay with the proxy.
    /// </summary>
    private void DeleteProxyReplies()
    {
        HashSet<ushort> ports = [.. _known.Where(IsForwardedOverIpv6).SelectMany(PortsOf)];
        HashSet<IPAddress> own = [.. host.Netlink.Addresses.List().Select(address => address.Address)];
        using ConntrackOperations connections = ConntrackOperations.Open(host.Namespace);
        connections.Delete(connections.List((protocol, port) => protocol == Udp && ports.Contains(port), AddressFamily.InterNetworkV6, bySourcePort: true)
            .Where(entry => own.Contains(entry.Source)));
    }

    private void Delete(ImmutableArray<IngressRoute> present, AddressFamily family, Func<IngressRoute, IEnumerable<IngressTarget>> targetsOf)
    {
        Dictionary<ushort, HashSet<IPAddress>> targets = [];
        foreach (IngressRoute route in _known.Concat(present))
        {
            HashSet<IPAddress> current = present.Contains(route) ? [.. AddressesOf(route)] : [];
            foreach (ushort port in PortsOf(route))
            {
                targets[port] = current;
            }
        }

        HashSet<IPAddress> own = [.. host.Netlink.Addresses.List().Select(address => address.Address)];
        using ConntrackOperations connections = ConntrackOperations.Open(host.Namespace);
        connections.Delete(connections.List((protocol, port) => protocol == Udp && targets.ContainsKey(port), family)
            .Where(entry => own.Contains(entry.Destination) && !targets[entry.Port].Contains(entry.Responder)));

        // A flow that reaches a target by its ingress link, as after an upgrade from 0.4.0, stays there.
        IEnumerable<IPAddress> AddressesOf(IngressRoute route) => route.Containers
            .Where(container => route.Targets.Any(target => container.Addresses.Contains(target.Address)))
            .Select(container => container.OnLink)
            .OfType<IPAddress>()
            .SelectMany(onLink => new[] { onLink, TransitPlan.Ipv6Of(onLink) })
            .Concat(targetsOf(route).Select(target => target.Address));
    }
}
