using MeshNet.Linux.Addresses;
using MeshNet.Linux.Links;
using MeshNet.Linux.Names;
using MeshNet.Linux.Namespaces;
using MeshNet.Protocol.Egress;
using MeshNet.Protocol.Ingress;

namespace MeshNet.Linux.Egress;

/// <summary>Reads where a container's links lead, and which addresses are local to the host.</summary>
/// <exception cref="IOException">From every operation, when the kernel refuses.</exception>
public static class EgressLinks
{
    private const string Veth = "veth";

    /// <summary>The host's side decides which links are filtered, because a container can rename its own.</summary>
    public static SandboxLinks Read(RoutingNetlink host, NetworkNamespace sandbox)
    {
        using RoutingNetlink inside = RoutingNetlink.Open(sandbox);

        // Docker adds routes after links, so in this order every route's link is listed.
        int?[] gateways = [.. inside.Routes.List().Where(route => route.IsDefault).Select(route => route.LinkIndex)];
        List<ContainerLink> links = [];
        List<Link> foreign = [];
        List<Link> unfilterable = [];
        List<int> gatewayEnds = [];
        Dictionary<int, int> peers = [];
        Link[] ends = [.. inside.Links.List().Where(link => link.PeerNamespaceId is not null || link.Kind == Veth)];
        foreach (Link end in ends.Where(link => link.PeerNamespaceId is not null))
        {
            Link? peer = host.FindPeer(end, sandbox);
            Link? master = peer?.MasterIndex is { } index ? host.Links.Find(index) : null;
            bool isIngress = peer is not null && OverlayNames.IsOurs(peer, OverlayNames.IngressPrefix);
            if (isIngress || master?.Name is EngineGateway.NetworkName or GatewayLinks.Bridge)
            {
                links.Add(new(peer!.Index, peer.Name, isIngress));
                peers[end.Index] = peer.Index;
                gatewayEnds.AddRange(isIngress ? [] : [end.Index]);
            }
            else if (master?.Kind == "bridge" && !HasUplink(host, master))
            {
                links.Add(new(peer!.Index, peer.Name, IsIngress: false) { HasNeighbours = true });
                peers[end.Index] = peer.Index;
                foreign.Add(end);
            }
            else if (peer is not null || end.Group != OverlayNames.LinkGroup)
            {
                // A veth into another driver's namespace, such as Swarm's, leads only to that network's containers.
                bool isOverlay = end.Kind == Veth && peer is null && !gateways.Contains(end.Index);
                unfilterable.AddRange(isOverlay || !SandboxGates.Kinds.Contains(end.Kind!) ? [] : [end]);
                foreign.Add(end);
            }
        }

        bool hasForeignGateway = foreign.Exists(link => gateways.Contains(link.Index));
        InterfaceAddress[] addresses = [.. inside.Addresses.List().Where(own => !own.Address.IsIPv6LinkLocal)];
        IEnumerable<InterfaceAddress> onGateway = addresses.Where(own => gatewayEnds.Contains(own.LinkIndex));
        IEnumerable<LinkAddress> onLinks = addresses.Where(own => peers.ContainsKey(own.LinkIndex))
            .Select(own => new LinkAddress(peers[own.LinkIndex], own.Address));
        return new([.. links], [.. foreign.Select(link => link.Name)], hasForeignGateway)
        {
            GatewayAddresses = [.. onGateway.Select(own => own.Address)],
            Addresses = [.. onLinks.Take(IngressContainer.AddressesMax)],
            Passable = [.. ends.Except(unfilterable).Select(link => link.Index)],
            Unfilterable = [.. unfilterable.Select(link => link.Name)],
            HasUnfilterableGateway = unfilterable.Exists(link => gateways.Contains(link.Index)),
        };
    }

    /// <summary>The indexes of the gateway bridges' ports and of the ingress links.</summary>
    public static int[] List(RoutingNetlink host)
    {
        IReadOnlyList<Link> links = host.Links.List();
        HashSet<int?> bridges =
        [
            .. links.Where(link => link.Name is EngineGateway.NetworkName or GatewayLinks.Bridge)
                .Select(link => link.Index),
        ];
        return
        [
            .. from link in links
               where bridges.Contains(link.MasterIndex) || OverlayNames.IsOurs(link, OverlayNames.IngressPrefix)
               select link.Index,
        ];
    }

    /// <summary>A public IPv4 subnet is shared with a provider's other customers, but an IPv6 one is a LAN.</summary>
    public static ImmutableArray<IPNetwork> LocalRanges(RoutingNetlink host)
    {
        const int LanBits = 64;
        IEnumerable<IPNetwork> ranges =
            from own in host.Addresses.List()
            where !EgressRule.NotPublic.Any(range => range.Contains(own.Address))
            select own.Address.AddressFamily == AddressFamily.InterNetwork
                ? EgressRule.Only(own.Address)
                : new SubnetAddress(own.Address, Math.Min(own.PrefixLength, LanBits)).Subnet;
        return [.. ranges.Distinct()];
    }

    /// <summary>Such a bridge passes frames to the LAN, which never reach the host's IP hooks.</summary>
    private static bool HasUplink(RoutingNetlink host, Link bridge) =>
        host.Links.ListPorts(bridge.Index).Any(port => port.Kind != Veth);
}
