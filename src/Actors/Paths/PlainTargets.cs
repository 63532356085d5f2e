using MeshNet.Actors.Driver;
using MeshNet.Protocol.Paths;

namespace MeshNet.Actors.Paths;

/// <summary>Finds the plain paths to probe: those to live hosts that have containers on one of the networks that this host has containers on.</summary>
internal sealed class PlainTargets
{
    private MeshView? _view;
    private ImmutableArray<(NetworkView Network, SortedSet<NodeId> Peers)> _shared = [];

    /// <summary>Only the driver knows the next hops of a network in direct mode.</summary>
    public bool NeedsDriver(MeshView view) => Shared(view).Any(shared => DriverOptions.Of(shared.Network.Record.Options).IsDirect);

    /// <param name="own">This host's underlay address.</param>
    /// <param name="driver">Null unless <see cref="NeedsDriver"/>.</param>
    public ImmutableArray<ProbeTarget> Of(MeshView view, MembershipView members, IPAddress own, DriverStatus? driver) =>
    [
        .. from shared in Shared(view)
           from peer in shared.Peers
           where members.Members.GetValueOrDefault(peer) is { Status: MemberStatus.Alive } && view.Nodes.ContainsKey(peer)
           let target = Of(view, shared.Network, peer, driver)
           where target is not null
           select target with { Source = target.Source ?? own },
    ];

    private ImmutableArray<(NetworkView Network, SortedSet<NodeId> Peers)> Shared(MeshView view)
    {
        (_shared, _view) = (ReferenceEquals(view, _view) ? _shared : SharedNetworks(view), view);
        return _shared;
    }

    /// <summary>The networks with containers both here and elsewhere, and those other hosts. It visits every endpoint of the mesh.</summary>
    private static ImmutableArray<(NetworkView Network, SortedSet<NodeId> Peers)> SharedNetworks(MeshView view)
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

    /// <returns>Null where there is no path yet, which is a problem of its own if it lasts, where it cannot be probed, and for a tunnelled pair, which is pinged.</returns>
    private static ProbeTarget? Of(MeshView view, NetworkView network, NodeId peer, DriverStatus? driver)
    {
        HostPaths paths = new(view);
        if (view.Nodes.GetValueOrDefault(view.Self) is not { } self || !paths.IsPlain(view.Self, peer)
            || paths.To(peer, network.IsEncrypted) is not VxlanRoute.Plain { Vtep: var vtep } || self.Vtep.AddressFamily != vtep.AddressFamily || self.Vtep.Equals(vtep))
        {
            return null;
        }

        ProbeTarget vxlan = new(peer, ProbePath.Vxlan, vtep) { Source = paths.LinkBetween(view.Self, peer)?.Local is { } own && !own.Equals(self.Vtep) ? own : null };
        if (network.IsEncrypted)
        {
            return new[] { view.Self, peer }.All(end => view.Tunnels.GetValueOrDefault(end)?.Key is not null) ? vxlan with { Path = ProbePath.WireGuard } : null;
        }

        DirectMode? mode = driver?.Networks.FirstOrDefault(status => status.Name == network.Record.Name)?.Direct;
        if (mode is not { LinkName: { } link } || mode.Peers.FirstOrDefault(direct => direct.Vtep.Equals(vtep)) is not { IsReached: true, Mac: { } mac })
        {
            return vxlan;
        }

        return network.Record.HasIpv4
            ? vxlan with { Path = ProbePath.Direct, Direct = new(link, mode.Mac, mac, network.Record.Gateway, network.Record.Subnet.Start) }
            : null;
    }
}
