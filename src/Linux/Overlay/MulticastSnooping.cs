using MeshNet.Linux.Host;
using MeshNet.Linux.Names;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Nftables;
using MeshNet.Linux.OverlayRules;
using MeshNet.Linux.Plans;

namespace MeshNet.Linux.Overlay;

/// <summary>
/// IGMP and MLD snooping on an overlay's bridge: a group's packets go only to local listeners and to the VXLAN device, where <see cref="MulticastRules"/>
/// filter them.
/// </summary>
internal sealed class MulticastSnooping(NetworkNamespace hidden, RoutingNetlink netlink)
{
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
        string solicitations = $"ipv6/conf/{OverlayNames.Bridge}/router_solicitations";
        if (Sysctl.Read(hidden, solicitations) is not null)
        {
            PlanDiffer.Apply(netlink, new(), new()
            {
                Links = [new(OverlayNames.Bridge) { Addresses = [new(ReservedRange.MldQuerier, 64)] }],
                Sysctls = [(solicitations, "0")],
            });
        }
    }
}
