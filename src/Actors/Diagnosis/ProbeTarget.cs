using MeshNet.Actors.Driver;

namespace MeshNet.Actors.Diagnosis;

/// <summary>A path to a live host that has containers on one of the networks that this host has containers on.</summary>
/// <param name="Direct">Null unless the path is <see cref="DataPath.Direct"/>.</param>
public sealed record ProbeTarget(NodeId Peer, DataPath Path, string Name, IPAddress Vtep, DirectHop? Direct = null)
{
    /// <summary>The address from which this host reaches the peer; null for its advertised one.</summary>
    public IPAddress? Source { get; init; }

    /// <param name="hosts">The result of <see cref="SharedNetworks"/>.</param>
    /// <param name="driver">Needed only if one of the networks is in direct mode.</param>
    public static IEnumerable<ProbeTarget> Of(
        MeshView view, IEnumerable<(NetworkView Network, SortedSet<NodeId> Peers)> hosts, MembershipView members, DriverStatus? driver) =>
        from shared in hosts
        from peer in shared.Peers
        where members.Members.GetValueOrDefault(peer) is { Status: MemberStatus.Alive } && view.Nodes.ContainsKey(peer)
        let target = Of(view, shared.Network, peer, driver)
        where target is not null
        select target;

    /// <summary>The networks with containers both here and elsewhere, and those other hosts. It visits every endpoint of the mesh.</summary>
    public static ImmutableArray<(NetworkView Network, SortedSet<NodeId> Peers)> SharedNetworks(MeshView view)
    {
        ImmutableArray<(NetworkView, SortedSet<NodeId>)>.Builder shared = ImmutableArray.CreateBuilder<(NetworkView, SortedSet<NodeId>)>();
        foreach (NetworkView network in view.Networks.Values.Where(network => !network.IsIpamOnly && network.Endpoints.Values.Any(endpoint => endpoint.Owner == view.Self)))
        {
            SortedSet<NodeId> peers = [.. network.Endpoints.Values.Select(endpoint => endpoint.Owner).Where(owner => owner != view.Self).Distinct()];
            if (peers.Count > 0)
            {
                shared.Add((network, peers));
            }
        }

        return shared.ToImmutable();
    }

    public static bool IsDirect(NetworkView network) => DriverOptions.Of(network.Record.Options).IsDirect;

    /// <returns>Null where there is no path yet, which is a problem of its own if it lasts, or where it cannot be probed.</returns>
    private static ProbeTarget? Of(MeshView view, NetworkView network, NodeId peer, DriverStatus? driver)
    {
        NodeRecord host = view.Nodes[peer];
        HostPaths paths = new(view);

        // The tunnel actor probes tunnelled pairs.
        if (view.Nodes.GetValueOrDefault(view.Self) is not { } self || !paths.IsPlain(view.Self, peer)
            || paths.To(peer, network.IsEncrypted) is not HostPath.Plain { Vtep: var vtep } || self.Vtep.AddressFamily != vtep.AddressFamily || self.Vtep.Equals(vtep))
        {
            return null;
        }

        ProbeTarget vxlan = new(peer, DataPath.Vxlan, host.Name, vtep) { Source = paths.LinkBetween(view.Self, peer)?.Local is { } own && !own.Equals(self.Vtep) ? own : null };
        if (network.IsEncrypted)
        {
            return new[] { view.Self, peer }.All(end => view.Tunnels.GetValueOrDefault(end)?.Key is not null) ? vxlan with { Path = DataPath.WireGuard } : null;
        }

        DirectMode? mode = driver?.Networks.FirstOrDefault(status => status.Name == network.Record.Name)?.Direct;
        if (mode is not { LinkName: { } link } || mode.Peers.FirstOrDefault(direct => direct.Vtep.Equals(vtep)) is not { IsReached: true, Mac: { } mac })
        {
            return vxlan;
        }

        return network.Record.HasIpv4
            ? vxlan with { Path = DataPath.Direct, Direct = new(link, mode.Mac, mac, network.Record.Gateway, network.Record.Subnet.Start) }
            : null;
    }
}

/// <summary>How to address a frame like a container's on the direct path.</summary>
/// <param name="Source">An IPv4 address in the network's subnet that no container has, like <paramref name="Destination"/>.</param>
public sealed record DirectHop(string LinkName, MacAddress OwnMac, MacAddress PeerMac, uint Source, uint Destination);
