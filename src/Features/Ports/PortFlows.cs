using MeshNet.Linux.Conntrack;
using MeshNet.Linux.Firewall;
using MeshNet.Linux.Ingress;
using MeshNet.Protocol.Ingress;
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

    private const FlowPorts BothPorts = FlowPorts.Destination | FlowPorts.Source;

    private PortClaim[] _withdrawn = [];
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
            Func<byte, ushort, bool> hasChanged = IsPortOf(changed);
            using ConntrackOperations flows = ConntrackOperations.Open(host.Namespace);
            ILookup<bool, ConntrackEntry> stale = flows.List(hasChanged, AddressFamily.Unspecified, BothPorts)
                .ToLookup(flow => IsStaleInbound(flow) || IsStaleOutbound(flow) || BlocksNewOwner(flow, table, own));
            flows.Delete([.. stale[true], .. FindDisplaced(stale[false], table, own)]);

            bool IsStaleInbound(ConntrackEntry flow) => hasChanged(flow.Protocol, flow.Port)
                && (own.Contains(flow.Destination) || IPAddress.IsLoopback(flow.Destination))
                && table.IsStale(Table, NameOf(flow.Protocol), flow.Destination, flow.Port, flow.Responder);

            bool IsStaleOutbound(ConntrackEntry flow) =>
                hasChanged(flow.Protocol, flow.SourcePort) && IsFromServer(flow, Table) && !IsFromServer(flow, table);
        }

        DeleteUnanswered(table.AbandonedSince(Table));
        Table = table;
        _rechecks = changed.Any(claim => claim.Use == PortUse.Ingress) ? RechecksPerChange : _rechecks;
    }

    /// <summary>Flows that began while the ingress rules were missing lead to the proxy, which hides clients.</summary>
    /// <inheritdoc cref="Follow(PortTable)"/>
    public void RecheckIngress()
    {
        PortTable table = Table;
        Table = table.WithIngress([], []);
        Follow(table);
    }

    /// <summary>
    /// If the proxy replies just after a flow's entry was deleted, the kernel tracks a new flow from the port to the
    /// client. The client's datagrams then count as replies, which skip DNAT, and the client would stay with the proxy.
    /// </summary>
    /// <param name="ports">The UDP ports at which the ingress proxy listens.</param>
    public void DeleteProxyReplies(HashSet<ushort> ports)
    {
        if (_rechecks == 0 || ports.Count == 0)
        {
            return;
        }

        _rechecks--;
        HashSet<IPAddress> own = OwnAddresses();
        using ConntrackOperations flows = ConntrackOperations.Open(host.Namespace);
        ILookup<bool, ConntrackEntry> stale = flows.List(IsOfProxy, AddressFamily.Unspecified, BothPorts)
            .ToLookup(flow => own.Contains(flow.Source) && ports.Contains(flow.SourcePort) && HasDnat(flow));
        if (stale.Contains(true))
        {
            flows.Delete([.. stale[true], .. FindDisplaced(stale[false], Table, own)]);
        }

        bool IsOfProxy(byte protocol, ushort port) => protocol == (byte)ProtocolType.Udp && ports.Contains(port);

        bool HasDnat(ConntrackEntry reply) => Table.OwnerOf("udp", reply.Source, reply.SourcePort) is { } owner
            && owner.Responders.Any(address => address.AddressFamily == reply.Source.AddressFamily);
    }

    /// <summary>
    /// Linux sees no clash between a server's call and a later flow of the same peer in another host's zone. That flow
    /// takes all that the server sends, while the call's entry still takes what the peer sends to the server's
    /// <c>-p</c>. Without that entry, the peer gets a flow of its own there.
    /// </summary>
    public void DeleteHiddenCalls(ImmutableArray<IngressRoute> routes)
    {
        HashSet<ushort> ports = [.. routes.SelectMany(ServerPortsOf)];
        if (ports.Count > 0)
        {
            // A published port has a socket, and a call keeps its port. This spares most hosts the listing of flows.
            ports.IntersectWith(ListeningSockets.Of(host.Namespace, "udp").Select(socket => (ushort)socket.Port));
            ports.RemoveWhere(port => Table.OwnerOf("udp", null, port) is { Use: PortUse.Ingress });
        }

        if (ports.Count == 0)
        {
            return;
        }

        using ConntrackOperations flows = ConntrackOperations.Open(host.Namespace);
        IReadOnlyList<ConntrackEntry> all = flows.List(IsOfServer, AddressFamily.Unspecified, BothPorts);
        HashSet<(IPAddress, ushort, IPAddress, ushort)> replies =
            [.. all.Select(one => (one.Responder, one.ResponderPort, one.TranslatedSource, one.TranslatedSourcePort))];
        flows.Delete(
            from call in all
            where ports.Contains(call.SourcePort)
            where replies.Contains((call.Source, call.SourcePort, call.Destination, call.Port))
            select call with { Tuple = call.ReplyTuple });

        bool IsOfServer(byte protocol, ushort port) => protocol == (byte)ProtocolType.Udp
            && (ports.Contains(port) || routes.Any(route => route.Ports.Contains("udp", port)));

        static IEnumerable<ushort> ServerPortsOf(IngressRoute route) =>
            from target in route.AllTargets
            where target.IsHere && route.Protocol == "udp" && !RangeRules.IsLarge(route)
            from further in Enumerable.Range(0, route.Further + 1)
            select (ushort)(target.Port + further);
    }

    /// <summary>
    /// Docker takes a port from one network before it moves the container's route to the next. A call in between would
    /// keep the port from Docker, so the withdrawn ports are checked once more, at the gateway's next pass.
    /// </summary>
    /// <inheritdoc cref="Follow(PortTable)"/>
    public void Follow(GatewayPlan plan)
    {
        PortTable former = Table;
        Follow(former.WithPublished(plan));
        if (_withdrawn.Length > 0)
        {
            using ConntrackOperations flows = ConntrackOperations.Open(host.Namespace);
            flows.Delete(flows.List(IsPortOf(_withdrawn), AddressFamily.Unspecified, FlowPorts.Source)
                .Where(flow => _withdrawn.Any(claim => claim.Responders.Contains(flow.Source)))
                .Where(flow => !IsFromServer(flow, Table)));
        }

        _withdrawn = [.. former.Claims.Except(Table.Claims).Where(claim => claim.Ports.Protocol == "udp")];
    }

    /// <summary>A client repeats its SYN, and that must not follow the first one to a dead host.</summary>
    private void DeleteUnanswered(PortClaim[] abandoned)
    {
        if (abandoned.Length == 0)
        {
            return;
        }

        using ConntrackOperations flows = ConntrackOperations.Open(host.Namespace);
        flows.Delete(
            from flow in flows.List(IsPortOf(abandoned), AddressFamily.Unspecified)
            where !flow.IsAnswered && !flow.Responder.Equals(flow.Destination)
            where abandoned.Any(one => one.Ports.Contains("tcp", flow.Port) && one.Responders.Contains(flow.Responder))
            select flow);
    }

    /// <summary>
    /// The port may come from Docker, whose container's calls are still masqueraded to it. A large range is left out,
    /// because it contains the random ports of ordinary clients.
    /// </summary>
    private bool BlocksNewOwner(ConntrackEntry flow, PortTable table, HashSet<IPAddress> own)
    {
        bool isMasqueraded = own.Contains(flow.TranslatedSource) && !own.Contains(flow.Source);
        if (!isMasqueraded || flow.Protocol != (byte)ProtocolType.Udp || IsFromServer(flow, table))
        {
            return false;
        }

        PortClaim? owner = table.OwnerOf("udp", flow.TranslatedSource, flow.TranslatedSourcePort);
        return owner is { Use: not PortUse.Forwarded, Ports.Count: <= RangeRules.ReservedMax }
            && Table.OwnerOf("udp", flow.TranslatedSource, flow.TranslatedSourcePort) is null;
    }

    /// <summary>A server may call its peers from its port, as with SIP, and so occupy the host's port too.</summary>
    private static bool IsFromServer(ConntrackEntry flow, PortTable table) =>
        table.IsServedBy(flow.Source, NameOf(flow.Protocol), flow.SourcePort);

    /// <summary>
    /// A server that calls a peer before its port opens gets a random port if the peer is already sending. Both
    /// directions then start anew, unless another container or program has the port towards that peer.
    /// </summary>
    private static IEnumerable<ConntrackEntry> FindDisplaced(
        IEnumerable<ConntrackEntry> flows, PortTable table, HashSet<IPAddress> own) => flows
            .Where(flow => flow.Protocol == (byte)ProtocolType.Udp)
            .GroupBy(flow => own.Contains(flow.Destination)
                ? (flow.Source, flow.SourcePort, flow.Port)
                : (flow.Destination, flow.Port, flow.SourcePort))
            .Where(withPeer => withPeer.All(flow => flow.TranslatedSourcePort != flow.SourcePort))
            .Where(withPeer => withPeer.Any(flow => IsFromServer(flow, table)))
            .SelectMany(withPeer => withPeer);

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
