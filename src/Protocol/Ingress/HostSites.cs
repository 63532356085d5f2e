namespace MeshNet.Protocol.Ingress;

/// <summary>
/// Decides where a label that names no host keeps its port closed (I19). A cloud server behind 1:1 NAT looks like a
/// host behind a home's router, so every other site counts as public.
/// </summary>
public sealed class HostSites(MeshView view)
{
    private const int Ipv6LanBits = 64;

    /// <summary>Tailscale and NetBird give these private addresses to machines anywhere in the world.</summary>
    private static readonly IPNetwork[] s_vpnRanges =
        [IPNetwork.Parse("100.64.0.0/10"), IPNetwork.Parse("fd7a:115c:a1e0::/48")];

    private readonly HostPaths _paths = new(view);
    private readonly SortedDictionary<NodeId, ValueArray<NodeRecord>> _closed = [];

    /// <summary>The hosts that do not open the ports of this host's containers: none if it is public itself.</summary>
    public ValueArray<NodeRecord> ClosedFor(NodeId owner)
    {
        if (!_closed.TryGetValue(owner, out ValueArray<NodeRecord> closed))
        {
            IEnumerable<NodeRecord> foreign =
                from host in view.Nodes
                where host.Key != owner && (IsPublic(host.Key) || !ShareSite(owner, host.Key))
                select host.Value;
            closed = IsPublic(owner) ? [] : [.. foreign];
            _closed[owner] = closed;
        }

        return closed;
    }

    /// <summary>Whether these sites answer differently for a host that the former ones were asked about.</summary>
    public bool DifferFrom(HostSites former) => former._closed.Any(known => ClosedFor(known.Key) != known.Value);

    private static bool IsPublicIpv4(IPAddress address) =>
        address.GetAddressBytes().Length == sizeof(uint) && EgressRule.IsPublic(address, []);

    private static bool IsOfVpn(IPAddress address) => s_vpnRanges.Any(range => range.Contains(address));

    private static bool ShareIpv6Lan(IPAddress one, IPAddress other) =>
        one.GetAddressBytes().Length > sizeof(uint) && new SubnetAddress(one, Ipv6LanBits).Subnet.Contains(other);

    /// <summary>
    /// Most hosts at home have public IPv6 addresses behind a firewall. So such an address counts only if the host
    /// advertises it, and the other hosts can connect to it.
    /// </summary>
    private bool IsPublic(NodeId host) => view.Nodes.GetValueOrDefault(host)?.Vtep is { } advertised
        && (_paths.RecordOf(host).Addresses.Append(advertised).Any(IsPublicIpv4)
            || (_paths.IsOpen(host) && EgressRule.IsPublic(advertised, [])));

    /// <summary>Whether two hosts reach each other without NAT, over a private network or in one IPv6 subnet.</summary>
    private bool ShareSite(NodeId one, NodeId other)
    {
        if (!_paths.IsDirect(one, other)
            || _paths.AddressOf(one, other) is not { } near
            || _paths.AddressOf(other, one) is not { } far)
        {
            return false;
        }

        bool isPrivate = LocalUnderlay.IsPrivate(near) && LocalUnderlay.IsPrivate(far);
        return (isPrivate || ShareIpv6Lan(near, far)) && !IsOfVpn(near) && !IsOfVpn(far);
    }
}
