using MeshNet.Linux.Addresses;
using MeshNet.Linux.Firewall;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Nftables;
using MeshNet.Linux.OverlayRules;

namespace MeshNet.Linux.Overlay;

/// <summary>
/// IGMP and MLD snooping on an overlay's bridge: a group's packets go only to local listeners and to the VXLAN device, where <see cref="MulticastRules"/>
/// filter them.
/// </summary>
internal sealed class MulticastSnooping(NetworkNamespace hidden, RoutingNetlink netlink)
{
    private const string Settings = $"/proc/sys/net/ipv6/conf/{OverlayNames.Bridge}";

    /// <summary>An MLD querier needs a link-local address. It never leaves the host, so all hosts use the same: "mesh" in ASCII.</summary>
    private static readonly IPAddress s_querier = IPAddress.Parse("fe80::6d65:7368");

    private readonly NftablesTable _table = new(MulticastRules.Table, [MulticastRules.Limited], MulticastRules.Body, hidden);

    /// <summary>Reconciles the filter on multicast to other hosts. Called before the VXLAN device is created.</summary>
    /// <returns>A description of the change; null if none was needed.</returns>
    /// <exception cref="NftablesException">nftables rejected the change, and nothing was changed.</exception>
    public string? Filter(OverlayPlan plan)
    {
        return !plan.Snoops ? null : _table.Ensure(
            new Dictionary<string, ImmutableSortedSet<string>> { [MulticastRules.Groups] = Groups(isTunnel: false), [MulticastRules.TunnelGroups] = Groups(isTunnel: true) },
            (_, _) => plan.KeepsUnknown);

        ImmutableSortedSet<string> Groups(bool isTunnel) =>
            [.. plan.Groups.Where(group => group.Value.Any(vtep => plan.IsTunnelled(vtep) == isTunnel)).Select(group => group.Key.ToString())];
    }

    /// <summary>Enables snooping and the querier. Idempotent.</summary>
    /// <exception cref="NetlinkException">The kernel refused.</exception>
    public void Begin(int bridgeIndex, int vxlanIndex)
    {
        netlink.Links.Snoop(bridgeIndex, vxlanIndex);
        InterfaceAddress querier = new(bridgeIndex, s_querier, 64);
        if (hidden.Run(SilenceIpv6) && !netlink.Addresses.List().Contains(querier))
        {
            netlink.Addresses.Add(querier);
        }
    }

    /// <summary>False where the kernel was booted without IPv6.</summary>
    private static bool SilenceIpv6()
    {
        if (!Directory.Exists(Settings))
        {
            return false;
        }

        File.WriteAllText($"{Settings}/router_solicitations", "0");
        return true;
    }
}
