using MeshNet.Linux.Links;

namespace MeshNet.Linux.Host;

/// <summary>A link and those that its frames pass on their way to the wire: the parent of a VLAN, the ports of a bridge, the members of a bond.</summary>
public sealed class LinkStack
{
    private const byte BalanceTlb = 5;
    private const byte BalanceAlb = 6;

    private readonly List<Link> _links;

    /// <param name="all">The links of its namespace.</param>
    public LinkStack(Link top, IReadOnlyCollection<Link> all)
    {
        _links = [top];
        for (int next = 0; next < _links.Count; next++)
        {
            Link upper = _links[next];
            int? parent = upper is { Kind: not "veth", PeerNamespaceId: null } ? upper.PeerIndex : null;
            _links.AddRange([.. all.Where(lower => (lower.MasterIndex == upper.Index || lower.Index == parent) && !_links.Contains(lower))]);
        }
    }

    /// <summary>
    /// A balance-tlb or balance-alb bond, if there is one. It sends each flow with the MAC of the member that carries it, and direct mode accepts a host's frames from
    /// one MAC only.
    /// </summary>
    public Link? MacRewritingBond => _links.Find(link => link.BondMode is BalanceTlb or BalanceAlb);

    /// <summary>Frames arrive through a bridge, which may have attached conntrack state to them already.</summary>
    public bool IsBridged => _links.Exists(link => link.Kind is "bridge" or "openvswitch");
}
