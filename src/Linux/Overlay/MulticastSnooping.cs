using MeshNet.Linux.Addresses;
using MeshNet.Linux.Firewall;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Nftables;

namespace MeshNet.Linux.Overlay;

/// <summary>
/// Has an overlay's bridge find out which multicast groups the containers here listen to, pass packets only to those who do, and the rest to
/// the VXLAN, where <see cref="MulticastRules"/> decide.
/// </summary>
internal sealed class MulticastSnooping(NetworkNamespace hidden, RoutingNetlink netlink)
{
    private const string Settings = $"/proc/sys/net/ipv6/conf/{OverlayNames.Bridge}";

    /// <summary>Who asks by MLD needs a link-local address. It never leaves this host, so it is the same on all: "mesh" in ASCII.</summary>
    private static readonly IPAddress s_querier = IPAddress.Parse("fe80::6d65:7368");

    private readonly NftablesTable _table = new(MulticastRules.Table, [MulticastRules.Limited], MulticastRules.Body, hidden);

    /// <summary>What goes out to other hosts. Called before there is a VXLAN.</summary>
    /// <returns>What was done, in words, or null when nothing had to be.</returns>
    /// <exception cref="NftablesException">The packet filter refused, and nothing was changed.</exception>
    public string? Filter(OverlayPlan plan)
    {
        ImmutableSortedSet<string> groups = [.. plan.Groups.Keys.Select(group => group.ToString())];
        return !plan.Snoops ? null : _table.Ensure(
            new Dictionary<string, ImmutableSortedSet<string>> { [MulticastRules.Groups] = groups },
            (_, _) => plan.KeepUnknownEntries);
    }

    /// <summary>Repeating it changes nothing.</summary>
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
