using MeshNet.Simulation.Adapters;

namespace MeshNet.Simulation.Checks;

/// <summary>The paths that the sites allow, worked out from the world alone, against those that the hosts have.</summary>
internal static class BestPaths
{
    public static PathKind Between(Host from, Host to) => (from.Network.Site, to.Network.Site) switch
    {
        _ when from.Network.SharesLanWith(to.Network) =>
            LocalUnderlay.IsPrivate(to.Network.LanAddress!) || MayBeClear(from, to) ? PathKind.Lan : PathKind.Direct,
        _ when !(from.Network.HasIpv4 && to.Network.HasIpv4) && (from.Network.Ipv6 is null || to.Network.Ipv6 is null) => PathKind.Relayed,
        (null, _) or (_, null) => PathKind.Direct,
        _ when from.Network.IsForwarded || to.Network.IsForwarded => PathKind.Direct,
        ({ Router: not Router.Symmetric }, { Router: not Router.Symmetric }) when from.Network.Punches && to.Network.Punches => PathKind.Punched,
        _ => PathKind.Relayed,
    };

    /// <summary>Where one host's overlays should send the packets for another's containers.</summary>
    public static IPAddress VtepOf(Host to, Host from) =>
        from.Network.SharesLanWith(to.Network) && MayBeClear(from, to) ? to.Network.LanAddress!
        : IsOpen(from) && IsOpen(to) && MayBeClear(from, to) ? to.Address.Address
        : new HostPaths(from.Ask<MeshView>(from.Parts!.Mesh, GetMeshView.Instance)).AddressesOf(to.Id).Destination;

    /// <summary>The first pair whose status names another path than the best, as a sentence.</summary>
    public static string? FindDetour(World world)
    {
        foreach (Host from in world.Underlay.Sites.Count == 0 ? [] : world.Members)
        {
            PathsStatus status = StatusOf(from);
            foreach (Host to in world.Members.Where(to => to != from))
            {
                PeerStatus? path = status.Peers.GetValueOrDefault(to.Id);
                PathKind best = Between(from, to);
                bool isTunnelled = !MayBeClear(from, to) || (best != PathKind.Lan && !(IsOpen(from) && IsOpen(to)));
                if (path is null || (path.Kind, path.IsTunnelled) != (best, isTunnelled))
                {
                    return $"the path from {from.Name} to {to.Name} should be {best}{(isTunnelled ? " and tunnelled" : "")}, and is {path}";
                }
            }
        }

        return null;
    }

    public static PathsStatus StatusOf(Host host) => host.Ask<PathsStatus>(host.Parts!.Transport, new GetPaths());

    /// <summary>No kernel has an entry that would send a container's packet through a router without WireGuard.</summary>
    public static void CheckNonePlain(World world)
    {
        foreach (Host host in world.Underlay.Sites.Count == 0 ? [] : world.Members)
        {
            foreach (RemoteEndpoint entry in host.Kernel.Overlays.Values.SelectMany(overlay => overlay.Entries.Values))
            {
                if (!TunnelAddresses.Contains(entry.Vtep) && world.Live.Containers.GetValueOrDefault(entry.Endpoint) is { } live
                    && world.Hosts.First(owner => owner.Name == live.Host) is var peer && peer.Network.Site != host.Network.Site && !(IsOpen(peer) && IsOpen(host)))
                {
                    throw new Violation("R26", $"{host.Name} sends the packets for {live.Host} to {entry.Vtep} without WireGuard, although a router is between them");
                }
            }
        }
    }

    private static bool MayBeClear(Host from, Host to) => (from.JoinedOver, to.JoinedOver) is not ([], []);

    private static bool IsOpen(Host host) => host.Network is { Site: null, HasIpv4: true } or { IsForwarded: true };
}
