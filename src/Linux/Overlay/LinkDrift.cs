using MeshNet.Linux.Links;

namespace MeshNet.Linux.Overlay;

/// <summary>What somebody changed on a link of an overlay that may stay.</summary>
internal static class LinkDrift
{
    /// <summary>
    /// Puts it right. The MTU is only ever raised: a bridge silently drops what its port does not carry, and the containers may still send at the
    /// former size. What the underlay does not carry, the kernel answers.
    /// </summary>
    /// <param name="masterIndex">The bridge that it is a port of; null for none.</param>
    /// <param name="mac">Null: any.</param>
    /// <param name="isIsolated">From other isolated ports of the bridge; false: either way.</param>
    /// <returns>What was done, in words, or null when nothing had to be.</returns>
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
