namespace MeshNet.Protocol.Edges;

/// <summary>An edge's name is its server's interface, which wg-quick passes to 'ip link add' as a bare word.</summary>
public static class InterfaceNames
{
    /// <summary>ip accepts any beginning of these keywords.</summary>
    private static readonly string[] s_abbreviable =
        ("address addrgenmode alias broadcast dynamic help link-netnsid master nomaster numrxqueues numtxqueues "
            + "txqlen txqueuelen type").Split(' ');

    /// <summary>The other keywords of ip and of wg, and the names that Linux keeps for itself.</summary>
    private static readonly string[] s_reserved =
        ("all allmulticast arp brd carrier default dev down group index interfaces lo mode mtu multicast name netns "
            + "parentdev promisc protodown qlen state trailers up vf vrf xdp xdpdrv xdpgeneric xdpoffload").Split(' ');

    public static bool IsMisread(string name) =>
        s_reserved.Contains(name) || s_abbreviable.Any(keyword => keyword.StartsWith(name, StringComparison.Ordinal));
}
