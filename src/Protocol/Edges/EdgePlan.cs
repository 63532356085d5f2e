using MeshNet.Protocol.Ingress;

namespace MeshNet.Protocol.Edges;

/// <summary>The desired kernel state for the mesh's edges on this host.</summary>
/// <param name="Address">This host's transit address.</param>
/// <param name="Tunnels">One for each edge whose file has this host.</param>
/// <param name="GuardedHosts">The transit addresses of the other hosts that have such a plan.</param>
/// <param name="Subnets">The mesh's subnets with public addresses, which no visitor may claim.</param>
public sealed record EdgePlan(
    IPAddress Address,
    ValueArray<EdgeTunnel> Tunnels,
    ValueArray<IPAddress> GuardedHosts,
    ValueArray<IPNetwork> Subnets)
{
    /// <param name="clientPort">The UDP port of this host's WireGuard clients.</param>
    /// <returns>Null if the mesh has no edge, or this host is no member.</returns>
    public static EdgePlan? Of(MeshView view, ImmutableArray<IngressService> services, int clientPort)
    {
        if (view.Edges.IsEmpty || TransitPlan.Of(view, hasIngress: true) is not { } transit)
        {
            return null;
        }

        HostPaths paths = new(view);
        IEnumerable<EdgeTunnel> tunnels =
            from edge in view.Edges
            join peer in transit.Edges on edge.PeerAddress equals peer.Address
            select new EdgeTunnel(edge, edge.Find(view.Self)!, peer, [.. PortsOf(edge, services)])
            {
                ClientPort = HasClients(edge, view) ? clientPort : null,
            };
        IEnumerable<IPAddress> guarded = view.Nodes.Keys
            .Where(host => host != view.Self && EdgeMembers.KeyOf(host, view) is not null)
            .Select(host => paths.AddressesOf(host).Source);
        IEnumerable<IPNetwork> subnets = view.Networks.Values.SelectMany(network => network.Record.Prefixes)
            .Where(subnet => subnet.BaseAddress.AddressFamily == TransitAddresses.V4.Family)
            .Where(subnet => EgressRule.IsPublic(subnet.BaseAddress, []));
        return new(transit.Address, [.. tunnels], [.. guarded], [.. subnets]);
    }

    /// <summary>A port without '@' opens on every host, but on no edge.</summary>
    public static IEnumerable<PortRange> PortsOf(EdgeRecord edge, IEnumerable<IngressService> services) => services
        .Where(service => service.Members.Any(member => member.AsksFor(edge)))
        .Select(service => service.Ports);

    private static bool HasClients(EdgeRecord edge, MeshView view) =>
        view.AttributeOf(view.Self, EdgeMembers.ClientsAttribute(edge)).Length > 0
        && ClientView.All(view).Any(client => client.Host == view.Self);
}

/// <summary>This host's tunnel to one edge.</summary>
/// <param name="Own">This host in the edge's file.</param>
/// <param name="Peer">The tunnel's namespace, as the transit rules know it.</param>
/// <param name="Ports">The ingress ports whose labels name the edge.</param>
public sealed record EdgeTunnel(EdgeRecord Edge, EdgeHost Own, TransitPeer Peer, ValueArray<PortRange> Ports)
{
    /// <summary>This host's port for WireGuard clients; null if none uses the edge.</summary>
    public int? ClientPort { get; init; }

    /// <summary>The server's public address; null until its name is resolved.</summary>
    public IPAddress? Server { get; init; }

    /// <summary>The host's address on the veth to the tunnel's namespace.</summary>
    public IPAddress HostAddress => Ipv4.ToAddress(Ipv4.ToUnit(Peer.Address) + 1);
}
