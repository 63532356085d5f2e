namespace MeshNet.Protocol.Ingress;

/// <summary>The hosts whose ports the internet can reach.</summary>
public static class PublicHosts
{
    /// <summary>
    /// Most hosts at home have public IPv6 addresses behind a firewall. So such an address counts only if the host
    /// advertises it, and the other hosts can connect to it.
    /// </summary>
    public static ImmutableSortedDictionary<NodeId, NodeRecord> Of(MeshView view)
    {
        HostPaths paths = new(view);
        return view.Nodes.Where(host => IsPublic(host.Key, host.Value.Vtep)).ToImmutableSortedDictionary();

        bool IsPublic(NodeId host, IPAddress advertised) =>
            paths.RecordOf(host).Addresses.Append(advertised).Any(IsPublicIpv4)
            || (paths.IsOpen(host) && EgressRule.IsPublic(advertised, []));
    }

    private static bool IsPublicIpv4(IPAddress address) =>
        address.GetAddressBytes().Length == sizeof(uint) && EgressRule.IsPublic(address, []);
}
