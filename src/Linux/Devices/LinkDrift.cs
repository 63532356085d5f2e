using MeshNet.Linux.Links;
using MeshNet.Linux.Names;

namespace MeshNet.Linux.Devices;

/// <summary>Drift on an overlay's link that can be repaired without recreating it.</summary>
internal static class LinkDrift
{
    /// <summary>
    /// Repairs the link. The MTU is only ever raised: a bridge silently drops frames above its port's MTU, and containers may still send at the former size.
    /// Packets too big for the underlay get an ICMP error from the kernel.
    /// </summary>
    /// <param name="masterIndex">The bridge that it is a port of; null for none.</param>
    /// <param name="mac">Null: any.</param>
    /// <param name="isIsolated">Isolate it from the bridge's other isolated ports; false: leave as is.</param>
    /// <returns>A description of the change; null if none was needed.</returns>
    /// <exception cref="NetlinkException">The kernel refused.</exception>
    public static string? Repair(LinkOperations links, Link link, int mtu, int? masterIndex, MacAddress? mac = null, bool isIsolated = false)
    {
        LinkChange change = new()
        {
            Up = link.IsUp ? null : true,
            Mtu = link.Mtu >= mtu ? null : mtu,
            MasterIndex = link.MasterIndex == masterIndex ? null : masterIndex ?? 0,
            Mac = mac is null || link.Mac == mac ? null : mac,
            Group = link.Group == OverlayNames.LinkGroup ? null : OverlayNames.LinkGroup,
            Isolated = isIsolated && link.IsIsolated != true ? true : null,
        };
        if (change == new LinkChange())
        {
            return null;
        }

        links.Set(link.Index, change);
        return $"set {link.Name} {change}";
    }
}
